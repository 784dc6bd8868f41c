package settings

import (
	"strings"
	"time"

	"github.com/openwaitingroom/owr/queue"
)

// The ranges that several settings share. Those of the room are in package queue.
const (
	shortest = time.Millisecond
	longest  = 24 * time.Hour
	maxRate  = 1_000_000
	maxFile  = 1 << 20 // bytes
)

// The groups, in the order of the page.
var (
	Public = &Group{Title: "Public listener"}
	Room   = &Group{
		Title: "Room",
		Intro: "Those marked ‡ are the same for the whole cluster and can be changed while it runs: numbers and times by `PUT /v1/limits`, `WR_MODE` by `owr mode`, " +
			"and all of them in the [configuration document](rules.md).",
	}
	Majority = &Group{Title: "Without a majority"}
	Edge     = &Group{
		Title: "Limits at the edge",
		End: "The limits of visitors and addresses answer 429 with `Retry-After`; `owr_limited_total` counts them by `reason`.\n" +
			"[Operations](operations.md#limits-at-the-edge) says what to set them to, and\n" +
			"[after that](operations.md#work-for-a-place) how --bind and the three of --pow work.\n" +
			"[HTTP](http.md) says what owr refuses, what reaches the origin, and where nginx and HAProxy differ.",
	}
	Redis   = &Group{Title: "Redis"}
	Cluster = &Group{Title: "Cluster"}
	Admin   = &Group{Title: "Admin listener"}
	Client  = &Group{
		Title: "The node to ask",
		Intro: "These are for the commands that ask a running node: `owr status`, `owr cluster`, " +
			"`owr keys`, `owr config`, `owr mode`, `owr message` and `owr backup`.",
	}
	Log = &Group{Title: "Log"}

	groups = []*Group{Public, Room, Majority, Edge, Redis, Cluster, Admin, Client, Log}
)

// The public listener, the site behind it, and what visitors see.
var (
	Listen = add(Public, ListenAddress(), Row{
		Name: "listen", Default: ":8080",
		Help: "Address of the public proxy.",
	})
	TLSCert = add(Public, path(), Row{
		Name: "tls-cert", Value: "PATH", Unset: "plain HTTP",
		Help: "PEM file of the site's certificate and the chain behind it: the public listener " +
			"speaks https. Read again when it changes.",
		More: "Set both or neither of this and --tls-key. See [TLS](operations.md#tls).",
	})
	TLSKey = add(Public, path(), Row{
		Name: "tls-key", Value: "PATH",
		Help: "PEM file of its key.",
	})
	BackendURL = add(Public, origin(), Row{
		Name: "backend-url", Default: "http://backend:8080", Legacy: true,
		Help: "The origin; http or https.",
		More: "Host names are resolved again as they change.",
	})
	BackendCA = add(Public, path(), Row{
		Name: "backend-ca", Value: "PATH", Unset: "those of the system",
		Help: "PEM file of the authorities that an https origin's certificate may be from.",
		More: "The certificate is always verified.",
	})
	BackendServerName = add(Public, serverName(), Row{
		Name: "backend-server-name", Value: "NAME", Unset: "the host of --backend-url",
		Help: "Name that an https origin is asked for and its certificate must hold.",
	})
	BackendCert = add(Public, path(), Row{
		Name: "backend-cert", Value: "PATH",
		Help: "PEM file of a certificate to show to an https origin.",
	})
	BackendKey = add(Public, path(), Row{
		Name: "backend-key", Value: "PATH",
		Help: "PEM file of its key.",
	})
	HoldWhenDown = add(Public, OneOf("on", "off"), Row{
		Name: "hold-when-down", Default: "on", Value: "on|off",
		Help: "on: while no node can connect to the origin, nobody new is let in, and those inside keep their slots.",
		More: "It needs `feature_level` 5, as the next two do: see [controls](controls.md#the-site-is-down).",
	})
	OriginCommands = add(Public, SomeOf("complete", "revoke", "hold", "extend"), Row{
		Name: "origin-commands", Default: "complete,revoke", Value: "COMMAND,...",
		Help: "What the origin may say about its visitors with the header X-WR-Command.",
		More: "See [what the site can say](controls.md#what-the-site-can-say).",
	})
	OriginHeaders = add(Public, OneOf("on", "off"), Row{
		Name: "origin-headers", Default: "on", Value: "on|off",
		Help: "on: the origin is told about each visitor in X-WR-Room, X-WR-State and X-WR-Visitor.",
	})
	BackendConnectTimeout = add(Public, Seconds(shortest, longest), Row{
		Name: "backend-connect-timeout", Default: "5",
		Help: "Longest time to connect to the origin, in seconds.",
		More: "Then the answer is 502.",
	})
	BackendTimeout = add(Public, Seconds(shortest, longest), Row{
		Name: "backend-timeout", Default: "60",
		Help: "Longest time to the origin's first byte and between two of its bytes, in seconds.",
		More: "Then the answer is 504.",
	})
	MainURL = add(Public, unchecked(), Row{
		Name: "main-url", Default: "/", Legacy: true, Range: "a path, or an http or https URL",
		Help: "Where an admitted visitor goes when nothing better is known.",
	})
	CookieName = add(Public, cookieName(), Row{
		Name: "cookie-name", Default: "wr_token", Legacy: true,
		Help: "Name of the visitor's cookie.",
	})
	CookieDomain = add(Public, unchecked(), Row{
		Name: "cookie-domain", Value: "DOMAIN", Range: "a domain", Unset: "each host has a cookie of its own",
		Help: "Domain whose hosts share the visitor's cookie, such as shop.example.",
		More: "`shop.example` is good for `www.shop.example` and `shop.example`. Without it a visitor of two " +
			"hosts waits twice and takes two slots. A public suffix is refused. The domain is left off " +
			"where the host asked is outside it.",
	})
	CookieSameSite = add(Public, OneOf("lax", "none", "strict"), Row{
		Name: "cookie-samesite", Default: "lax", Value: "lax|none|strict",
		Help: "SameSite of the visitor's cookie. none, for frames of other sites, needs https.",
		More: "`none` is set with `Secure` where the visitor's side is https, and is `lax` elsewhere.",
	})
	CookiePartitioned = add(Public, OneOf("auto", "on", "off"), Row{
		Name: "cookie-partitioned", Default: "auto", Value: "auto|on|off",
		Help: "Whether a frame of another site has a cookie for each site that frames it (CHIPS). " +
			"auto: with SameSite=None.",
		More: "It needs https.",
	})
	HTTPS = add(Public, OneOf("auto", "only"), Row{
		Name: "https", Default: "auto", Value: "auto|only",
		Help: "only: a browser that comes by http is sent to https. auto: where this host is " +
			"known to be there by https.",
		More: "`only` needs --tls-cert or --trusted-proxies.",
	})
	QueueMode = add(Public, OneOf("redirect", "inline"), Row{
		Name: "queue-mode", Default: "redirect",
		Help: "redirect: 302 to /queue.html. inline: the waiting page at the URL asked for.",
		More: "The OpenResty original redirects.",
	})
	QueueStatus = add(Public, optional(oneCountOf("200", "202", "429", "503")), Row{
		Name: "queue-status", Value: "STATUS", Unset: "503, or 200 with --json cloudflare",
		Help: "Status of an inline page, and of --json cloudflare: 200, 202, 429 or 503.",
	})
	JSON = add(Public, OneOf("owr", "cloudflare"), Row{
		Name: "json", Default: "owr", Value: "owr|cloudflare",
		Help: "JSON for programs that have to wait. cloudflare: with the object that Cloudflare's waiting room has.",
		More: "See [programs](http.md#programs-that-wait).",
	})
	CORSOrigins = add(Public, scriptOrigins(), Row{
		Name: "cors-origins", Value: "ORIGIN,...",
		Help: "Other origins whose scripts may read owr's own answers, with cookies, such as https://app.example.",
		More: "It changes nothing in the answers of the origin, and nothing for preflights. See [scripts of other origins](http.md#scripts-of-other-origins).",
	})
	Claim = add(Public, OneOf("visible", "auto", "button"), Row{
		Name: "claim", Default: "visible", Value: "visible|auto|button",
		Help: "When the waiting page goes in. visible: once somebody can see it; auto: at once; button: when somebody presses a button.",
		More: "A visitor who does not come within --claim-ttl keeps the place in line. Browsers without scripts go in at once. From " +
			"`feature_level` 5 on.",
	})
	Language = add(Public, languageTag(), Row{
		Name: "language", Value: "TAG", Unset: "that of each browser",
		Help: "The language of owr's pages for everybody, such as de.",
	})
	Languages = add(Public, languageTags(), Row{
		Name: "languages", Value: "TAG,...", Unset: "all",
		Help: "Languages of owr's pages. Visitors who read none of them get the first.",
		More: "There are " + strings.Join(languages, ", ") + ".",
	})
	BrandName = add(Public, Text(), Row{
		Name: "brand-name", Value: "NAME",
		Help: "Name of the shop, above the text of owr's pages.",
	})
	BrandLogo = add(Public, logo(), Row{
		Name: "brand-logo", Value: "URL", Range: "a path of the site, an https URL or a data URL of a picture",
		Help: "Picture in place of the name. Visitors who wait cannot load it from your site, but from --assets-dir, as /wr_assets/logo.svg.",
		More: "The name is what screen readers say then, so give both.",
	})
	BrandColor = add(Public, color(), Row{
		Name: "brand-color", Value: "#rrggbb", Unset: "green",
		Help: "Color of the place, of buttons and bars.",
		More: "Where it does not stand out enough, the pages have a darker or lighter shade of it.",
	})
	BrandText = add(Public, Text(), Row{
		Name: "brand-text", Value: "TEXT",
		Help: "A line of your own on the waiting page.",
		More: "It is the same in all languages. A [message](controls.md#a-message-for-those-who-wait) can have several.",
	})
	HidePosition = add(Public, OnOff(), Row{
		Name: "hide-position", Default: "off",
		Help: "Tell nobody a position, or how many are in line.",
		More: "The estimated time stays. For all rooms, from `feature_level` 5 on; a [document](rules.md) can say it for one.",
	})
	Message = add(Public, optional(message()), Row{
		Name: "message", Value: "TEXT", Unset: "none",
		Help: "What those who wait read, unless operators or the document say something else.",
		More: "Up to 500 characters for each language. Visitors who read none of the languages get the English text. " +
			"See [controls](controls.md#a-message-for-those-who-wait).",
	})
	Preflight = add(Public, OneOf("pass", "queue"), Row{
		Name: "preflight", Default: "pass", Value: "pass|queue",
		Help: "CORS preflights, which never carry a cookie. pass: to the site, at most 20 a " +
			"second of one address. queue: while a newcomer would be let in.",
		More: "The 20 are for each address and node. Other preflights get 429.",
	})
	FrameAncestors = add(Public, sources(), Row{
		Name: "frame-ancestors", Default: "self",
		Help: "Who may frame owr's pages: self, none, or origins such as https://shop.example, " +
			"separated by commas.",
		More: "`https://*.shop.example` is good for all its subdomains. Browsers match no path " +
			"and no IPv6 address there.",
	})
	TemplateDir = add(Public, folder(), Row{
		Name: "template-dir", Value: "PATH",
		Help: "Directory with waiting pages of your own, which are templates.",
		More: "See [a waiting page of your own](pages.md).",
	})
	Page = add(Public, fileName(), Row{
		Name: "page", Value: "FILE", Unset: "the built-in page",
		Help: "The file in --template-dir that is the waiting page.",
		More: "Up to 1 MiB. It is read again within 10 s of a change. A [document](rules.md) can name another one for a room.",
	})
	AssetsDir = add(Public, folder(), Row{
		Name: "assets-dir", Value: "PATH",
		Help: "Directory whose files everybody gets at /wr_assets/, such as pictures and fonts of waiting pages.",
		More: "Nobody needs a slot for them. See [pictures, fonts and styles](pages.md#pictures-fonts-and-styles).",
	})
	PageFile = add(Public, file(maxFile), Row{
		Name: "page-file", Value: "PATH", Unset: "the built-in page",
		Help: "HTML file of the waiting page, with marks that owr replaces.",
		More: "Up to 1 MiB. See [a page with marks](pages.md#a-page-with-marks). New pages are better made with --page.",
	})
	TrustedProxies = add(Public, networks(warnUnmatched), Row{
		Name: "trusted-proxies", Value: "CIDR,...",
		Help: "Networks whose X-Forwarded-* headers are believed.",
		More: "Separate them by commas. `::/0` is all of IPv6 and nothing of IPv4; IPv4 in its " +
			"IPv6 form (`::ffff:10.0.0.0/104`) is IPv4.",
	})
	BypassPaths = add(Public, unchecked(), Row{
		Name: "bypass-paths", Value: "PATH,...", Range: "paths",
		Help: "Paths that need not wait, each with all below it, such as /healthz.",
		More: "This and the next four are rules of all rooms, by the names `env-1` and so on, from `feature_level` 5 " +
			"on. A [document](rules.md) can say more.",
	})
	BypassCIDRs = add(Public, networks(refuseUnmatched), Row{
		Name: "bypass-cidrs", Value: "CIDR,...",
		Help: "Networks whose clients need not wait, such as that of the office.",
	})
	BypassExt = add(Public, unchecked(), Row{
		Name: "bypass-ext", Value: "EXT,...", Range: "endings",
		Help: "Endings of files that need not wait, such as css.",
		More: "Sites that ignore endings serve `/checkout.css` as `/checkout`: paths are safer.",
	})
	BypassSecret = add(Public, secret(), Row{
		Name: "bypass-secret", Value: "SECRET",
		Help: "Requests that have it in the header X-WR-Bypass need not wait.",
		File: "File that holds that secret.",
	})
	BypassCrawlers = add(Public, OneOf("off", "verified"), Row{
		Name: "bypass-crawlers", Default: "off", Value: "off|verified",
		Help: "verified: crawlers of search engines need not wait, once the DNS has said that they are.",
	})
	ProxyProtocol = add(Public, OnOff(), Row{
		Name: "proxy-protocol",
		Help: "Connections from trusted proxies begin with a PROXY protocol header, version 1 or 2.",
		More: "It has to come within 3 s; without one they get 400. Other connections are served " +
			"as ever.",
	})
)

// The room: the limits that travel through the log, and how often the leader looks.
var (
	MaxActive = add(Room, Count(0, queue.MaxCount), Row{
		Name: "max-active", Default: "100", Scope: PerCluster, Legacy: true,
		Help: "Slots: visitors inside at once. 0 holds everybody.",
		More: "A limit that `PUT /v1/limits` has set wins, also after a restart, until it is set to `null`.",
	})
	ActiveTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "active-ttl", Default: "60", Scope: PerCluster, Legacy: true,
		Help: "An active visitor unseen for this long loses its slot, in seconds.",
	})
	ReleaseInterval = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "release-interval", Default: "2", Legacy: true,
		Help: "The longest a free slot may wait for the head of the queue, in seconds.",
		More: "Promotion itself is immediate.",
	})
	ClaimTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "claim-ttl", Default: "120", Scope: PerCluster,
		Help: "How long a released visitor may take to come in, in seconds.",
		More: "Then the slot goes on, and the visitor keeps its ticket.",
	})
	QueueAbsent = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "queue-absent", Default: "90", Scope: PerCluster,
		Help: "A queued visitor unseen for this long is passed over and keeps its ticket, in seconds.",
	})
	QueueTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "queue-ttl", Default: "1800", Scope: PerCluster,
		Help: "A queued visitor unseen for this long leaves the queue, in seconds.",
	})
	QueueMax = add(Room, Count(0, queue.MaxCount), Row{
		Name: "queue-max", Default: "0", Scope: PerCluster,
		Help: "The most visitors in the queue. 0: no limit.",
		More: "Beyond it the answer is 503, and nothing is stored.",
	})
	FirstHitTTL = add(Room, OffOrSeconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "first-hit-ttl", Default: "20", Scope: PerCluster,
		Help: "A slot given to a first visit goes on after this long when others wait and its " +
			"cookie has not come back, in seconds. 0: off.",
		More: "A visitor that is back in time is first in line.",
	})
	NewPerMinute = add(Room, Count(0, queue.MaxPerMinute), Row{
		Name: "new-per-minute", Default: "0", Scope: PerCluster,
		Help: "The most visitors that are let in within any 60 seconds. 0: no limit.",
		More: "This and the next five need `feature_level` 5: see [controls](controls.md).",
	})
	Pace = add(Room, OneOf("smooth", "burst"), Row{
		Name: "pace", Default: "smooth", Value: "smooth|burst", Scope: PerCluster,
		Help: "smooth: those of --new-per-minute come in evenly. burst: as soon as the limit allows.",
	})
	SessionMax = add(Room, OffOrSeconds(time.Second, queue.MaxDuration), Row{
		Name: "session-max", Default: "0", Scope: PerCluster,
		Help: "The longest visit, whatever the visitor does, in seconds. 0: it has no end.",
	})
	Mode = add(Room, OneOf("normal", "hold", "pause", "drain", "reject", "passthrough", "suspended", "shadow"), Row{
		Name: "mode", Default: "normal", Value: "MODE", Scope: PerCluster,
		Help: "How the room behaves until an operator says otherwise.",
	})
	CompleteGrace = add(Room, OffOrSeconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "complete-grace", Default: "15", Scope: PerCluster,
		Help: "How long a visitor keeps its slot after the site has said that it is done, in seconds.",
	})
	HoldMax = add(Room, OffOrSeconds(time.Second, queue.MaxDuration), Row{
		Name: "hold-max", Default: "900", Scope: PerCluster,
		Help: "The longest time for which the site may keep a silent visitor's slot, in seconds. 0: off.",
	})
)

// A node that has no majority behind it.
var (
	NoQuorum = add(Majority, OneOf("hold", "admit"), Row{
		Name: "no-quorum", Default: "hold", Value: "hold|admit",
		Help: "What becomes of visitors outside while the cluster has no majority: held, or let " +
			"in without slots.",
		More: "`hold`: visitors inside pass until the deadline that the other nodes know. " +
			"Visitors in line are told their last place and that the line stands still. Nobody " +
			"else gets in. `admit`: visitors are let in without slots, in the order of the " +
			"line. The limit does not hold meanwhile, and is exact again with the first commit.",
	})
	NoQuorumPerMinute = add(Majority, Count(1, maxRate), Row{
		Name: "no-quorum-per-minute", Default: "60",
		Help: "How many visitors a minute a node lets in then, with admit.",
		More: "Each node without a majority lets in so many.",
	})
)

// The limits that a node keeps by itself, before it looks into the room.
var (
	MaxHeader = add(Edge, Count(1<<10, 1<<20), Row{
		Name: "max-header", Default: "16384", Unit: "bytes",
		Help: "Longest request head, in bytes.",
		More: "Then the answer is 431. A target over 8 KiB is 414 (over 9 KiB for `/queue.html` " +
			"and `/wr_check`, which carry another one).",
	})
	HeaderTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "header-timeout", Default: "10",
		Help: "Longest time for a whole request head, in seconds.",
		More: "Then the answer is 408, or the connection is closed.",
	})
	StallTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "stall-timeout", Default: "30",
		Help: "Longest time that a body or a reader may make no progress, in seconds.",
		More: "Then the connection is closed.",
	})
	MaxBody = add(Edge, Count(0, 1<<40), Row{
		Name: "max-body", Default: "0", Unit: "bytes",
		Help: "Longest body of a request, in bytes. 0: no limit.",
		More: "Then the answer is 413, with the head where it says how long the body is, and the " +
			"connection is closed. The origin never has a longer one whole.",
	})
	MinRate = add(Edge, Count(0, 1_000_000_000), Row{
		Name: "min-rate", Default: "250", Unit: "bytes a second",
		Help: "Bytes per second that a body or a reader has to make on average over the stall " +
			"timeout. 0: no limit.",
		More: "Only the time counts in which owr waits for it. Then the answer is 408, or the " +
			"connection is closed. The stall timeout is --stall-timeout.",
	})
	IdleTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "idle-timeout", Default: "60",
		Help: "Longest time that a connection may be idle, in seconds.",
		More: "Behind a load balancer it has to be longer than the balancer keeps one: see [the " +
			"load balancer](operations.md#the-load-balancer).",
	})
	// DrainDelay leaves some of the time that a node has to stop for the requests under way.
	DrainDelay = add(Edge, Seconds(0, 20*time.Second), Row{
		Name: "drain-delay", Default: "0",
		Help: "How long a node that stops goes on serving while its readiness is off, in seconds.",
		More: "`/wr_ready` says 503 meanwhile. Make it long enough for the load balancer to notice.",
	})
	PollMin = add(Edge, Seconds(queue.MinDuration, time.Hour), Row{
		Name: "poll-min", Default: "2",
		Help: "How soon a visitor near the head of the line is asked to come back, in seconds.",
		More: "Up to 30 % more or less, and well before --queue-absent.",
	})
	PollMax = add(Edge, Seconds(queue.MinDuration, time.Hour), Row{
		Name: "poll-max", Default: "30",
		Help: "How soon a visitor far back in the line is asked to come back, in seconds.",
		More: "As --poll-min, and not below it.",
	})
	SSEMax = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "sse-max", Default: "5000",
		Help: "Event streams of visitors near the head of the line. 0: none, they poll.",
		More: "For each node, and at most half of --max-conns. Over TLS it is a quarter of this number.",
	})
	SSEWithin = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "sse-within", Default: "500",
		Help: "How many places from the head of the line a visitor is offered an event stream.",
		More: "So is everybody whose estimated time is below 5 minutes.",
	})
	SSEPace = add(Edge, Seconds(time.Second, time.Minute), Row{
		Name: "sse-pace", Default: "5",
		Help: "How soon an event stream may tell another place, in seconds.",
		More: "A visitor hears at once that its turn has come.",
	})
	VisitorRPS = add(Edge, Count(0, maxRate), Row{
		Name: "visitor-rps", Default: "0",
		Help: "Requests per second of one visitor. 0: no limit.",
		More: "Bursts may have twice as many.",
	})
	PollRPS = add(Edge, Count(0, maxRate), Row{
		Name: "poll-rps", Default: "10",
		Help: "Polls per second of one visitor that waits. 0: no limit.",
		More: "Bursts may have four times as many.",
	})
	NewPerIPPerMinute = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "new-per-ip-per-minute", Default: "0",
		Help: "New places per minute of one address. 0: no limit.",
		More: "An address is one of IPv4, or one IPv6 /64.",
	})
	MaxConns = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "max-conns", Default: "0",
		Help: "Open connections of clients. 0: as many as the limit of open files leaves.",
		More: "0 is three quarters of what the limit of open files leaves after Raft, Redis and " +
			"operators. Beyond the limit the longest idle one among a few makes room, or the " +
			"newest gets 503.",
	})
	MaxConnsPerIP = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "max-conns-per-ip", Default: "0",
		Help: "Open connections of one address. 0: no limit.",
		More: "An address is one of IPv4, or one IPv6 /64.",
	})
	Pow = add(Edge, OneOf("off", "auto"), Row{
		Name: "pow", Default: "off",
		Help: "auto: a newcomer works for a place in line, or waits for it. off: it just gets it.",
	})
	PowBits = add(Edge, Count(8, 26), Row{
		Name: "pow-bits", Default: "18", Unit: "bits",
		Help: "Bits of work for a place: 2^N hashes on the average. 8 to 26.",
		More: "2^18 take a phone a second or so.",
	})
	PowWait = add(Edge, Seconds(5*time.Second, 10*time.Minute), Row{
		Name: "pow-wait", Default: "30",
		Help: "How long a browser that cannot work waits for a place, in seconds.",
	})
	TunnelKeepsSlot = add(Edge, OneOf("on", "off"), Row{
		Name: "tunnel-keeps-slot", Default: "on", Value: "on|off",
		Help: "Whether an open WebSocket without traffic keeps its visitor's slot.",
		More: "`on`: for as long as its client is there; TCP keep-alive finds one that has " +
			"vanished within 45 s. `off`: only traffic is a sign of life, and the WebSocket is " +
			"cut with the slot.",
	})
	VisitorConcurrency = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "visitor-concurrency", Default: "0",
		Help: "Requests of one visitor that are at the origin at once, for each node. 0: no limit.",
		More: "Tunnels count.",
	})
	Bind = add(Edge, OneOf("off", "ip", "ua", "ip+ua"), Row{
		Name: "bind", Default: "off",
		Help: "What a visitor's cookie is good for only: its address prefix (ip), its browser and " +
			"platform (ua), both (ip+ua), or nothing (off).",
		More: "The prefix is an IPv4 /24 or an IPv6 /48.",
	})
)

// The mirror.
var (
	RedisHost = add(Redis, redisHost(), Row{
		Name: "redis-host", Default: "127.0.0.1", Legacy: true,
		Help: "Redis that the leader mirrors into. Empty or off: no mirror.",
		More: "Where none answers owr says so once and keeps trying.",
	})
	RedisPort = add(Redis, Count(1, 65535), Row{
		Name: "redis-port", Default: "6379", Legacy: true,
		Help: "Port of Redis.",
	})
	RedisUser = add(Redis, textOrFile(), Row{
		Name: "redis-user", Alias: "redis-username", Value: "NAME", Legacy: true,
		Help: "User of Redis.",
		File: "File that holds the user of Redis.",
	})
	RedisPass = add(Redis, secret(), Row{
		Name: "redis-pass", Alias: "redis-password", Value: "SECRET", Legacy: true,
		Help: "Password of Redis.",
		File: "File that holds the password of Redis.",
	})
	RedisDB = add(Redis, Count(0, 1<<20), Row{
		Name: "redis-db", Default: "0",
		Help: "Number of the database.",
	})
	RedisTLS = add(Redis, OnOff(), Row{
		Name: "redis-tls",
		Help: "Speak TLS to Redis.",
	})
	RedisCA = add(Redis, path(), Row{
		Name: "redis-ca", Value: "PATH", Unset: "those of the system",
		Help: "PEM file of the authorities that the certificate of Redis may be from.",
	})
	RedisServerName = add(Redis, serverName(), Row{
		Name: "redis-server-name", Value: "NAME", Unset: "--redis-host",
		Help: "Name that the certificate of Redis must hold.",
	})
	RedisCert = add(Redis, path(), Row{
		Name: "redis-cert", Value: "PATH",
		Help: "PEM file of a certificate to show to Redis.",
		More: "Redis wants one unless it has `tls-auth-clients no`.",
	})
	RedisKey = add(Redis, path(), Row{
		Name: "redis-key", Value: "PATH",
		Help: "PEM file of its key.",
	})
	RedisKeyPrefix = add(Redis, Text(), Row{
		Name: "redis-key-prefix", Default: "wr:",
		Help: "What the name of every key begins with.",
	})
	RedisIDs = add(Redis, OneOf("full", "hashed"), Row{
		Name: "redis-ids", Default: "full",
		Help: "How Redis names visitors: by their ids, or by hashes of them.",
		More: "With `WR_BIND=off`, an id is all that somebody needs to pass as that visitor: see " +
			"[Redis keys](redis-keys.md#names-instead-of-ids).",
	})
	RedisHistory = add(Redis, Count(0, 86_400), Row{
		Name: "redis-history", Default: "0",
		Help: "How many samples of each room's figures Redis keeps, one for each second; 0: none.",
		More: "An hour is 3600, and takes about 0.3 MB.",
	})
	Import = add(Redis, OneOf("auto", "off"), Row{
		Name: "import", Default: "auto",
		Help: "Whether a new cluster takes over the visitors of an OpenResty room that used the same Redis and prefix.",
		More: "Only the first leader of a cluster that has never had a visitor does, once, and only " +
			"where the keys are not owr's own: see [import](import.md).",
	})
	RedisPoolSize = add(Redis, Count(1, 1<<20), Row{
		Name: "redis-pool-size", Default: "200", Legacy: true,
		Help: "The most connections to Redis. The mirror needs few.",
		More: "It uses four at most.",
	})
	RedisPoolIdleTimeout = add(Redis, Milliseconds(0, longest), Row{
		Name: "redis-pool-idle-timeout", Default: "10000", Legacy: true,
		Help: "How long a connection to Redis may be idle, in milliseconds.",
	})
)

// The other nodes, and what this one keeps on its disk.
var (
	NodeID = add(Cluster, optional(NodeName()), Row{
		Name: "node-id", Value: "NAME", Unset: "the host name",
		Help: "Name of this node in the cluster.",
	})
	ClusterListen = add(Cluster, ListenAddress(), Row{
		Name: "cluster-listen", Default: "127.0.0.1:7000",
		Help: "Address of the cluster port; never the public one.",
		More: "Raft and forwarding share it.",
	})
	ClusterAdvertise = add(Cluster, optional(DialAddress()), Row{
		Name: "cluster-advertise", Value: "HOST:PORT", Unset: "its own in --peers, or --cluster-listen",
		Help: "Address at which the others reach this node.",
		More: "A host name stays one, and is resolved at every dial.",
	})
	Peers = add(Cluster, founders(), Row{
		Name: "peers", Value: "n1=HOST:PORT,...", Unset: "one node",
		Help: "The nodes that begin the cluster, the same on every node. A node that is not among them " +
			"joins through them.",
		More: "For example `n1=host:7000,n2=host:7000,n3=host:7000`. The list is used only while the " +
			"disk knows no cluster, and for the addresses in it. With `dns+srv://_owr._tcp.owr.service?expect=3` " +
			"it comes from SRV records: see [nodes from the DNS](operations.md#nodes-from-the-dns).",
	})
	Join = add(Cluster, optional(DialAddress()), Row{
		Name: "join", Value: "HOST:PORT",
		Help: "Cluster port of any member, asked to take this node in. Not together with --peers.",
		More: "It is not for the first node. A name may have several addresses, and those of nodes " +
			"that are no members: all are asked. It is used only while the disk knows no cluster, so " +
			"leave it set.",
	})
	Role = add(Cluster, OneOf("voter", "edge"), Row{
		Name: "role", Default: "voter",
		Help: "Of a node that joins. voter: it votes once it has kept up. edge: it serves " +
			"visitors and never votes.",
		More: "A voter has to keep up for 10 s.",
	})
	LeaveOnStop = add(Cluster, OneOf("auto", "never", "always"), Row{
		Name: "leave-on-stop", Default: "auto", Value: "auto|never|always",
		Help: "Whether a node that joined leaves the cluster when it is stopped. auto: an edge node " +
			"does, a voter does not. always: a voter too, unless the rest would be no majority.",
		More: "The nodes in --peers never leave. A node that has left joins again when it is " +
			"started, and is sent everything anew.",
	})
	ForgetDead = add(Cluster, Seconds(time.Minute, 30*24*time.Hour), Row{
		Name: "forget-dead", Default: "24h",
		Help: "A member without a vote that has not answered for so long is removed.",
		More: "The leader's value counts. Its time begins anew with each leader.",
	})
	DataDir = add(Cluster, directory(), Row{
		Name: "data-dir", Default: "./owr-data",
		Help: "Directory of the Raft log and snapshots.",
		More: "It is created with the mode 0700.",
	})
	ConfigFile = add(Cluster, file(maxFile), Row{
		Name: "config-file", Value: "PATH",
		Help: "File with the configuration document of the cluster: its rooms and rules, in YAML or JSON.",
		More: "Any node may have it. A document with a higher serial than that in force is taken for all " +
			"nodes. The file is looked at every 2 s, and at SIGHUP. It needs `feature_level` 5: see [rules](rules.md).",
	})
	ClusterSecret = add(Cluster, secret(), Row{
		Name: "cluster-secret", Value: "SECRET",
		Help: "Secret that the nodes share.",
		File: "File that holds the secret that the nodes share.",
		More: "With peers and a cluster port that is not on loopback, a start without it or TLS " +
			"is refused.",
	})
	ClusterTLSCert = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-cert", Value: "PATH", Unset: "no TLS",
		Help: "This node's certificate, in PEM: the nodes speak TLS to each other. See owr cert.",
		More: "Set all three of this, --cluster-tls-key and --cluster-tls-ca, or none. TLS is " +
			"1.3, both sides show a certificate, and it names the node: `owr://node/NODE_ID`. " +
			"New files are taken while it runs.",
	})
	ClusterTLSKey = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-key", Value: "PATH",
		Help: "Its key, in PEM.",
	})
	ClusterTLSCA = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-ca", Value: "PATH",
		Help: "The authority that has signed the certificates of all nodes, in PEM.",
	})
	ClusterTLSMode = add(Cluster, OneOf("require", "prefer"), Row{
		Name: "cluster-tls-mode", Default: "require", Value: "require|prefer",
		Help: "prefer: talk without TLS to nodes that have no certificate yet, while a running " +
			"cluster changes over.",
	})
	InsecureCluster = add(Cluster, OnOff(), Row{
		Name: "insecure-cluster",
		Help: "Start with peers on an address that is not loopback, without a secret or TLS.",
	})
	FeatureLevel = add(Cluster, unchecked(), Row{
		Name: "feature-level", Value: "N", Range: "1 to that of the version", Unset: "as high as all nodes can",
		Help: "Hold the cluster's feature level at N, so that an upgrade can be taken back.",
	})
)

// The admin listener.
var (
	AdminListen = add(Admin, ListenAddress(), Row{
		Name: "admin-listen", Default: "127.0.0.1:9090",
		Help: "Address of health, metrics, status and the admin API; never the public one.",
	})
	AdminToken = add(Admin, bearer(), Row{
		Name: "admin-token", Value: "SECRET",
		Help: "Bearer token of the admin API. Without one, changing calls are taken over loopback " +
			"only.",
		File: "File that holds the bearer token of the admin API.",
	})
	AdminReadToken = add(Admin, bearer(), Row{
		Name: "admin-read-token", Value: "SECRET",
		Help: "Bearer token that is good for reading alone; with one, the reading calls of /v1 " +
			"need it or the other.",
		File: "File that holds the bearer token for reading.",
	})
	AdminProtectReads = add(Admin, OnOff(), Row{
		Name: "admin-protect-reads",
		Help: "Reading /v1 and /metrics needs a token, a client's certificate, or loopback where " +
			"there is neither. /livez and /readyz stay open.",
	})
	AdminRequireIfMatch = add(Admin, OnOff(), Row{
		Name: "admin-require-if-match",
		Help: "A change of a room or of the configuration document needs If-Match with the ETag of " +
			"what it changes, so that nobody overwrites a change that they have not seen.",
	})
	Pprof = add(Admin, OnOff(), Row{
		Name: "pprof",
		Help: "The admin listener has profiles of this process at /debug/pprof/, for those who may operate.",
	})
	AdminTLSCert = add(Admin, path(), Row{
		Name: "admin-tls-cert", Value: "PATH", Unset: "plain HTTP",
		Help: "PEM file of a certificate: the admin listener speaks https. Read again when it changes.",
		More: "Set both or neither of this and --admin-tls-key.",
	})
	AdminTLSKey = add(Admin, path(), Row{
		Name: "admin-tls-key", Value: "PATH",
		Help: "PEM file of its key.",
	})
	AdminClientCA = add(Admin, path(), Row{
		Name: "admin-client-ca", Value: "PATH",
		Help: "PEM file of the authorities that sign the certificates of operators. Such a " +
			"certificate is checked when it is shown.",
		More: "None need be shown.",
	})
)

// The node that a command asks.
var (
	AskAdmin = add(Client, unchecked(), Row{
		Name: "admin", Range: "`HOST:PORT`, or with `https://`", Variable: "WR_ADMIN_LISTEN", Default: "127.0.0.1:9090", Scope: PerCommand,
		Help: "Admin listener of the node to ask: HOST:PORT, or https://HOST:PORT.",
	})
	Note = add(Client, note(), Row{
		Name: "note", Value: "TEXT", Scope: PerCommand,
		Help: "Why you change it. It goes into the audit and into the log.",
	})
	AskCA = add(Client, path(), Row{
		Name: "admin-ca", Value: "PATH", Unset: "those of the system", Scope: PerCommand,
		Help: "PEM file of the authorities that the listener's certificate may be from. With it, " +
			"https needs not be said.",
	})
	AskServerName = add(Client, serverName(), Row{
		Name: "admin-server-name", Value: "NAME", Unset: "the host that is asked", Scope: PerCommand,
		Help: "Name that the listener's certificate must hold.",
	})
	AskCert = add(Client, path(), Row{
		Name: "admin-client-cert", Value: "PATH", Scope: PerCommand,
		Help: "PEM file of the certificate to show to the listener.",
	})
	AskKey = add(Client, path(), Row{
		Name: "admin-client-key", Value: "PATH", Scope: PerCommand,
		Help: "PEM file of its key.",
	})
)

// The log.
var (
	LogLevel = add(Log, OneOf("debug", "info", "warn", "error"), Row{
		Name: "log-level", Default: "info",
		Help: "debug, info, warn or error.",
	})
	LogFormat = add(Log, OneOf("text", "json"), Row{
		Name: "log-format", Default: "text",
		Help: "text, or json for machines.",
		More: "A visitor's id never appears whole in a log.",
	})
	AccessLog = add(Log, path(), Row{
		Name: "access-log", Default: "off", Value: "off|stdout|PATH", Range: "`off`, `stdout`, or a path",
		Help: "Where each request of the public listener gets a line of JSON.",
		More: "SIGUSR1 opens the file again, after it was renamed. [Logs](logs.md) has the fields.",
	})
	AccessLogSample = add(Log, share(), Row{
		Name: "access-log-sample", Default: "1", Value: "SHARE",
		Help: "Share of ordinary requests that get a line.",
		More: "Always written: answers from 500 on, requests over a limit, visitors who have lost their slot or place, and slow requests.",
	})
	AccessLogSlow = add(Log, Seconds(0, longest), Row{
		Name: "access-log-slow", Default: "1",
		Help: "A request that takes longer always gets a line, in seconds.",
	})
	AccessLogIP = add(Log, OneOf("full", "prefix", "off"), Row{
		Name: "access-log-ip", Default: "full", Value: "full|prefix|off",
		Help: "What a line says of the client's address. prefix: its network, /24 or /48.",
	})
	AccessLogQuery = add(Log, OnOff(), Row{
		Name: "access-log-query",
		Help: "Write the query of each request too. It may hold what visitors type.",
	})
)
