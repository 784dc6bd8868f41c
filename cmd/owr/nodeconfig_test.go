package main

import (
	"bytes"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/openwaitingroom/owr/cluster"
	"github.com/openwaitingroom/owr/proxy/lang"
	"github.com/openwaitingroom/owr/settings"
)

// configure makes the configuration of one serve command, without starting anything.
func configure(environ []string, args ...string) (nodeConfig, error) {
	line, err := parseCommandLine(append([]string{"serve"}, args...), environ, new(bytes.Buffer))
	if err != nil {
		return nodeConfig{}, err
	}
	return readNodeConfig(line.Values)
}

func mustConfigure(t *testing.T, environ []string, args ...string) nodeConfig {
	t.Helper()
	cfg, err := configure(environ, args...)
	if err != nil {
		t.Fatalf("%q %q: %v", environ, args, err)
	}
	return cfg
}

func TestDefaultsAreTheDocumentedOnes(t *testing.T) {
	cfg := mustConfigure(t, nil)
	host, err := os.Hostname()
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		"WR_LISTEN": ":8080", "WR_BACKEND_URL": "http://backend:8080", "WR_BACKEND_CONNECT_TIMEOUT": "5s", "WR_BACKEND_TIMEOUT": "1m0s", "WR_MAIN_URL": "/",
		"WR_COOKIE_NAME": "wr_token", "WR_COOKIE_SAMESITE": "lax", "WR_COOKIE_PARTITIONED": "auto", "WR_QUEUE_MODE": "redirect", "WR_QUEUE_STATUS": "503", "WR_HIDE_POSITION": "false", "WR_CLAIM": "visible",
		"WR_LANGUAGES": "[]", "WR_JSON": "owr", "WR_CORS_ORIGINS": "[]",
		"WR_PREFLIGHT": "pass", "WR_TUNNEL_KEEPS_SLOT": "on", "WR_FRAME_ANCESTORS": "'self'", "WR_TRUSTED_PROXIES": "[]",
		"WR_MAX_ACTIVE": "100", "WR_ACTIVE_TTL": "1m0s", "WR_RELEASE_INTERVAL": "2s", "WR_CLAIM_TTL": "2m0s", "WR_QUEUE_ABSENT": "1m30s", "WR_QUEUE_TTL": "30m0s",
		"WR_QUEUE_MAX": "0", "WR_FIRST_HIT_TTL": "20s", "WR_NEW_PER_MINUTE": "0", "WR_PACE": "smooth", "WR_SESSION_MAX": "0s", "WR_MODE": "normal",
		"WR_COMPLETE_GRACE": "15s", "WR_HOLD_MAX": "15m0s",
		"WR_HOLD_WHEN_DOWN": "on", "WR_ORIGIN_COMMANDS": "[complete revoke]", "WR_ORIGIN_HEADERS": "on",
		"WR_BYPASS_PATHS": "[]", "WR_BYPASS_CIDRS": "[]", "WR_BYPASS_EXT": "[]", "WR_BYPASS_SECRET": "[]", "WR_BYPASS_CRAWLERS": "[]",
		"WR_MAX_HEADER": "16384", "WR_HEADER_TIMEOUT": "10s", "WR_STALL_TIMEOUT": "30s", "WR_MIN_RATE": "250", "WR_MAX_BODY": "0", "WR_IDLE_TIMEOUT": "1m0s",
		"WR_DRAIN_DELAY": "0s", "WR_POLL_MIN": "2s", "WR_POLL_MAX": "30s", "WR_SSE_MAX": "5000", "WR_SSE_WITHIN": "500", "WR_SSE_PACE": "5s", "WR_NO_QUORUM": "hold", "WR_NO_QUORUM_PER_MINUTE": "60", "WR_MAX_CONNS": "0",
		"WR_POLL_RPS": "10", "WR_VISITOR_RPS": "0", "WR_NEW_PER_IP_PER_MINUTE": "0", "WR_MAX_CONNS_PER_IP": "0", "WR_VISITOR_CONCURRENCY": "0",
		"WR_POW": "off", "WR_POW_BITS": "18", "WR_POW_WAIT": "30s", "WR_BIND": "off",
		"WR_REDIS_HOST": "127.0.0.1:6379", "WR_REDIS_PORT": "6379", "WR_REDIS_DB": "0", "WR_REDIS_TLS": "false", "WR_REDIS_KEY_PREFIX": "wr:",
		"WR_REDIS_POOL_SIZE": "200", "WR_REDIS_POOL_IDLE_TIMEOUT": "10s", "WR_REDIS_IDS": "full", "WR_REDIS_HISTORY": "0",
		"WR_JOIN": "[]", "WR_LEAVE_ON_STOP": "auto", "WR_FORGET_DEAD": "24h0m0s",
		"WR_NODE_ID": host, "WR_CLUSTER_LISTEN": "127.0.0.1:7000", "WR_CLUSTER_ADVERTISE": "127.0.0.1:7000", "WR_DATA_DIR": "./owr-data", "WR_FEATURE_LEVEL": "0",
		"WR_ADMIN_LISTEN": "127.0.0.1:9090", "WR_ADMIN_PROTECT_READS": "false", "WR_ADMIN_REQUIRE_IF_MATCH": "false", "WR_PPROF": "false", "WR_LOG_LEVEL": "INFO", "WR_LOG_FORMAT": "text",
		"WR_ACCESS_LOG": "off", "WR_ACCESS_LOG_SAMPLE": "1", "WR_ACCESS_LOG_SLOW": "1s", "WR_ACCESS_LOG_IP": "full", "WR_ACCESS_LOG_QUERY": "false", "WR_IMPORT": "auto",
	}
	for _, s := range everySetting {
		if got := fmt.Sprint(s.get(cfg)); got != want[s.name] {
			t.Errorf("%s is %q, want %q", s.name, got, want[s.name])
		}
	}
	if got := settings.HTTPS.Of(cfg.Values); got != "auto" {
		t.Errorf("WR_HTTPS is %q", got)
	}
	if cfg.Member.Peers != nil || cfg.Member.Edge || cfg.Member.TLS != nil || settings.ProxyProtocol.Of(cfg.Values) || cfg.TLS != (keyPair{}) ||
		cfg.AdminTLS != (keyPair{}) || cfg.BackendTLS.isSet() || cfg.RedisTLS.isSet() || settings.AdminClientCA.Of(cfg.Values) != "" {
		t.Errorf("got %+v", cfg.Member)
	}
}

// rulesOf shows the rules that let requests pass, each by its name and its condition.
func rulesOf(c nodeConfig) any {
	all := []any{}
	for _, b := range c.Bypass {
		all = append(all, b.Name)
		switch {
		case b.Path != "":
			all = append(all, b.Path)
		case b.CIDR != nil:
			all = append(all, b.CIDR)
		case b.Ext != nil:
			all = append(all, b.Ext)
		case b.Secrets != nil:
			all = append(all, fmt.Sprintf("%x", b.Secrets[0][:4]))
		case b.Crawlers:
			all = append(all, "crawlers")
		}
	}
	return all
}

// everySetting has a value for each variable that is not its default, and how it shows.
var everySetting = []struct {
	name, value string
	get         func(nodeConfig) any
	want        string
}{
	{"WR_LISTEN", "127.0.0.1:80", func(c nodeConfig) any { return settings.Listen.Of(c.Values) }, "127.0.0.1:80"},
	{"WR_BACKEND_URL", "https://shop.example:8443/", func(c nodeConfig) any { return settings.BackendURL.Of(c.Values) }, "https://shop.example:8443"},
	{"WR_BACKEND_CONNECT_TIMEOUT", "0.5", func(c nodeConfig) any { return settings.BackendConnectTimeout.Of(c.Values) }, "500ms"},
	{"WR_BACKEND_TIMEOUT", "1m30s", func(c nodeConfig) any { return settings.BackendTimeout.Of(c.Values) }, "1m30s"},
	{"WR_MAIN_URL", "https://shop.example/enter", func(c nodeConfig) any { return settings.MainURL.Of(c.Values) }, "https://shop.example/enter"},
	{"WR_COOKIE_NAME", "room", func(c nodeConfig) any { return settings.CookieName.Of(c.Values) }, "room"},
	{"WR_COOKIE_DOMAIN", ".Shop.Example", func(c nodeConfig) any { return c.CookieDomain }, "shop.example"},
	{"WR_COOKIE_SAMESITE", "Strict", func(c nodeConfig) any { return settings.CookieSameSite.Of(c.Values) }, "strict"},
	{"WR_COOKIE_PARTITIONED", "off", func(c nodeConfig) any { return settings.CookiePartitioned.Of(c.Values) }, "off"},
	{"WR_QUEUE_MODE", "inline", func(c nodeConfig) any { return settings.QueueMode.Of(c.Values) }, "inline"},
	{"WR_QUEUE_STATUS", "429", func(c nodeConfig) any { return pageConfig(c.Values).QueueStatus }, "429"},
	{"WR_CLAIM", "button", func(c nodeConfig) any { return pageConfig(c.Values).Claim }, "button"},
	{"WR_LANGUAGE", "PT-br", func(c nodeConfig) any { return pageConfig(c.Values).Language }, "pt-BR"},
	{"WR_LANGUAGES", "de, fr", func(c nodeConfig) any { return pageConfig(c.Values).Languages }, "[de fr]"},
	{"WR_BRAND_NAME", "The Shop", func(c nodeConfig) any { return pageConfig(c.Values).Brand.Name }, "The Shop"},
	{"WR_BRAND_LOGO", "/logo.svg", func(c nodeConfig) any { return pageConfig(c.Values).Brand.Logo }, "/logo.svg"},
	{"WR_BRAND_COLOR", "#AA0000", func(c nodeConfig) any { return pageConfig(c.Values).Brand.Color }, "#aa0000"},
	{"WR_BRAND_TEXT", "Free returns.", func(c nodeConfig) any { return pageConfig(c.Values).Brand.Text }, "Free returns."},
	{"WR_MESSAGE", "Doors at ten.", func(c nodeConfig) any { return settings.Message.Of(c.Values) }, `{"en":"Doors at ten."}`},
	{"WR_JSON", "Cloudflare", func(c nodeConfig) any { return settings.JSON.Of(c.Values) }, "cloudflare"},
	{"WR_CORS_ORIGINS", "https://App.example:443, http://localhost:3000", func(c nodeConfig) any { return settings.CORSOrigins.Of(c.Values) }, "[https://app.example http://localhost:3000]"},
	{"WR_PREFLIGHT", "queue", func(c nodeConfig) any { return settings.Preflight.Of(c.Values) }, "queue"},
	{"WR_FRAME_ANCESTORS", "self, https://*.shop.example", func(c nodeConfig) any { return settings.FrameAncestors.Of(c.Values) }, "'self' https://*.shop.example"},
	{"WR_TEMPLATE_DIR", ".", func(c nodeConfig) any { return settings.TemplateDir.Of(c.Values) }, "."},
	{"WR_ASSETS_DIR", ".", func(c nodeConfig) any { return settings.AssetsDir.Of(c.Values) }, "."},
	{"WR_PAGE_FILE", "nodeconfig_test.go", func(c nodeConfig) any { return settings.PageFile.Of(c.Values) }, "nodeconfig_test.go"},
	{"WR_TRUSTED_PROXIES", "10.1.2.3/8, ::1", func(c nodeConfig) any { return settings.TrustedProxies.Of(c.Values) }, "[10.0.0.0/8 ::1/128]"},
	{"WR_MAX_ACTIVE", "0", func(c nodeConfig) any { return c.Limits.MaxActive }, "0"},
	{"WR_ACTIVE_TTL", "2.5", func(c nodeConfig) any { return c.Limits.ActiveTTL }, "2.5s"},
	{"WR_RELEASE_INTERVAL", "3", func(c nodeConfig) any { return settings.ReleaseInterval.Of(c.Values) }, "3s"},
	{"WR_CLAIM_TTL", "4", func(c nodeConfig) any { return c.Limits.ClaimTTL }, "4s"},
	{"WR_QUEUE_ABSENT", "5", func(c nodeConfig) any { return c.Limits.QueueAbsent }, "5s"},
	{"WR_QUEUE_TTL", "6", func(c nodeConfig) any { return c.Limits.QueueTTL }, "6s"},
	{"WR_QUEUE_MAX", "7", func(c nodeConfig) any { return c.Limits.QueueMax }, "7"},
	{"WR_FIRST_HIT_TTL", "0", func(c nodeConfig) any { return c.Limits.FirstHitTTL }, "0s"},
	{"WR_NEW_PER_MINUTE", "300", func(c nodeConfig) any { return c.Limits.NewPerMinute }, "300"},
	{"WR_PACE", "burst", func(c nodeConfig) any { return c.Limits.Pace }, "burst"},
	{"WR_SESSION_MAX", "60", func(c nodeConfig) any { return c.Limits.SessionMax }, "1m0s"},
	{"WR_MODE", "Hold", func(c nodeConfig) any { return c.Limits.Mode }, "hold"},
	{"WR_COMPLETE_GRACE", "4", func(c nodeConfig) any { return c.Limits.CompleteGrace }, "4s"},
	{"WR_HOLD_MAX", "0", func(c nodeConfig) any { return c.Limits.HoldMax }, "0s"},
	{"WR_HOLD_WHEN_DOWN", "off", func(c nodeConfig) any { return settings.HoldWhenDown.Of(c.Values) }, "off"},
	{"WR_ORIGIN_COMMANDS", "revoke, Hold", func(c nodeConfig) any { return settings.OriginCommands.Of(c.Values) }, "[revoke hold]"},
	{"WR_ORIGIN_HEADERS", "off", func(c nodeConfig) any { return settings.OriginHeaders.Of(c.Values) }, "off"},
	{"WR_BYPASS_PATHS", "/healthz,/hooks", rulesOf, "[env-1 /healthz env-2 /hooks]"},
	{"WR_BYPASS_CIDRS", "10.0.0.0/8", rulesOf, "[env-1 [10.0.0.0/8]]"},
	{"WR_BYPASS_EXT", "css,.PNG", rulesOf, "[env-1 [css png]]"},
	{"WR_BYPASS_SECRET", "open sesame", rulesOf, "[env-1 41ef4bb0]"},
	{"WR_BYPASS_CRAWLERS", "verified", rulesOf, "[env-1 crawlers]"},
	{"WR_MAX_HEADER", "32768", func(c nodeConfig) any { return settings.MaxHeader.Of(c.Values) }, "32768"},
	{"WR_HEADER_TIMEOUT", "8", func(c nodeConfig) any { return settings.HeaderTimeout.Of(c.Values) }, "8s"},
	{"WR_STALL_TIMEOUT", "9", func(c nodeConfig) any { return settings.StallTimeout.Of(c.Values) }, "9s"},
	{"WR_MIN_RATE", "1000", func(c nodeConfig) any { return settings.MinRate.Of(c.Values) }, "1000"},
	{"WR_MAX_BODY", "1000000", func(c nodeConfig) any { return settings.MaxBody.Of(c.Values) }, "1000000"},
	{"WR_IDLE_TIMEOUT", "10", func(c nodeConfig) any { return settings.IdleTimeout.Of(c.Values) }, "10s"},
	{"WR_DRAIN_DELAY", "2.5", func(c nodeConfig) any { return settings.DrainDelay.Of(c.Values) }, "2.5s"},
	{"WR_POLL_MIN", "3", func(c nodeConfig) any { return settings.PollMin.Of(c.Values) }, "3s"},
	{"WR_POLL_MAX", "60", func(c nodeConfig) any { return settings.PollMax.Of(c.Values) }, "1m0s"},
	{"WR_HIDE_POSITION", "on", func(c nodeConfig) any { return settings.HidePosition.Of(c.Values) }, "true"},
	{"WR_SSE_MAX", "0", func(c nodeConfig) any { return settings.SSEMax.Of(c.Values) }, "0"},
	{"WR_SSE_WITHIN", "40", func(c nodeConfig) any { return settings.SSEWithin.Of(c.Values) }, "40"},
	{"WR_SSE_PACE", "2.5", func(c nodeConfig) any { return settings.SSEPace.Of(c.Values) }, "2.5s"},
	{"WR_NO_QUORUM", "admit", func(c nodeConfig) any { return settings.NoQuorum.Of(c.Values) }, "admit"},
	{"WR_NO_QUORUM_PER_MINUTE", "10", func(c nodeConfig) any { return settings.NoQuorumPerMinute.Of(c.Values) }, "10"},
	{"WR_MAX_CONNS", "5000", func(c nodeConfig) any { return settings.MaxConns.Of(c.Values) }, "5000"},
	{"WR_POLL_RPS", "0", func(c nodeConfig) any { return settings.PollRPS.Of(c.Values) }, "0"},
	{"WR_VISITOR_RPS", "20", func(c nodeConfig) any { return settings.VisitorRPS.Of(c.Values) }, "20"},
	{"WR_NEW_PER_IP_PER_MINUTE", "11", func(c nodeConfig) any { return settings.NewPerIPPerMinute.Of(c.Values) }, "11"},
	{"WR_MAX_CONNS_PER_IP", "12", func(c nodeConfig) any { return settings.MaxConnsPerIP.Of(c.Values) }, "12"},
	{"WR_TUNNEL_KEEPS_SLOT", "off", func(c nodeConfig) any { return settings.TunnelKeepsSlot.Of(c.Values) }, "off"},
	{"WR_VISITOR_CONCURRENCY", "13", func(c nodeConfig) any { return settings.VisitorConcurrency.Of(c.Values) }, "13"},
	{"WR_POW", "AUTO", func(c nodeConfig) any { return settings.Pow.Of(c.Values) }, "auto"},
	{"WR_POW_BITS", "20", func(c nodeConfig) any { return settings.PowBits.Of(c.Values) }, "20"},
	{"WR_POW_WAIT", "60", func(c nodeConfig) any { return settings.PowWait.Of(c.Values) }, "1m0s"},
	{"WR_BIND", "IP+UA", func(c nodeConfig) any { return settings.Bind.Of(c.Values) }, "ip+ua"},
	{"WR_REDIS_HOST", "::1", func(c nodeConfig) any { return redisAddress(c.Values) }, "[::1]:6379"},
	{"WR_REDIS_PORT", "6380", func(c nodeConfig) any { return settings.RedisPort.Of(c.Values) }, "6380"},
	{"WR_REDIS_USER", "painter", func(c nodeConfig) any { return settings.RedisUser.Of(c.Values) }, "painter"},
	{"WR_REDIS_USERNAME", "painter", func(c nodeConfig) any { return settings.RedisUser.Of(c.Values) }, "painter"},
	{"WR_REDIS_PASS", "p4int", func(c nodeConfig) any { return string(settings.RedisPass.Of(c.Values)) }, "p4int"},
	{"WR_REDIS_PASSWORD", "p4int", func(c nodeConfig) any { return string(settings.RedisPass.Of(c.Values)) }, "p4int"},
	{"WR_REDIS_DB", "3", func(c nodeConfig) any { return settings.RedisDB.Of(c.Values) }, "3"},
	{"WR_REDIS_TLS", "on", func(c nodeConfig) any { return settings.RedisTLS.Of(c.Values) }, "true"},
	{"WR_REDIS_KEY_PREFIX", "shop:", func(c nodeConfig) any { return settings.RedisKeyPrefix.Of(c.Values) }, "shop:"},
	{"WR_REDIS_IDS", "Hashed", func(c nodeConfig) any { return settings.RedisIDs.Of(c.Values) }, "hashed"},
	{"WR_REDIS_HISTORY", "3600", func(c nodeConfig) any { return settings.RedisHistory.Of(c.Values) }, "3600"},
	{"WR_IMPORT", "OFF", func(c nodeConfig) any { return settings.Import.Of(c.Values) }, "off"},
	{"WR_REDIS_POOL_SIZE", "13", func(c nodeConfig) any { return settings.RedisPoolSize.Of(c.Values) }, "13"},
	{"WR_REDIS_POOL_IDLE_TIMEOUT", "1500", func(c nodeConfig) any { return settings.RedisPoolIdleTimeout.Of(c.Values) }, "1.5s"},
	{"WR_NODE_ID", "n7", func(c nodeConfig) any { return c.Member.NodeID }, "n7"},
	{"WR_CLUSTER_LISTEN", "127.0.0.1:7001", func(c nodeConfig) any { return c.Member.Advertise }, "127.0.0.1:7001"},
	{"WR_CLUSTER_ADVERTISE", "owr-1.internal:7000", func(c nodeConfig) any { return c.Member.Advertise }, "owr-1.internal:7000"},
	{"WR_JOIN", "owr-1.internal:7000", func(c nodeConfig) any { return c.Member.Join }, "[owr-1.internal:7000]"},
	{"WR_LEAVE_ON_STOP", "always", func(c nodeConfig) any { return settings.LeaveOnStop.Of(c.Values) }, "always"},
	{"WR_FORGET_DEAD", "90", func(c nodeConfig) any { return settings.ForgetDead.Of(c.Values) }, "1m30s"},
	{"WR_DATA_DIR", "/data", func(c nodeConfig) any { return c.Member.DataDir }, "/data"},
	{"WR_CONFIG_FILE", "nodeconfig_test.go", func(c nodeConfig) any { return settings.ConfigFile.Of(c.Values) }, "nodeconfig_test.go"},
	{"WR_CLUSTER_SECRET", "s3cret", func(c nodeConfig) any { return string(settings.ClusterSecret.Of(c.Values)) }, "s3cret"},
	{"WR_FEATURE_LEVEL", "1", func(c nodeConfig) any { return c.FeatureLevel }, "1"},
	{"WR_ADMIN_LISTEN", "127.0.0.1:9091", func(c nodeConfig) any { return settings.AdminListen.Of(c.Values) }, "127.0.0.1:9091"},
	{"WR_ADMIN_TOKEN", "t0ken", func(c nodeConfig) any { return string(settings.AdminToken.Of(c.Values)) }, "t0ken"},
	{"WR_ADMIN_READ_TOKEN", "r3ad", func(c nodeConfig) any { return string(settings.AdminReadToken.Of(c.Values)) }, "r3ad"},
	{"WR_ADMIN_REQUIRE_IF_MATCH", "on", func(c nodeConfig) any { return settings.AdminRequireIfMatch.Of(c.Values) }, "true"},
	{"WR_ADMIN_PROTECT_READS", "on", func(c nodeConfig) any { return settings.AdminProtectReads.Of(c.Values) }, "true"},
	{"WR_PPROF", "on", func(c nodeConfig) any { return settings.Pprof.Of(c.Values) }, "true"},
	{"WR_LOG_LEVEL", "DEBUG", func(c nodeConfig) any { return readLog(c.Values).Level }, "DEBUG"},
	{"WR_LOG_FORMAT", "json", func(c nodeConfig) any { return readLog(c.Values).Format }, "json"},
	{"WR_ACCESS_LOG", "stdout", func(c nodeConfig) any { return settings.AccessLog.Of(c.Values) }, "stdout"},
	{"WR_ACCESS_LOG_SAMPLE", "0.25", func(c nodeConfig) any { return settings.AccessLogSample.Of(c.Values) }, "0.25"},
	{"WR_ACCESS_LOG_SLOW", "0.5", func(c nodeConfig) any { return settings.AccessLogSlow.Of(c.Values) }, "500ms"},
	{"WR_ACCESS_LOG_IP", "Prefix", func(c nodeConfig) any { return settings.AccessLogIP.Of(c.Values) }, "prefix"},
	{"WR_ACCESS_LOG_QUERY", "on", func(c nodeConfig) any { return settings.AccessLogQuery.Of(c.Values) }, "true"},
}

func TestEverySettingIsAVariableAndAFlag(t *testing.T) {
	for _, s := range everySetting {
		flag := "--" + strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(s.name, "WR_")), "_", "-") + "=" + s.value
		if got := fmt.Sprint(s.get(mustConfigure(t, []string{s.name + "=" + s.value}))); got != s.want {
			t.Errorf("%s=%s gives %s, want %s", s.name, s.value, got, s.want)
		}
		if got := fmt.Sprint(s.get(mustConfigure(t, nil, flag))); got != s.want {
			t.Errorf("%s gives %s, want %s", flag, got, s.want)
		}
		if s.value != "0" && fmt.Sprint(s.get(mustConfigure(t, []string{s.name + "="}))) == s.want && s.name != "WR_REDIS_HOST" {
			t.Errorf("%s: the value of the test is its default", s.name)
		}
	}
}

func TestNoSettingIsForgottenByTheTests(t *testing.T) {
	tested := []string{
		"WR_PEERS", "WR_INSECURE_CLUSTER", "WR_ROLE", "WR_PROXY_PROTOCOL", "WR_HTTPS", "WR_PAGE", // they need others, and have tests of their own
		"WR_CLUSTER_TLS_CERT", "WR_CLUSTER_TLS_KEY", "WR_CLUSTER_TLS_CA", "WR_CLUSTER_TLS_MODE",
		"WR_TLS_CERT", "WR_TLS_KEY", "WR_BACKEND_CA", "WR_BACKEND_SERVER_NAME", "WR_BACKEND_CERT", "WR_BACKEND_KEY",
		"WR_REDIS_CA", "WR_REDIS_SERVER_NAME", "WR_REDIS_CERT", "WR_REDIS_KEY", "WR_ADMIN_TLS_CERT", "WR_ADMIN_TLS_KEY", "WR_ADMIN_CLIENT_CA",
		"WR_ADMIN_CA", "WR_ADMIN_SERVER_NAME", "WR_ADMIN_CLIENT_CERT", "WR_ADMIN_CLIENT_KEY",
	}
	for _, s := range everySetting {
		tested = append(tested, s.name)
	}
	for _, row := range append(settingsOf("serve"), settingsOf("cluster list")...) {
		if name := row.Flags()[0].Variable; !slices.Contains(tested, name) {
			t.Errorf("%s is in no test", name)
		}
	}
}

func TestTheProxyProtocolNeedsSomebodyToBelieve(t *testing.T) {
	if cfg := mustConfigure(t, []string{"WR_PROXY_PROTOCOL=on", "WR_TRUSTED_PROXIES=10.0.0.0/8"}); !settings.ProxyProtocol.Of(cfg.Values) {
		t.Error("WR_PROXY_PROTOCOL=on is off")
	}
	if _, err := configure([]string{"WR_PROXY_PROTOCOL=on"}); err == nil || !strings.Contains(err.Error(), "WR_PROXY_PROTOCOL") || !strings.Contains(err.Error(), "WR_TRUSTED_PROXIES") {
		t.Errorf("without trusted proxies: %v", err)
	}
}

func TestHTTPSOnlyNeedsSomethingToTellHTTPSBy(t *testing.T) {
	if cfg := mustConfigure(t, []string{"WR_HTTPS=only", "WR_TRUSTED_PROXIES=10.0.0.0/8"}); settings.HTTPS.Of(cfg.Values) != "only" {
		t.Error("WR_HTTPS=only is not")
	}
}

func TestAFlagWinsOverItsVariable(t *testing.T) {
	cfg := mustConfigure(t, []string{"WR_MAX_ACTIVE=5", "WR_ACTIVE_TTL=abc"}, "--max-active", "7", "--active-ttl=1")
	if cfg.Limits.MaxActive != 7 || cfg.Limits.ActiveTTL != time.Second {
		t.Errorf("got %+v", cfg.Limits)
	}
}

func TestAnEmptyVariableIsNotSet(t *testing.T) {
	environ := []string{}
	for _, s := range everySetting {
		if s.name != "WR_REDIS_HOST" {
			environ = append(environ, s.name+"=")
		}
	}
	got, want := mustConfigure(t, environ), mustConfigure(t, nil)
	for _, s := range everySetting {
		if !reflect.DeepEqual(s.get(got), s.get(want)) {
			t.Errorf("%s: got %v, want %v", s.name, s.get(got), s.get(want))
		}
	}
	if !reflect.DeepEqual(got.Member, want.Member) {
		t.Errorf("got %+v\nwant %+v", got.Member, want.Member)
	}
}

func TestRedisHostEmptyOrOffIsNoMirror(t *testing.T) {
	for _, environ := range [][]string{{"WR_REDIS_HOST="}, {"WR_REDIS_HOST=off"}, {"WR_REDIS_HOST=OFF"}} {
		if cfg := mustConfigure(t, environ); redisAddress(cfg.Values) != "" {
			t.Errorf("%q: a mirror on %s", environ, redisAddress(cfg.Values))
		}
	}
	if cfg := mustConfigure(t, []string{"WR_REDIS_HOST=redis"}, "--redis-host="); redisAddress(cfg.Values) != "" {
		t.Errorf("--redis-host= leaves the mirror on")
	}
}

func TestPeers(t *testing.T) {
	environ := []string{"WR_NODE_ID=n2", "WR_PEERS=n1=owr-1:7000, n2=owr-2:7000,n3=owr-3:7000", "WR_CLUSTER_LISTEN=:7000"}
	cfg := mustConfigure(t, append(environ, "WR_CLUSTER_SECRET=s"))
	want := []cluster.Peer{{ID: "n1", Address: "owr-1:7000"}, {ID: "n2", Address: "owr-2:7000"}, {ID: "n3", Address: "owr-3:7000"}}
	if !slices.Equal(cfg.Member.Peers, want) || cfg.Member.Advertise != "owr-2:7000" {
		t.Errorf("got %v, advertise %s", cfg.Member.Peers, cfg.Member.Advertise)
	}
	mustConfigure(t, append(environ, "WR_INSECURE_CLUSTER=1"))
	mustConfigure(t, environ, "--insecure-cluster")
	mustConfigure(t, []string{"WR_NODE_ID=a", "WR_PEERS=a=localhost:1,b=localhost:2", "WR_CLUSTER_LISTEN=localhost:1"})
	mustConfigure(t, []string{"WR_NODE_ID=a", "WR_PEERS=a=[::1]:1,b=[::1]:2", "WR_CLUSTER_LISTEN=[::1]:1"})
	if cfg := mustConfigure(t, nil); cfg.Member.Peers != nil {
		t.Errorf("no WR_PEERS: %v", cfg.Member.Peers)
	}
}

// Certificates count as a secret does, unless connections without TLS are taken too; another node's
// are found out at the start.
func TestClusterTLS(t *testing.T) {
	dir := t.TempDir()
	made(t, "cert", "node", "n1", "n2", "--ensure", "--ca", dir, "--out", dir)
	files := func(node string) []string {
		return []string{"WR_CLUSTER_TLS_CERT=" + filepath.Join(dir, node+".crt"), "WR_CLUSTER_TLS_KEY=" + filepath.Join(dir, node+".key"), "WR_CLUSTER_TLS_CA=" + filepath.Join(dir, "ca.crt")}
	}
	environ := append(files("n1"), "WR_PEERS=n1=owr-1:7000,n2=owr-2:7000", "WR_CLUSTER_LISTEN=:7000", "WR_NODE_ID=n1")
	cfg := mustConfigure(t, environ)
	if cfg.Member.TLS == nil || cfg.Member.TLS.Prefer || cfg.Member.TLS.Cert != filepath.Join(dir, "n1.crt") || cfg.Member.TLS.CA != filepath.Join(dir, "ca.crt") {
		t.Errorf("got %+v", cfg.Member.TLS)
	}
	if cfg := mustConfigure(t, environ, "--cluster-tls-mode=prefer", "--cluster-secret=s"); !cfg.Member.TLS.Prefer {
		t.Error("prefer does not show")
	}
	if _, err := configure(environ, "--cluster-tls-mode=prefer"); err == nil || !strings.Contains(err.Error(), "WR_CLUSTER_SECRET") {
		t.Errorf("prefer without a secret: %v", err)
	}
	if _, err := configure(append(files("n2"), "WR_NODE_ID=n1")); err == nil || !strings.Contains(err.Error(), "WR_CLUSTER_TLS_CERT") || !strings.Contains(err.Error(), "node n2") {
		t.Errorf("another node's certificate: %v", err)
	}
	made(t, "cert", "ca", "--out", dir, "--force")
	if _, err := configure(environ); err == nil || !strings.Contains(err.Error(), "WR_CLUSTER_TLS_CA") {
		t.Errorf("another authority: %v", err)
	}
}

func TestJoin(t *testing.T) {
	cfg := mustConfigure(t, []string{"WR_NODE_ID=n4", "WR_JOIN=owr-1:7000", "WR_CLUSTER_LISTEN=:7000", "WR_CLUSTER_ADVERTISE=owr-4:7000", "WR_CLUSTER_SECRET=s"})
	if !slices.Equal(cfg.Member.Join, []string{"owr-1:7000"}) || cfg.Member.Advertise != "owr-4:7000" || cfg.Member.Edge {
		t.Errorf("join %q, advertise %q, edge %t", cfg.Member.Join, cfg.Member.Advertise, cfg.Member.Edge)
	}
	if cfg := mustConfigure(t, []string{"WR_ROLE=Edge"}, "--join=owr-1:7000"); !cfg.Member.Edge {
		t.Error("WR_ROLE=Edge is no edge")
	}
}

// A node that the list does not name joins through the nodes that it names.
func TestJoinThroughPeers(t *testing.T) {
	environ := []string{"WR_PEERS=n1=owr-1:7000,n2=owr-2:7000", "WR_CLUSTER_LISTEN=:7000", "WR_CLUSTER_SECRET=s"}
	cfg := mustConfigure(t, append(environ, "WR_NODE_ID=n4", "WR_CLUSTER_ADVERTISE=owr-4:7000"))
	if !slices.Equal(cfg.Member.Join, []string{"owr-1:7000", "owr-2:7000"}) || cfg.Member.Peers != nil {
		t.Errorf("join %q, peers %v", cfg.Member.Join, cfg.Member.Peers)
	}
	if cfg := mustConfigure(t, append(environ, "WR_NODE_ID=n2")); cfg.Member.Join != nil || len(cfg.Member.Peers) != 2 {
		t.Errorf("a node of the list: join %q, peers %v", cfg.Member.Join, cfg.Member.Peers)
	}
}

// Only a node that joined leaves when it is stopped, because the others name the nodes of WR_PEERS
// as voters.
func TestLeavesOnStop(t *testing.T) {
	const first, joins = "WR_PEERS=n1=127.0.0.1:7001 WR_NODE_ID=n1", "WR_JOIN=127.0.0.1:7001"
	for environ, want := range map[string]bool{
		"WR_NODE_ID=n1":                    false,
		first + " WR_LEAVE_ON_STOP=always": false,
		joins:                              false,
		joins + " WR_LEAVE_ON_STOP=always": true,
		joins + " WR_ROLE=edge":            true,
		joins + " WR_ROLE=edge WR_LEAVE_ON_STOP=never": false,
	} {
		cfg := mustConfigure(t, strings.Fields(environ))
		if cfg.leavesOnStop() != want {
			t.Errorf("%s: leaves %t", environ, !want)
		}
	}
}

func TestUnknownVariablesAreReportedOnce(t *testing.T) {
	line, err := parseCommandLine(nil, []string{"WR_MAX_ACTVE=9", "WR_REDIS_PASSWROD=x", "WR_MAX_ACTIVE=5", "OTHER=1", "WR_ADMIN_TOKEN_FILE="}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	line.Log(logConfig{Format: "text"}.newLogger(&log))
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	if len(lines) != 2 || !strings.Contains(lines[0], "WR_MAX_ACTVE") || !strings.Contains(lines[0], "WR_MAX_ACTIVE") ||
		!strings.Contains(lines[1], "WR_REDIS_PASSWORD") {
		t.Errorf("got %q", lines)
	}
}

func TestDemoConfig(t *testing.T) {
	demo := func(environ []string, args ...string) demoConfig {
		line, err := parseCommandLine(append([]string{"demo"}, args...), environ, nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg, err := line.flags.Demo.config(line.Values)
		if err != nil {
			t.Fatal(err)
		}
		return cfg
	}
	if c := demo(nil); c.Port != 8080 || c.Limits.MaxActive != 2 || !c.EmbeddedRedis || c.Redis != "" {
		t.Errorf("defaults: %+v", c)
	}
	if c := demo([]string{"WR_REDIS_HOST=redis", "WR_REDIS_PORT=6380"}, "--port", "20000", "--max-active", "9"); c.Port != 20000 ||
		c.Limits.MaxActive != 9 || c.EmbeddedRedis || c.Redis != "redis:6380" {
		t.Errorf("with a Redis outside: %+v", c)
	}
	if c := demo([]string{"WR_REDIS_HOST=off"}); c.EmbeddedRedis || c.Redis != "" {
		t.Errorf("without a Redis: %+v", c)
	}
}

func TestDialAddress(t *testing.T) {
	line, err := parseCommandLine([]string{"healthcheck"}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	for listen, want := range map[string]string{
		":8080": "127.0.0.1:8080", "0.0.0.0:80": "127.0.0.1:80", "[::]:80": "127.0.0.1:80", "10.0.0.1:80": "10.0.0.1:80", "n1:80": "n1:80",
	} {
		if got, err := dialAddress(line.Values, "listen", listen); got != want || err != nil {
			t.Errorf("%s: %s, %v; want %s", listen, got, err, want)
		}
	}
}

// However a network is written, it is what the addresses of senders are compared with: IPv4 as
// IPv4, without bits behind the prefix.
func TestNetworksMatchSenders(t *testing.T) {
	for _, c := range []struct {
		text, want string
		inside     string
		doubt      string
	}{
		{"192.168.7.9/16", "[192.168.0.0/16]", "192.168.1.1", "192.168.0.0/16"},
		{"10.0.0.5/8", "[10.0.0.0/8]", "10.9.9.9", "10.0.0.0/8"},
		{"fd00::1/8", "[fd00::/8]", "fd12::1", "fd00::/8"},
		{"::ffff:127.0.0.0/104", "[127.0.0.0/8]", "127.0.0.1", ""},
		{"::ffff:7f00:1/104", "[127.0.0.0/8]", "127.0.0.1", "127.0.0.0/8"},
		{"::ffff:0:0/96", "[0.0.0.0/0]", "203.0.113.9", ""},
		{"::FFFF:10.0.0.7", "[10.0.0.7/32]", "10.0.0.7", ""},
		{"::ffff:10.0.0.7/128", "[10.0.0.7/32]", "10.0.0.7", ""},
		{"10.0.0.7,10.0.0.7/32, ::ffff:10.0.0.7", "[10.0.0.7/32]", "10.0.0.7", ""},
		{",10.0.0.0/8,,fd00::/8,", "[10.0.0.0/8 fd00::/8]", "fd00::1", ""},
		{"FE80::/10", "[fe80::/10]", "fe80::7", ""},
		{"0.0.0.0/0,::/0", "[0.0.0.0/0 ::/0]", "203.0.113.9", ""},
		{"::1", "[::1/128]", "::1", ""},
		{"0.0.0.0", "[0.0.0.0/32]", "0.0.0.0", "all of IPv4 is 0.0.0.0/0"},
		{"10.0.0.0/8,ff00::/8", "[10.0.0.0/8 ff00::/8]", "10.0.0.1", "multicast"},
	} {
		line, err := parseCommandLine([]string{"serve"}, []string{"WR_TRUSTED_PROXIES=" + c.text}, nil)
		if err != nil {
			t.Fatal(err)
		}
		cfg, err := readNodeConfig(line.Values)
		if got := fmt.Sprint(settings.TrustedProxies.Of(cfg.Values)); err != nil || got != c.want {
			t.Errorf("%s: got %s, %v; want %s", c.text, got, err, c.want)
		}
		if !slices.ContainsFunc(settings.TrustedProxies.Of(cfg.Values), func(p netip.Prefix) bool { return p.Contains(netip.MustParseAddr(c.inside)) }) {
			t.Errorf("%s: %s is not in it", c.text, c.inside)
		}
		var log bytes.Buffer
		line.Log(logConfig{Format: "text"}.newLogger(&log))
		if told := log.String(); (told != "") != (c.doubt != "") || !strings.Contains(told, c.doubt) {
			t.Errorf("%s: the log has %q, want %q", c.text, told, c.doubt)
		}
	}
}

// Spellings of hosts and names that mean something are taken as they are meant.
func TestSpellingsOfHostsThatWork(t *testing.T) {
	if cfg := mustConfigure(t, []string{"WR_REDIS_HOST=[fd00::7]"}); redisAddress(cfg.Values) != "[fd00::7]:6379" {
		t.Errorf("redis at %s", redisAddress(cfg.Values))
	}
	for text, want := range map[string]string{
		"Self": "'self'", "'self'": "'self'", "NONE": "'none'", "https://Shop.Example,https://*.shop.example:8443 http://127.0.0.1:8080": "https://Shop.Example https://*.shop.example:8443 http://127.0.0.1:8080",
		"https://*": "https://*", "https://a_b.example": "https://a_b.example",
	} {
		if cfg := mustConfigure(t, []string{"WR_FRAME_ANCESTORS=" + text}); settings.FrameAncestors.Of(cfg.Values) != want {
			t.Errorf("%s: %s, want %s", text, settings.FrameAncestors.Of(cfg.Values), want)
		}
	}
	cfg := mustConfigure(t, []string{"WR_NODE_ID=n1", "WR_CLUSTER_SECRET=s", "WR_PEERS=n1=Owr-1.Example.:7000,n2=[FD00::2]:7000,n3=[fe80::3%eth0]:7000", "WR_CLUSTER_ADVERTISE=owr-1.example:07000"})
	if cfg.Member.Advertise != "Owr-1.Example.:7000" || cfg.Member.Peers[1].Address != "[FD00::2]:7000" {
		t.Errorf("advertise %s, peers %v", cfg.Member.Advertise, cfg.Member.Peers) // dialed as they stand in the list, on every node
	}
	for _, environ := range []string{
		"WR_BACKEND_URL=HTTP://Backend_1.:8080", "WR_BACKEND_URL=http://[fe80::1%25eth0]:80", "WR_LISTEN=[::ffff:127.0.0.1]:80", "WR_LISTEN=localhost:0", "WR_JOIN=Owr-1.example.:7000",
	} {
		mustConfigure(t, []string{environ})
	}
	if line, _ := parseCommandLine([]string{"healthcheck"}, nil, nil); line != nil {
		if got, err := dialAddress(line.Values, "listen", "[::ffff:0.0.0.0]:80"); got != "127.0.0.1:80" || err != nil {
			t.Errorf("the wildcard of IPv4 as IPv6 writes it is dialed at %s, %v", got, err)
		}
	}
}

// A cluster port on loopback, which the others are told to dial elsewhere, is reached by nobody, or
// by a program in between.
func TestAClusterPortThatNobodyReaches(t *testing.T) {
	for _, c := range []struct {
		environ string
		want    bool
	}{
		{"WR_NODE_ID=n1 WR_PEERS=n1=10.0.0.1:7000,n2=10.0.0.2:7000", true},
		{"WR_JOIN=10.0.0.2:7000 WR_CLUSTER_ADVERTISE=10.0.0.1:7000", true},
		{"WR_NODE_ID=n1 WR_CLUSTER_LISTEN=[::1]:7000 WR_PEERS=n1=[fd00::1]:7000,n2=[fd00::2]:7000", true},
		{"WR_NODE_ID=n1 WR_CLUSTER_SECRET=s WR_CLUSTER_LISTEN=:7000 WR_PEERS=n1=10.0.0.1:7000,n2=10.0.0.2:7000", false},
		{"WR_NODE_ID=n1 WR_PEERS=n1=127.0.0.1:7000,n2=127.0.0.1:7001", false},
		{"WR_NODE_ID=n1 WR_PEERS=n1=n1:7000,n2=n2:7000", false}, // the name may be loopback here
		{"WR_NODE_ID=n1", false},
	} {
		if told := doubts(t, strings.Fields(c.environ)); strings.Contains(told, "listens on loopback alone") != c.want {
			t.Errorf("%s: the log has %q", c.environ, told)
		}
	}
}

// The languages of the settings are those that there are texts for.
func TestLanguagesOfTheSettings(t *testing.T) {
	if got, err := settings.Languages.Parse(strings.Join(lang.Tags, ",")); err != nil || len(got) != len(lang.Tags) {
		t.Errorf("got %q, %v", got, err)
	}
	if n := strings.Count(settings.Languages.More, ",") + 1; n != len(lang.Tags) {
		t.Errorf("the settings have %d languages, and there are texts for %d", n, len(lang.Tags))
	}
}
