package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/redis/go-redis/v9"

	"github.com/openwaitingroom/owr/admin"
	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/document"
	"github.com/openwaitingroom/owr/mirror"
	"github.com/openwaitingroom/owr/proxy"
	"github.com/openwaitingroom/owr/proxy/asset"
	"github.com/openwaitingroom/owr/proxy/gate"
	backend "github.com/openwaitingroom/owr/proxy/origin"
	"github.com/openwaitingroom/owr/proxy/page"
	"github.com/openwaitingroom/owr/proxy/push"
	"github.com/openwaitingroom/owr/queue"
	"github.com/openwaitingroom/owr/settings"
)

// lookEvery is how often the leader looks for deadlines that have passed, unless
// WR_RELEASE_INTERVAL is shorter.
const lookEvery = 50 * time.Millisecond

func (i *instance) clusterConfig(cfg nodeConfig, registry *prometheus.Registry) cluster.Config {
	c := cfg.Member
	c.Secret, c.FeatureLevel, c.Limits = string(settings.ClusterSecret.Of(cfg.Values)), cfg.FeatureLevel, cfg.Limits
	c.Logger, c.Registerer = i.log, registry
	// A slot is given on in the very entry that frees it. Only a slot that expires waits for the
	// next look.
	c.Timing = cluster.Timing{Tick: min(settings.ReleaseInterval.Of(cfg.Values), lookEvery), Forget: settings.ForgetDead.Of(cfg.Values)}
	c.OnFailure = func(err error) { i.ended <- err }
	c.Replaced, c.Vitals = replacedRoom(cfg, i.connectRedis, func() { i.oldKeys.Store(true) }, i.log), operatedNode{i}.encodeVitals
	overrides := &overrideLog{log: i.log, values: cfg.Values, limits: cfg.Limits}
	c.Jobs = []cluster.Job{
		i.onceWired(i.keepOldKeys),
		i.onceWired(func(ctx context.Context, term uint64) error { return i.mirror.Run(ctx, term) }),
		i.onceWired(func(ctx context.Context, _ uint64) error {
			s := i.node.Room(queue.DefaultRoom).Stats()
			overrides.begin(s.Limits, s.Overridden)
			<-ctx.Done() // a job that returns ends the term
			return nil
		}),
	}
	return c
}

// onceWired returns a job that begins once the node and the mirror are both there. The first term
// may begin before that.
func (i *instance) onceWired(job cluster.Job) cluster.Job {
	return func(ctx context.Context, term uint64) error {
		select {
		case <-i.wired:
			return job(ctx, term)
		case <-ctx.Done():
			return nil
		}
	}
}

// keepOldKeys pauses the mirror for the whole cluster when the keys of an older room could not be
// read. Until that has committed, the mirror of this node leaves them alone.
func (i *instance) keepOldKeys(ctx context.Context, _ uint64) error {
	for i.oldKeys.Load() && i.node.PauseMirror(ctx, true) != nil {
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
			return nil
		}
	}
	i.oldKeys.Store(false)
	<-ctx.Done() // a job that returns ends the term
	return nil
}

// connectRedis returns a client of the mirror's Redis once the mirror is there; nil: ctx has ended.
func (i *instance) connectRedis(ctx context.Context) *redis.Client {
	select {
	case <-i.wired:
		return i.mirror.Connect()
	case <-ctx.Done():
		return nil
	}
}

// otherRooms are the rooms besides the default one, as the mirror shows them; nil as long as there
// has been no document.
func (i *instance) otherRooms() (others []mirror.Room) {
	if i.node.Document().Serial != 0 {
		others = []mirror.Room{}
	}
	for _, r := range i.node.Status().Rooms[1:] {
		others = append(others, mirror.Room{Name: r.Name, ID: int(r.ID), Source: i.node.Room(r.ID)})
	}
	return others
}

func (i *instance) mirrorConfig(cfg nodeConfig, registry *prometheus.Registry) (mirror.Config, error) {
	v := cfg.Values
	c := mirror.Config{
		Source: i.node.Room(queue.DefaultRoom), Others: i.otherRooms, Paused: func() bool { return i.oldKeys.Load() || i.node.MirrorPaused() }, Now: i.node.Now, Node: i.node.Status().Node, Cluster: i.node.Cluster, Settle: i.node.Spread,
		Addr: redisAddress(v), Username: settings.RedisUser.Of(v), Password: string(settings.RedisPass.Of(v)),
		DB: settings.RedisDB.Of(v), KeyPrefix: settings.RedisKeyPrefix.Of(v),
		Figures: func(id int) mirror.Figures { return roomFigures(i.node.Room(queue.RoomID(id))) }, History: settings.RedisHistory.Of(v), HashIDs: settings.RedisIDs.Of(v) == "hashed",
		Optional: !v.IsSet(settings.RedisHost.Name),
		PoolSize: settings.RedisPoolSize.Of(v), IdleTimeout: settings.RedisPoolIdleTimeout.Of(v),
		Logger: i.log, Registerer: registry,
	}
	if !settings.RedisTLS.Of(v) {
		return c, nil
	}
	var err error
	if c.TLS, err = i.certs.dialer("redis", cfg.RedisTLS); err != nil {
		return c, fmt.Errorf("WR_REDIS_TLS: %w", err)
	}
	if c.TLS.ServerName == "" {
		c.TLS.ServerName = settings.RedisHost.Of(v)
	}
	return c, nil
}

// redisAddress is host:port, empty for no mirror.
func redisAddress(v *settings.Values) string {
	host := settings.RedisHost.Of(v)
	if host == "" {
		return ""
	}
	return net.JoinHostPort(host, strconv.Itoa(settings.RedisPort.Of(v)))
}

// adminConfig needs everything else. shown are the metrics that the listener shows.
func (i *instance) adminConfig(cfg nodeConfig, desk *documentDesk, registry prometheus.Registerer, shown prometheus.Gatherer) admin.Config {
	n := operatedNode{i}
	return admin.Config{
		Token: string(settings.AdminToken.Of(cfg.Values)), ReadToken: string(settings.AdminReadToken.Of(cfg.Values)),
		ProtectReads: settings.AdminProtectReads.Of(cfg.Values), ClientCertificates: settings.AdminClientCA.Of(cfg.Values) != "",
		RequireMatch: settings.AdminRequireIfMatch.Of(cfg.Values), Logger: i.log, Registry: shown, Registerer: registry,
		Live:  func() error { return nil },
		Ready: i.ready.Ready, Current: i.node.Current, Status: n.status, SetLimits: n.setLimits, Leave: n.leave,
		Members: n.members, ChangeMembers: n.changeMembers, Backup: n.backup, Seals: i.node.Keys, Audit: i.node.Audit, MirrorPaused: i.node.MirrorPaused, PauseMirror: n.pauseMirror,
		Keys: n.keys, RotateKey: n.rotateKey, RemoveKey: n.removeKey, RehearseKeys: n.rehearseKeys,
		Import: n.importVisitors, Export: n.exportVisitors, Bound: boundBy(cfg.Values),
		Figures: i.sampler, Vitals: n.allVitals, Version: versionHere(), Cordon: i.ready.cordoned.Store, Certificates: n.certificates,
		Profiles: settings.Pprof.Of(cfg.Values),
		Room:     n.room, Preview: previewPage, AllRooms: &operatedRoom{i.node.Room(queue.AllRooms), i.node}, Documents: desk.list, Configure: desk.configure, MaxDocument: document.MaxSize,
	}
}

func (i *instance) proxyConfig(cfg nodeConfig, registry *prometheus.Registry) (proxy.Config, error) {
	v := cfg.Values
	c := proxy.Config{
		Logger: i.log, Registerer: registry, Loops: cfg.Loops, Access: i.access,
		Gate: gateConfig(v, cfg.CookieDomain),

		TrustedProxies:  settings.TrustedProxies.Of(v),
		ProxyProtocol:   settings.ProxyProtocol.Of(v),
		MaxHeader:       settings.MaxHeader.Of(v),
		HeaderTimeout:   settings.HeaderTimeout.Of(v),
		StallTimeout:    settings.StallTimeout.Of(v),
		IdleTimeout:     settings.IdleTimeout.Of(v),
		MinRate:         settings.MinRate.Of(v),
		MaxBody:         int64(settings.MaxBody.Of(v)),
		MaxConnsPerIP:   settings.MaxConnsPerIP.Of(v),
		TunnelKeepsSlot: settings.TunnelKeepsSlot.Of(v),
		Push:            push.Config{Max: settings.SSEMax.Of(v), Within: settings.SSEWithin.Of(v), Pace: settings.SSEPace.Of(v)},
	}
	if i.traces != nil {
		c.Tracer = tracer{i.traces}
	}
	if dir := settings.AssetsDir.Of(v); dir != "" {
		c.Assets = asset.New(dir)
	}
	c.Gate.Room, c.Gate.Cluster, c.Gate.Memory = i.node.Room(queue.DefaultRoom), i.ready, i.memory
	files := descriptorsHere()
	wanted := settings.MaxConns.Of(v)
	c.MaxDescriptors, c.MaxConns = shareDescriptors(files, wanted)
	if c.MaxConns < wanted {
		i.log.Warn("WR_MAX_CONNS is more than the limit of open files leaves", "max_conns", wanted, "open_files", files, "in_force", c.MaxConns)
	}
	var err error
	if cfg.TLS != (keyPair{}) {
		if c.TLS, err = i.certs.listener("public", cfg.TLS, ""); err != nil {
			return c, fmt.Errorf("WR_TLS_CERT: %w", err)
		}
	}
	if c.Origin, err = i.certs.originConfig("backend", v, cfg.BackendTLS); err != nil {
		return c, fmt.Errorf("WR_BACKEND_CA: %w", err)
	}
	c.Page = pageConfig(v)
	c.Page.Template = i.templates.named(settings.Page.Of(v))
	if path := settings.PageFile.Of(v); path != "" {
		if c.Page.File, err = os.ReadFile(path); err != nil {
			return c, fmt.Errorf("WR_PAGE_FILE: %w", err)
		}
	}
	return c, nil
}

// gateConfig says how the gate of a room decides, but for which room that is.
func gateConfig(v *settings.Values, cookieDomain string) gate.Config {
	c := gate.Config{
		CookieName:         settings.CookieName.Of(v),
		CookieDomain:       cookieDomain,
		CookieSameSite:     settings.CookieSameSite.Of(v),
		CookiePartitioned:  settings.CookiePartitioned.Of(v),
		HTTPS:              settings.HTTPS.Of(v),
		Preflight:          settings.Preflight.Of(v),
		VisitorRPS:         settings.VisitorRPS.Of(v),
		PollRPS:            settings.PollRPS.Of(v),
		NewPerIPPerMinute:  settings.NewPerIPPerMinute.Of(v),
		VisitorConcurrency: settings.VisitorConcurrency.Of(v),
		Bind:               settings.Bind.Of(v),
		Pow:                settings.Pow.Of(v) == "auto",
		PowBits:            settings.PowBits.Of(v),
		PowWait:            settings.PowWait.Of(v),
	}
	if settings.NoQuorum.Of(v) == "admit" {
		c.NoQuorumPerMinute = settings.NoQuorumPerMinute.Of(v)
	}
	return c
}

// pageConfig says what the visitors of a room see, but for a page of the operator's own.
func pageConfig(v *settings.Values) page.Config {
	c := page.Config{
		MainURL:        settings.MainURL.Of(v),
		FrameAncestors: settings.FrameAncestors.Of(v),
		QueueMode:      settings.QueueMode.Of(v),
		QueueStatus:    settings.QueueStatus.Of(v),
		HidePosition:   settings.HidePosition.Of(v),
		Claim:          settings.Claim.Of(v),
		Language:       settings.Language.Of(v),
		Languages:      settings.Languages.Of(v),
		Brand: page.Brand{
			Name: settings.BrandName.Of(v), Logo: settings.BrandLogo.Of(v), Color: settings.BrandColor.Of(v), Text: settings.BrandText.Of(v),
		},
		Message: settings.Message.Of(v),
		PollMin: settings.PollMin.Of(v),
		PollMax: settings.PollMax.Of(v),
		JSON:    settings.JSON.Of(v),
		CORS:    page.CORS{Origins: settings.CORSOrigins.Of(v), Credentials: true},
	}
	switch {
	case c.QueueStatus != 0:
	case c.JSON == page.JSONCloudflare:
		c.QueueStatus = 200
	default:
		c.QueueStatus = 503
	}
	return c
}

// originConfig says where the site of a room is. use is as in certs.Config.
func (f *certFiles) originConfig(use string, v *settings.Values, t clientTLS) (backend.Config, error) {
	c := backend.Config{
		URL:            settings.BackendURL.Of(v),
		ConnectTimeout: settings.BackendConnectTimeout.Of(v),
		Timeout:        settings.BackendTimeout.Of(v),
	}
	var err error
	if c.URL.Scheme == "https" {
		c.TLS, err = f.backend(use, t)
	}
	return c, err
}
