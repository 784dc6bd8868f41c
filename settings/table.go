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

// The groups. A command reads whole groups, and a group is the topic of rows that name no other.
var (
	Public = &Group{Title: "Site"}
	Room   = &Group{
		Title: "Room",
		Intro: "See [controls](controls.md) and [rules](rules.md).",
	}
	Majority = &Group{Title: "Without a majority"}
	Edge     = &Group{
		Title: "Limiting abuse",
		End: "Limits per visitor or address (IPv4, or an IPv6 /64) answer 429 and count in\n" +
			"`owr_limited_total`. See [abuse](abuse.md).",
	}
	Redis   = &Group{Title: "Redis mirror", Intro: "See [Redis keys](redis-keys.md)."}
	Cluster = &Group{Title: "Cluster", Intro: "See [cluster](cluster.md)."}
	Admin   = &Group{Title: "Admin API"}
	Client  = &Group{Title: "The node to ask", Intro: "These are for commands such as `owr status`."}
	Log     = &Group{Title: "Logging", Intro: "See [logs](logs.md)."}
)

// The other topics, and the order of all in the help and on the page.
var (
	topicPages    = &Group{Title: "Waiting page", Intro: "See [pages](pages.md)."}
	topicBypass   = &Group{Title: "Skipping the queue", Intro: "These are [rules](rules.md) of all rooms."}
	topicHTTPS    = &Group{Title: "HTTPS", Intro: "See [TLS](tls.md)."}
	topicBalancer = &Group{Title: "Behind a load balancer"}
	topicClients  = &Group{Title: "Cookies, frames and API clients", Intro: "See [cookies](cookies.md) and [clients](clients.md)."}
	topicRare     = &Group{Title: "Rarely changed"}

	topics = []*Group{
		Public, Room, topicPages, topicBypass, topicHTTPS, topicBalancer, topicClients, Edge,
		Cluster, Redis, Admin, Client, Log, topicRare,
	}
)

// The public listener, the site behind it, and what visitors see.
var (
	Listen = add(Public, ListenAddress(), Row{
		Name: "listen", Default: ":8080",
		Help: "Address that visitors connect to.",
	})
	TLSCert = add(Public, path(), Row{
		Name: "tls-cert", Value: "PATH", Unset: "plain HTTP", Topic: topicHTTPS,
		Help: "PEM certificate chain for visitors. Reloaded when it changes.",
	})
	TLSKey = add(Public, path(), Row{
		Name: "tls-key", Value: "PATH", Topic: topicHTTPS,
		Help: "PEM key of --tls-cert.",
	})
	BackendURL = add(Public, origin(), Row{
		Name: "backend-url", Default: "http://backend:8080", Legacy: true,
		Help: "URL of your site, the origin.",
		More: "DNS changes are followed.",
	})
	BackendCA = add(Public, path(), Row{
		Name: "backend-ca", Value: "PATH", Unset: "system CAs", Topic: topicHTTPS,
		Help: "PEM CA bundle that verifies an https origin.",
	})
	BackendServerName = add(Public, serverName(), Row{
		Name: "backend-server-name", Value: "NAME", Unset: "the host of --backend-url",
		Topic: topicHTTPS,
		Help:  "Name expected in the origin's certificate.",
	})
	BackendCert = add(Public, path(), Row{
		Name: "backend-cert", Value: "PATH", Topic: topicHTTPS,
		Help: "PEM client certificate for the origin.",
	})
	BackendKey = add(Public, path(), Row{
		Name: "backend-key", Value: "PATH", Topic: topicHTTPS,
		Help: "PEM key of --backend-cert.",
	})
	HoldWhenDown = add(Public, OneOf("on", "off"), Row{
		Name: "hold-when-down", Default: "on", Value: "on|off",
		Help: "While no node reaches the origin, admit nobody and keep all slots.",
	})
	OriginCommands = add(Public, SomeOf("complete", "revoke", "hold", "extend"), Row{
		Name: "origin-commands", Default: "complete,revoke", Value: "COMMAND,...",
		Help: "Commands that the origin may send in X-WR-Command.",
	})
	OriginHeaders = add(Public, OneOf("on", "off"), Row{
		Name: "origin-headers", Default: "on", Value: "on|off", Topic: topicRare,
		Help: "Send X-WR-Room, X-WR-State and X-WR-Visitor to the origin.",
	})
	BackendConnectTimeout = add(Public, Seconds(shortest, longest), Row{
		Name: "backend-connect-timeout", Default: "5", Topic: topicRare,
		Help: "Seconds to connect to the origin, then 502.",
	})
	BackendTimeout = add(Public, Seconds(shortest, longest), Row{
		Name: "backend-timeout", Default: "60",
		Help: "Seconds that the origin may stay silent, then 504.",
	})
	MainURL = add(Public, unchecked(), Row{
		Name: "main-url", Default: "/", Legacy: true, Range: "a path or URL",
		Help: "Where admitted visitors go if their own URL is unknown.",
	})
	CookieName = add(Public, cookieName(), Row{
		Name: "cookie-name", Default: "wr_token", Legacy: true, Topic: topicClients,
		Help: "Name of the visitor's cookie.",
	})
	CookieDomain = add(Public, unchecked(), Row{
		Name: "cookie-domain", Value: "DOMAIN", Range: "a domain", Unset: "per host",
		Topic: topicClients,
		Help:  "Domain whose hosts share one cookie and one slot.",
		More:  "Public suffixes are refused.",
	})
	CookieSameSite = add(Public, OneOf("lax", "none", "strict"), Row{
		Name: "cookie-samesite", Default: "lax", Value: "lax|none|strict",
		Topic: topicClients,
		Help:  "SameSite attribute. Set none for cross-site frames; that needs https.",
	})
	CookiePartitioned = add(Public, OneOf("auto", "on", "off"), Row{
		Name: "cookie-partitioned", Default: "auto", Value: "auto|on|off", Topic: topicRare,
		Help: "Partitioned cookie attribute (CHIPS); needs https. auto: with SameSite=None.",
	})
	HTTPS = add(Public, OneOf("auto", "only"), Row{
		Name: "https", Default: "auto", Value: "auto|only", Topic: topicHTTPS,
		Help: "Redirect browsers to https. only: always. auto: for hosts seen over https.",
		More: "`only` needs --tls-cert or --trusted-proxies.",
	})
	QueueMode = add(Public, OneOf("redirect", "inline"), Row{
		Name: "queue-mode", Default: "redirect", Topic: topicPages,
		Help: "redirect: 302 to /queue.html. inline: show the page at the requested URL.",
	})
	QueueStatus = add(Public, optional(oneCountOf("200", "202", "429", "503")), Row{
		Name: "queue-status", Value: "STATUS", Unset: "503, or 200 with --json cloudflare",
		Topic: topicRare,
		Help:  "Status of inline pages and Cloudflare JSON: 200, 202, 429 or 503.",
	})
	JSON = add(Public, OneOf("owr", "cloudflare"), Row{
		Name: "json", Default: "owr", Value: "owr|cloudflare", Topic: topicClients,
		Help: "JSON format for waiting API clients.",
	})
	CORSOrigins = add(Public, scriptOrigins(), Row{
		Name: "cors-origins", Value: "ORIGIN,...", Topic: topicClients,
		Help: "Origins whose scripts may read owr's own responses, with cookies.",
	})
	Claim = add(Public, OneOf("visible", "auto", "button"), Row{
		Name: "claim", Default: "visible", Value: "visible|auto|button", Topic: topicPages,
		Help: "When the page enters the site. visible: once its tab is shown. auto: at once. " +
			"button: on a click.",
	})
	Language = add(Public, languageTag(), Row{
		Name: "language", Value: "TAG", Unset: "the browser's", Topic: topicPages,
		Help: "One language for all visitors, such as de.",
	})
	Languages = add(Public, languageTags(), Row{
		Name: "languages", Value: "TAG,...", Unset: "all", Topic: topicPages,
		Help: "Languages to offer. The first is the fallback.",
		More: "There are " + strings.Join(languages, ", ") + ".",
	})
	BrandName = add(Public, Text(), Row{
		Name: "brand-name", Value: "NAME", Topic: topicPages,
		Help: "Name shown on owr's pages.",
	})
	BrandLogo = add(Public, logo(), Row{
		Name: "brand-logo", Value: "URL", Range: "a path, https URL or data URL",
		Topic: topicPages,
		Help:  "Logo, such as /wr_assets/logo.svg. --brand-name is its alt text.",
	})
	BrandColor = add(Public, color(), Row{
		Name: "brand-color", Value: "#rrggbb", Unset: "green", Topic: topicPages,
		Help: "Accent color, adjusted for contrast.",
	})
	BrandText = add(Public, Text(), Row{
		Name: "brand-text", Value: "TEXT", Topic: topicPages,
		Help: "An extra line on the waiting page, not translated.",
	})
	HidePosition = add(Public, OnOff(), Row{
		Name: "hide-position", Default: "off", Topic: topicPages,
		Help: "Hide position and queue length.",
		More: "The estimated wait stays.",
	})
	Message = add(Public, optional(message()), Row{
		Name: "message", Value: "TEXT", Unset: "none", Topic: topicPages,
		Help: "Default message for waiting visitors.",
		More: "Up to 500 characters per language.",
	})
	Preflight = add(Public, OneOf("pass", "queue"), Row{
		Name: "preflight", Default: "pass", Value: "pass|queue", Topic: topicRare,
		Help: "CORS preflights. pass: forward 20 a second per address. queue: forward only " +
			"while newcomers are admitted.",
	})
	FrameAncestors = add(Public, sources(), Row{
		Name: "frame-ancestors", Default: "self", Topic: topicClients,
		Help: "Sites that may frame owr's pages.",
		More: "`https://*.shop.example` covers subdomains.",
	})
	TemplateDir = add(Public, folder(), Row{
		Name: "template-dir", Value: "PATH", Topic: topicPages,
		Help: "Directory of your page templates.",
	})
	Page = add(Public, fileName(), Row{
		Name: "page", Value: "FILE", Unset: "built-in", Topic: topicPages,
		Help: "Template in --template-dir to use.",
		More: "Up to 1 MiB; reloaded within 10 s.",
	})
	AssetsDir = add(Public, folder(), Row{
		Name: "assets-dir", Value: "PATH", Topic: topicPages,
		Help: "Directory served to everybody at /wr_assets/.",
	})
	PageFile = add(Public, file(maxFile), Row{
		Name: "page-file", Value: "PATH", Unset: "built-in", Topic: topicRare,
		Help: "Waiting page with placeholders, up to 1 MiB. Prefer --page.",
	})
	TrustedProxies = add(Public, networks(warnUnmatched), Row{
		Name: "trusted-proxies", Value: "CIDR,...", Topic: topicBalancer,
		Help: "Networks whose X-Forwarded-* headers are trusted.",
		More: "`::/0` excludes IPv4.",
	})
	BypassPaths = add(Public, unchecked(), Row{
		Name: "bypass-paths", Value: "PATH,...", Range: "paths", Topic: topicBypass,
		Help: "Paths that skip the queue, with everything below them.",
	})
	BypassCIDRs = add(Public, networks(refuseUnmatched), Row{
		Name: "bypass-cidrs", Value: "CIDR,...", Topic: topicBypass,
		Help: "Networks that skip the queue.",
	})
	BypassExt = add(Public, unchecked(), Row{
		Name: "bypass-ext", Value: "EXT,...", Range: "endings", Topic: topicBypass,
		Help: "File extensions that skip the queue, such as css.",
		More: "Unsafe if your site serves `/checkout.css` as `/checkout`.",
	})
	BypassSecret = add(Public, secret(), Row{
		Name: "bypass-secret", Value: "SECRET", Topic: topicBypass,
		Help: "Value of X-WR-Bypass that skips the queue.",
		File: "File that holds --bypass-secret.",
	})
	BypassCrawlers = add(Public, OneOf("off", "verified"), Row{
		Name: "bypass-crawlers", Default: "off", Value: "off|verified", Topic: topicBypass,
		Help: "verified: search crawlers confirmed by DNS skip the queue.",
	})
	ProxyProtocol = add(Public, OnOff(), Row{
		Name: "proxy-protocol", Topic: topicBalancer,
		Help: "Require a PROXY protocol header (v1 or v2) from trusted proxies.",
		More: "It must arrive within 3 s.",
	})
)

// The room: the limits that travel through the log, and how often the leader looks.
var (
	MaxActive = add(Room, Count(0, queue.MaxCount), Row{
		Name: "max-active", Default: "100", Scope: PerCluster, Legacy: true,
		Help: "Slots: visitors inside at once. 0 holds everybody.",
	})
	ActiveTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "active-ttl", Default: "60", Scope: PerCluster, Legacy: true,
		Help: "Seconds until an idle visitor loses its slot.",
	})
	ReleaseInterval = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "release-interval", Default: "2", Legacy: true, Topic: topicRare,
		Help: "Seconds that a free slot may stay unassigned.",
		More: "Promotion is normally immediate.",
	})
	ClaimTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "claim-ttl", Default: "120", Scope: PerCluster,
		Help: "Seconds for a released visitor to enter.",
		More: "A late one keeps its ticket.",
	})
	QueueAbsent = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "queue-absent", Default: "90", Scope: PerCluster, Topic: topicRare,
		Help: "Seconds until a silent waiting visitor is skipped. It keeps its ticket.",
	})
	QueueTTL = add(Room, Seconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "queue-ttl", Default: "1800", Scope: PerCluster,
		Help: "Seconds until a silent waiting visitor is dropped.",
	})
	QueueMax = add(Room, Count(0, queue.MaxCount), Row{
		Name: "queue-max", Default: "0", Scope: PerCluster,
		Help: "Maximum queue length, then 503. 0: no limit.",
	})
	FirstHitTTL = add(Room, OffOrSeconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "first-hit-ttl", Default: "20", Scope: PerCluster, Topic: topicRare,
		Help: "Seconds that a newcomer keeps its slot without returning its cookie, while " +
			"others wait. 0: off.",
	})
	NewPerMinute = add(Room, Count(0, queue.MaxPerMinute), Row{
		Name: "new-per-minute", Default: "0", Scope: PerCluster,
		Help: "Maximum admissions in any 60 seconds. 0: no limit.",
	})
	Pace = add(Room, OneOf("smooth", "burst"), Row{
		Name: "pace", Default: "smooth", Value: "smooth|burst", Scope: PerCluster,
		Help: "smooth: spread --new-per-minute evenly. burst: admit as early as possible.",
	})
	SessionMax = add(Room, OffOrSeconds(time.Second, queue.MaxDuration), Row{
		Name: "session-max", Default: "0", Scope: PerCluster,
		Help: "Longest visit, in seconds. 0: no limit.",
	})
	Mode = add(Room, OneOf("normal", "hold", "pause", "drain", "reject", "passthrough", "suspended", "shadow"), Row{
		Name: "mode", Default: "normal", Value: "MODE", Scope: PerCluster,
		Help: "Mode of the room until an operator sets one.",
	})
	CompleteGrace = add(Room, OffOrSeconds(queue.MinDuration, queue.MaxDuration), Row{
		Name: "complete-grace", Default: "15", Scope: PerCluster, Topic: topicRare,
		Help: "Seconds that a slot lasts after the origin's complete command.",
	})
	HoldMax = add(Room, OffOrSeconds(time.Second, queue.MaxDuration), Row{
		Name: "hold-max", Default: "900", Scope: PerCluster, Topic: topicRare,
		Help: "Limit of the origin's hold command, in seconds. 0: off.",
	})
)

// A node that has no majority behind it.
var (
	NoQuorum = add(Majority, OneOf("hold", "admit"), Row{
		Name: "no-quorum", Default: "hold", Value: "hold|admit", Topic: Cluster,
		Help: "Without a majority, hold: admit nobody new. admit: admit in queue order, beyond " +
			"--max-active.",
	})
	NoQuorumPerMinute = add(Majority, Count(1, maxRate), Row{
		Name: "no-quorum-per-minute", Default: "60", Topic: Cluster,
		Help: "Admissions per minute and node with --no-quorum admit.",
	})
)

// The limits that a node keeps by itself, before it looks into the room.
var (
	MaxHeader = add(Edge, Count(1<<10, 1<<20), Row{
		Name: "max-header", Default: "16384", Unit: "bytes", Topic: topicRare,
		Help: "Largest request head in bytes, then 431.",
	})
	HeaderTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "header-timeout", Default: "10", Topic: topicRare,
		Help: "Seconds to receive a request head, then 408.",
	})
	StallTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "stall-timeout", Default: "30", Topic: topicRare,
		Help: "Seconds until a stalled upload or download is closed.",
	})
	MaxBody = add(Edge, Count(0, 1<<40), Row{
		Name: "max-body", Default: "0", Unit: "bytes",
		Help: "Largest request body in bytes, then 413. 0: no limit.",
	})
	MinRate = add(Edge, Count(0, 1_000_000_000), Row{
		Name: "min-rate", Default: "250", Unit: "bytes a second", Topic: topicRare,
		Help: "Slowest client in bytes a second, averaged over --stall-timeout. 0: no limit.",
	})
	IdleTimeout = add(Edge, Seconds(shortest, longest), Row{
		Name: "idle-timeout", Default: "60", Topic: topicBalancer,
		Help: "Seconds until an idle connection is closed.",
		More: "Set it above the load balancer's timeout.",
	})
	// DrainDelay leaves some of the time that a node has to stop for the requests under way.
	DrainDelay = add(Edge, Seconds(0, 20*time.Second), Row{
		Name: "drain-delay", Default: "0", Topic: topicBalancer,
		Help: "Seconds that a stopping node still serves while /wr_ready answers 503.",
	})
	PollMin = add(Edge, Seconds(queue.MinDuration, time.Hour), Row{
		Name: "poll-min", Default: "2", Topic: topicRare,
		Help: "Seconds between polls at the front of the queue.",
		More: "Varies by 30 %.",
	})
	PollMax = add(Edge, Seconds(queue.MinDuration, time.Hour), Row{
		Name: "poll-max", Default: "30", Topic: topicRare,
		Help: "Seconds between polls at the back of the queue.",
	})
	SSEMax = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "sse-max", Default: "5000", Topic: topicRare,
		Help: "Event streams per node. 0: visitors poll.",
		More: "At most half of --max-conns; a quarter as many over TLS.",
	})
	SSEWithin = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "sse-within", Default: "500", Topic: topicRare,
		Help: "Last position that gets an event stream.",
		More: "Waits under 5 minutes get one too.",
	})
	SSEPace = add(Edge, Seconds(time.Second, time.Minute), Row{
		Name: "sse-pace", Default: "5", Topic: topicRare,
		Help: "Seconds between position updates on an event stream.",
	})
	VisitorRPS = add(Edge, Count(0, maxRate), Row{
		Name: "visitor-rps", Default: "0",
		Help: "Requests per second and visitor. 0: no limit.",
		More: "Bursts: twice that.",
	})
	PollRPS = add(Edge, Count(0, maxRate), Row{
		Name: "poll-rps", Default: "10", Topic: topicRare,
		Help: "Polls per second and visitor. 0: no limit.",
		More: "Bursts: four times that.",
	})
	NewPerIPPerMinute = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "new-per-ip-per-minute", Default: "0",
		Help: "New visitors per minute and address. 0: no limit.",
	})
	MaxConns = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "max-conns", Default: "0",
		Help: "Client connections per node. 0: three quarters of the spare file descriptors.",
		More: "Beyond it, idle ones are closed or new ones get 503.",
	})
	MaxConnsPerIP = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "max-conns-per-ip", Default: "0",
		Help: "Connections per address. 0: no limit.",
	})
	Pow = add(Edge, OneOf("off", "auto"), Row{
		Name: "pow", Default: "off",
		Help: "auto: joining the queue takes a proof of work. off: it is free.",
	})
	PowBits = add(Edge, Count(8, 26), Row{
		Name: "pow-bits", Default: "18", Unit: "bits", Topic: topicRare,
		Help: "Proof-of-work difficulty in bits.",
		More: "18 takes a phone about a second.",
	})
	PowWait = add(Edge, Seconds(5*time.Second, 10*time.Minute), Row{
		Name: "pow-wait", Default: "30", Topic: topicRare,
		Help: "Seconds to wait in place of the proof of work.",
	})
	TunnelKeepsSlot = add(Edge, OneOf("on", "off"), Row{
		Name: "tunnel-keeps-slot", Default: "on", Value: "on|off", Topic: topicRare,
		Help: "An open but idle WebSocket keeps its visitor's slot.",
	})
	VisitorConcurrency = add(Edge, Count(0, queue.MaxCount), Row{
		Name: "visitor-concurrency", Default: "0",
		Help: "Concurrent origin requests and tunnels per visitor and node. 0: no limit.",
	})
	Bind = add(Edge, OneOf("off", "ip", "ua", "ip+ua"), Row{
		Name: "bind", Default: "off",
		Help: "Bind cookies to the network (ip), the browser (ua), both (ip+ua) or nothing " +
			"(off).",
		More: "A network is a /24 or /48.",
	})
)

// The mirror.
var (
	RedisHost = add(Redis, redisHost(), Row{
		Name: "redis-host", Default: "127.0.0.1", Legacy: true,
		Help: "Redis host. Empty or off: no mirror.",
	})
	RedisPort = add(Redis, Count(1, 65535), Row{
		Name: "redis-port", Default: "6379", Legacy: true,
		Help: "Redis port.",
	})
	RedisUser = add(Redis, textOrFile(), Row{
		Name: "redis-user", Alias: "redis-username", Value: "NAME", Legacy: true,
		Help: "Redis user.",
		File: "File that holds --redis-user.",
	})
	RedisPass = add(Redis, secret(), Row{
		Name: "redis-pass", Alias: "redis-password", Value: "SECRET", Legacy: true,
		Help: "Redis password.",
		File: "File that holds --redis-pass.",
	})
	RedisDB = add(Redis, Count(0, 1<<20), Row{
		Name: "redis-db", Default: "0",
		Help: "Database number.",
	})
	RedisTLS = add(Redis, OnOff(), Row{
		Name: "redis-tls",
		Help: "Connect over TLS.",
	})
	RedisCA = add(Redis, path(), Row{
		Name: "redis-ca", Value: "PATH", Unset: "system CAs",
		Help: "PEM CA bundle that verifies Redis.",
	})
	RedisServerName = add(Redis, serverName(), Row{
		Name: "redis-server-name", Value: "NAME", Unset: "--redis-host",
		Help: "Name expected in the Redis certificate.",
	})
	RedisCert = add(Redis, path(), Row{
		Name: "redis-cert", Value: "PATH",
		Help: "PEM client certificate for Redis.",
	})
	RedisKey = add(Redis, path(), Row{
		Name: "redis-key", Value: "PATH",
		Help: "PEM key of --redis-cert.",
	})
	RedisKeyPrefix = add(Redis, Text(), Row{
		Name: "redis-key-prefix", Default: "wr:",
		Help: "Prefix of all keys.",
	})
	RedisIDs = add(Redis, OneOf("full", "hashed"), Row{
		Name: "redis-ids", Default: "full",
		Help: "Write visitor IDs in full, or hashed.",
		More: "Without --bind, an ID is enough to pass as that visitor.",
	})
	RedisHistory = add(Redis, Count(0, 86_400), Row{
		Name: "redis-history", Default: "0",
		Help: "Seconds of room statistics to keep.",
		More: "An hour takes 0.3 MB.",
	})
	Import = add(Redis, OneOf("auto", "off"), Row{
		Name: "import", Default: "auto",
		Help: "auto: a new cluster imports the visitors of an OpenResty room from Redis.",
	})
	RedisPoolSize = add(Redis, Count(1, 1<<20), Row{
		Name: "redis-pool-size", Default: "200", Legacy: true, Topic: topicRare,
		Help: "Maximum Redis connections. The mirror uses four at most.",
	})
	RedisPoolIdleTimeout = add(Redis, Milliseconds(0, longest), Row{
		Name: "redis-pool-idle-timeout", Default: "10000", Legacy: true, Topic: topicRare,
		Help: "Milliseconds until an idle Redis connection is closed.",
	})
)

// The other nodes, and what this one keeps on its disk.
var (
	NodeID = add(Cluster, optional(NodeName()), Row{
		Name: "node-id", Value: "NAME", Unset: "the host name",
		Help: "Name of this node.",
	})
	ClusterListen = add(Cluster, ListenAddress(), Row{
		Name: "cluster-listen", Default: "127.0.0.1:7000",
		Help: "Address of the cluster port. Keep it private.",
	})
	ClusterAdvertise = add(Cluster, optional(DialAddress()), Row{
		Name: "cluster-advertise", Value: "HOST:PORT", Unset: "its own in --peers, or --cluster-listen",
		Help: "Address that other nodes dial.",
	})
	Peers = add(Cluster, founders(), Row{
		Name: "peers", Value: "n1=HOST:PORT,...", Unset: "one node",
		Help: "Founding nodes, the same on every node. Other nodes join through them.",
		More: "Later starts use only the addresses.",
	})
	Join = add(Cluster, optional(DialAddress()), Row{
		Name: "join", Value: "HOST:PORT",
		Help: "Cluster port of any member to join through, instead of --peers.",
		More: "Leave it set.",
	})
	Role = add(Cluster, OneOf("voter", "edge"), Row{
		Name: "role", Default: "voter",
		Help: "Role of a joining node. voter: votes once caught up. edge: never votes.",
	})
	LeaveOnStop = add(Cluster, OneOf("auto", "never", "always"), Row{
		Name: "leave-on-stop", Default: "auto", Value: "auto|never|always", Topic: topicRare,
		Help: "Leave the cluster on shutdown. auto: edge nodes do. always: joined voters too, " +
			"if a majority remains.",
		More: "Nodes in --peers never leave.",
	})
	ForgetDead = add(Cluster, Seconds(time.Minute, 30*24*time.Hour), Row{
		Name: "forget-dead", Default: "24h", Topic: topicRare,
		Help: "Time until an unreachable non-voter is removed.",
		More: "The leader's value counts.",
	})
	DataDir = add(Cluster, directory(), Row{
		Name: "data-dir", Default: "./owr-data",
		Help: "Directory of the Raft log and snapshots.",
	})
	ConfigFile = add(Cluster, file(maxFile), Row{
		Name: "config-file", Value: "PATH", Topic: Room,
		Help: "YAML or JSON document of rooms and rules.",
		More: "Checked every 2 s; a higher serial applies to all nodes.",
	})
	ClusterSecret = add(Cluster, secret(), Row{
		Name: "cluster-secret", Value: "SECRET",
		Help: "Secret that the nodes share.",
		More: "Required beyond loopback, unless they use TLS.",
		File: "File that holds --cluster-secret.",
	})
	ClusterTLSCert = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-cert", Value: "PATH", Unset: "no TLS",
		Help: "PEM certificate for mutual TLS between nodes. See owr cert.",
		More: "It names `owr://node/NODE_ID`; reloaded when it changes.",
	})
	ClusterTLSKey = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-key", Value: "PATH",
		Help: "PEM key of --cluster-tls-cert.",
	})
	ClusterTLSCA = add(Cluster, file(maxFile), Row{
		Name: "cluster-tls-ca", Value: "PATH",
		Help: "PEM CA bundle that verifies the nodes.",
	})
	ClusterTLSMode = add(Cluster, OneOf("require", "prefer"), Row{
		Name: "cluster-tls-mode", Default: "require", Value: "require|prefer",
		Topic: topicRare,
		Help:  "prefer: also accept nodes without TLS, while a cluster changes over.",
	})
	InsecureCluster = add(Cluster, OnOff(), Row{
		Name: "insecure-cluster", Topic: topicRare,
		Help: "Allow peers beyond loopback without a secret or TLS.",
	})
	FeatureLevel = add(Cluster, unchecked(), Row{
		Name: "feature-level", Value: "N", Range: "1 to that of the version", Unset: "automatic",
		Help: "Hold the feature level, so that an upgrade can be rolled back.",
	})
)

// The admin listener.
var (
	AdminListen = add(Admin, ListenAddress(), Row{
		Name: "admin-listen", Default: "127.0.0.1:9090",
		Help: "Address of health checks, metrics and the API. Keep it private.",
	})
	AdminToken = add(Admin, bearer(), Row{
		Name: "admin-token", Value: "SECRET",
		Help: "Bearer token of the admin API. Without one, changes need loopback.",
		File: "File that holds --admin-token.",
	})
	AdminReadToken = add(Admin, bearer(), Row{
		Name: "admin-read-token", Value: "SECRET",
		Help: "Read-only bearer token. With one, reading /v1 needs a token.",
		File: "File that holds --admin-read-token.",
	})
	AdminProtectReads = add(Admin, OnOff(), Row{
		Name: "admin-protect-reads",
		Help: "Require authentication for reading /v1 and /metrics.",
		More: "Without tokens or client certificates, loopback counts.",
	})
	AdminRequireIfMatch = add(Admin, OnOff(), Row{
		Name: "admin-require-if-match", Topic: topicRare,
		Help: "Require If-Match on changes of rooms and configuration.",
	})
	Pprof = add(Admin, OnOff(), Row{
		Name: "pprof", Topic: topicRare,
		Help: "Serve profiles to operators at /debug/pprof/.",
	})
	AdminTLSCert = add(Admin, path(), Row{
		Name: "admin-tls-cert", Value: "PATH", Unset: "plain HTTP",
		Help: "PEM certificate of the admin listener. Reloaded when it changes.",
	})
	AdminTLSKey = add(Admin, path(), Row{
		Name: "admin-tls-key", Value: "PATH",
		Help: "PEM key of --admin-tls-cert.",
	})
	AdminClientCA = add(Admin, path(), Row{
		Name: "admin-client-ca", Value: "PATH",
		Help: "PEM CA bundle that verifies operators' optional client certificates.",
	})
)

// The node that a command asks.
var (
	AskAdmin = add(Client, unchecked(), Row{
		Name: "admin", Range: "`HOST:PORT`, or with `https://`", Variable: "WR_ADMIN_LISTEN", Default: "127.0.0.1:9090", Scope: PerCommand,
		Help: "Admin listener to ask: HOST:PORT or https://HOST:PORT.",
	})
	Note = add(Client, note(), Row{
		Name: "note", Value: "TEXT", Scope: PerCommand,
		Help: "Reason for the change, for the audit log.",
	})
	AskCA = add(Client, path(), Row{
		Name: "admin-ca", Value: "PATH", Unset: "system CAs", Scope: PerCommand,
		Help: "PEM CA bundle that verifies the listener. Implies https.",
	})
	AskServerName = add(Client, serverName(), Row{
		Name: "admin-server-name", Value: "NAME", Unset: "its host", Scope: PerCommand,
		Help: "Name expected in the listener's certificate.",
	})
	AskCert = add(Client, path(), Row{
		Name: "admin-client-cert", Value: "PATH", Scope: PerCommand,
		Help: "PEM client certificate.",
	})
	AskKey = add(Client, path(), Row{
		Name: "admin-client-key", Value: "PATH", Scope: PerCommand,
		Help: "PEM key of --admin-client-cert.",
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
		Help: "text or json.",
	})
	AccessLog = add(Log, path(), Row{
		Name: "access-log", Default: "off", Value: "off|stdout|PATH", Range: "`off`, `stdout`, or a path",
		Help: "Destination of the JSON access log.",
		More: "SIGUSR1 reopens the file.",
	})
	AccessLogSample = add(Log, share(), Row{
		Name: "access-log-sample", Default: "1", Value: "SHARE",
		Help: "Share of requests to log.",
		More: "Errors, limited and slow requests, and lost places are always logged.",
	})
	AccessLogSlow = add(Log, Seconds(0, longest), Row{
		Name: "access-log-slow", Default: "1", Topic: topicRare,
		Help: "Seconds after which a request is always logged.",
	})
	AccessLogIP = add(Log, OneOf("full", "prefix", "off"), Row{
		Name: "access-log-ip", Default: "full", Value: "full|prefix|off",
		Help: "Client address to log: full, prefix (/24 or /48) or off.",
	})
	AccessLogQuery = add(Log, OnOff(), Row{
		Name: "access-log-query",
		Help: "Log query strings, which may hold personal data.",
	})
)
