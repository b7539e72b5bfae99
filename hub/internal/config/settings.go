package config

import (
	"slices"
	"strings"
	"unicode"

	"github.com/payhub/payhub/internal/platform/mask"
)

// kind is what a setting's value looks like.
type kind uint8

const (
	text     kind = iota // a string
	number               // a whole number
	boolean              // true or false
	duration             // a Go duration, such as 1s or 5m
	texts                // a list of strings
	objects              // a list of objects
	named                // a list of objects, or of texts that stand for an object with that id
)

// Setting is one key of the configuration.
type Setting struct {
	// Key is its name in payhub.yaml, dots between levels.
	Key string
	// Usage says in one line what it is, with its unit.
	Usage string

	kind     kind
	standard any
}

// settings lists every key there is. Keys are a contract: see docs/reference/configuration.md.
var settings = []Setting{
	{"engine.data", "folder of the log, the state and the operations store", text, "./payhub-data"},
	{"engine.nodeId", "unique id of this node, from 0", number, 0},
	{"engine.clusterSize", "number of nodes", number, 1},
	{"engine.partitions", "number of partitions at the first start; payhub cluster scale adds more", number, 1},
	{"engine.replicationFactor", "number of replicas of each partition", number, 1},
	{"engine.initialContactPoints", "gossip addresses of nodes to join, host:port", texts, []string{}},
	{"engine.clusterId", "name of the cluster; nodes of other clusters are rejected", text, "payhub"},
	{"engine.zone", "region or zone of this node; replicas are spread over zones", text, ""},
	{"engine.heartbeat", "heartbeat timeout, after which followers start an election", duration, "300ms"},
	{"engine.commitDelay", "longest pause in which concurrent commands gather for one commit; it trades latency for CPU", duration, "0s"},
	{"engine.secret", "shared secret that authenticates nodes without certificates; it encrypts nothing", text, ""},
	{"engine.disk.minFreeMiB", "free disk space in MiB below which new work is rejected", number, 256},
	{"engine.flush.interval", "time between two flushes of the state to disk", duration, "1s"},
	{"engine.snapshot.interval", "time between two snapshots", duration, "5m"},
	{"engine.idempotency.retention", "time an idempotency key is kept after its instance has ended", duration, "2160h"},
	{"grpc.listen", "address of the Zeebe-compatible gRPC gateway", text, "127.0.0.1:26500"},
	{"http.listen", "address of the payment API and the operations API", text, "127.0.0.1:8080"},
	{"management.listen", "address of health and metrics", text, "127.0.0.1:9600"},
	{"node.listen", "address for other nodes: Raft and forwarded commands", text, "127.0.0.1:26501"},
	{"node.advertise", "node address to advertise, if different from the bound one", text, ""},
	{"node.encryptedNetwork", "the network between the nodes is encrypted, as by WireGuard, so engine.secret is enough", boolean, false},
	{"node.security.cert", "certificate file (PEM) for traffic between nodes; with key and ca it enables mTLS", text, ""},
	{"node.security.key", "private key file of that certificate", text, ""},
	{"node.security.ca", "file of the CAs that sign node certificates", text, ""},
	{"gossip.listen", "address of gossip, TCP and UDP", text, "127.0.0.1:26502"},
	{"gossip.advertise", "gossip address to advertise, if different from the bound one", text, ""},
	{"gossip.keys", "gossip encryption keys, base64 of 16, 24 or 32 bytes each; the first encrypts", texts, []string{}},
	{"gossip.keyFile", "file with one gossip key on each line; used if gossip.keys is empty", text, ""},
	{"scheme.listen", "address for callbacks of payment schemes; empty is off", text, ""},
	{"scheme.security.cert", "certificate file (PEM) of the scheme listener; with key and ca it enables mTLS", text, ""},
	{"scheme.security.key", "private key file of that certificate", text, ""},
	{"scheme.security.ca", "file of the CAs that sign the switch's certificate", text, ""},
	{"scheme.security.names", "common names of the switch's certificates; * if scheme.security.ca signs no others", texts, []string{}},
	{"callbacks.listen", "address for callbacks from providers and peer hubs, without client certificates; empty is off", text, ""},
	{
		"callbacks.url",
		"public address of callbacks.listen or http.listen, for the callbacks of rails; empty only polls, except in payhub dev", text, "",
	},
	{"callbacks.security.cert", "certificate file (PEM) of the callback listener", text, ""},
	{"callbacks.security.key", "private key file of that certificate", text, ""},
	{"gateway.security.mode", "the login: mtls, oidc, or none if every program that reaches loopback is trusted; a hub needs it", text, ""},
	{"gateway.security.cert", "certificate file (PEM) of the gRPC, HTTP and management listeners, for the modes mtls and oidc", text, ""},
	{"gateway.security.key", "private key file of that certificate", text, ""},
	{"gateway.security.ca", "file of the CAs that sign client certificates", text, ""},
	{"gateway.security.engine", "common names of certificates that have the roles worker and deployer", texts, []string{}},
	{
		"gateway.security.roles",
		"role assignments, a list of {role, groups, certificates, memberOf, tenants, jobTypes, messages, processes}; all else is denied", objects,
		[]any{},
	},
	{"gateway.security.apiKeys", "file of hashed API keys, which payhub apikey writes; reloaded when it changes", text, ""},
	{"gateway.security.crl", "file of certificate revocation lists (PEM or DER) for client certificates; reloaded when it changes", text, ""},
	{"gateway.security.oidc.issuer", "URL of the OpenID Connect provider, exactly as in its tokens", text, ""},
	{"gateway.security.oidc.audience", "audience that every access token must have", text, ""},
	{"gateway.security.oidc.ca", "file of the CAs that sign the provider's certificate; empty uses the system's", text, ""},
	{"gateway.security.oidc.usernameClaim", "claim that names a user in the audit stream and for approvals; sub is the fallback", text, "preferred_username"},
	{"gateway.security.oidc.groupsClaim", "claim with the groups that roles are assigned to, such as realm_access.roles", text, "groups"},
	{"gateway.security.oidc.clientId", "OAuth client of the console's login; empty disables the login", text, ""},
	{"gateway.security.oidc.clientSecret", "secret of that client", text, ""},
	{"gateway.security.oidc.scopes", "scopes that a login requests", texts, []string{"openid", "profile"}},
	{"gateway.security.oidc.sessionKey", "key that seals console sessions, at least 32 characters and the same on every node", text, ""},
	{"gateway.security.oidc.idleTimeout", "time without user input after which a console session ends", duration, "15m"},
	{"gateway.security.oidc.maxAge", "time after which a console session ends in any case", duration, "12h"},
	{"gateway.security.oidc.deviceClientId", "public OAuth client of payhub login; empty is none", text, ""},
	{"gateway.security.hosts", "host names under which http.listen and management.listen may be called, beside IP addresses and local names; if empty, only browsers without TLS are checked", texts, []string{}},
	{"gateway.security.rateLimit", "requests a second for each caller of http.listen, above which it gets 429; 0 is no limit", number, 0},
	{"gateway.security.grpcRateLimit", "gRPC calls a second for each authenticated caller except a hub, above which it gets RESOURCE_EXHAUSTED; 0 is no limit", number, 0},
	{"gateway.security.maxConnections", "open connections of each HTTP listener, above which new ones wait; 0 is no limit", number, 0},
	{"hub.tenants", "the tenants: their names, or objects with id, scheme, flows, accountSystem …", named, []any{}},
	{"hub.gateway", "address of the gateway the hub uses; empty is the one in this process", text, ""},
	{"hub.security.cert", "client certificate file (PEM) for hub.gateway", text, ""},
	{"hub.security.key", "private key file of that certificate", text, ""},
	{"hub.security.ca", "file of the CAs that sign the certificate of hub.gateway; any of the three settings enables TLS", text, ""},
	{"hub.key", "file of the Ed25519 key that this hub signs with; empty is hub.key in engine.data, made at the first start", text, ""},
	{"hub.jobWait", "backpressure: new payments get 429 while jobs wait longer than this for a worker; 0s is off", duration, "1s"},
	{"hub.maxJobs", "jobs of one money task that a node runs at a time for one account system or rail; raise it for slow ones", number, 32},
	{"hub.stallTimeout", "time without progress after which a running payment gets an incident; 0s raises none", duration, "1h"},
	{"hub.callbackProxy", "proxy for client callbacks, http(s)://[user:password@]host:port; empty is none", text, ""},
	{"hub.peers", "hubs that unmatched messages are forwarded to: a list of {name, url, publicKey, ca}", objects, []any{}},
	{"connectors.clients", "common names of certificates that have the role connector", texts, []string{}},
	{"connectors.secrets", "folder with one file per {{secrets.NAME}}; empty uses the variables PAYHUB_SECRET_NAME", text, ""},
	{"connectors.plaintextHosts", "host names of the counterparts without TLS; any other http:// URL must be on loopback", texts, []string{}},
	{"connectors.http.hosts", "host names that models may call, with *.example.com for subdomains and * for all", texts, []string{}},
	{"connectors.http.certificates", "client certificates and private CAs per host: a list of {host, cert, key, ca}", objects, []any{}},
	{"connectors.http.limits.perSecond", "rate limit per tenant and host, in requests per second; 0 is off", number, 0},
	{"connectors.http.limits.concurrent", "bulkhead: concurrent requests per tenant and host; 0 is off", number, 0},
	{"connectors.http.limits.failures", "circuit breaker: consecutive failures that pause a tenant's requests to a host for 10 s; 0 is off", number, 0},
	{"connectors.disabled", "job types that the built-in workers leave to your own; a trailing * matches any rest", texts, []string{}},
	{"connectors.custom", "settings of the connectors that a custom binary registers: a list of {kind: …}", objects, []any{}},
	{"connectors.mail.server", "mail server of the notify connector, host:port; empty sends no e-mail", text, ""},
	{"connectors.mail.from", "sender address of e-mails", text, ""},
	{"connectors.mail.user", "user name at the mail server", text, ""},
	{"connectors.mail.password", "password at the mail server", text, ""},
	{"connectors.webhook.key", "key that webhooks are signed with, at least 32 characters; empty sends none", text, ""},
	{"operations.store", "operations store: sqlite, postgres://… or none", text, "sqlite"},
	{"operations.standby", "postgres://… of a standby of the operations store, for lists, reports and exports", text, ""},
	{"operations.source", "source of the operations store: engine, or kafka for the Kafka exporter's topics", text, "engine"},
	{"operations.retention", "how long finished instances stay in the operations store; 0s is forever", duration, "0s"},
	{"operations.operators", "common names that have the roles operator, approver, deployer and administrator", texts, []string{}},
	{"operations.fourEyes", "actions that need a second user's approval; empty is all, and [none] suits a single operator", texts, []string{}},
	{"operations.approvalTime", "how long an action waits for approval before it expires", duration, "24h"},
	{"operations.notify.operators", "e-mail addresses that learn of new and overdue work, except approvals", texts, []string{}},
	{"operations.notify.approvers", "e-mail addresses that learn of new and overdue approvals", texts, []string{}},
	{"operations.notify.webhook", "URL that gets a signed notice of all new and overdue work", text, ""},
	{"operations.notify.link", "URL of the console, which each notice links to", text, ""},
	{"operations.notify.overdueAfter", "the age at which open work is announced again, as overdue; 0s is never", duration, "4h"},
	{"backup.store", "where backups go: a folder that all nodes share, or s3://bucket/prefix?endpoint=…&region=…; empty is off", text, ""},
	{"backup.interval", "interval of scheduled backups, or 0s for none; backup.store needs it", duration, "0s"},
	{"backup.incremental", "lets the scheduled backups of a day (UTC) share files, so that each uploads only new ones", boolean, false},
	{"backup.thinAfter", "the age from which only the last periodic backup of each day (UTC) is kept; 0s keeps all", duration, "0s"},
	{"backup.retention", "how long periodic backups are kept, except the newest complete one; 0s is forever", duration, "0s"},
	{"backup.recipients", "age public keys (age1…) that backups are encrypted for, or [] for none; backup.store needs it", texts, []string{}},
	{"backup.archive", "log archives the log, so that a restore loses at most two seconds; or none. backup.store needs it", text, "none"},
	{"backup.archiveRetention", "how long the archive keeps the log from before the newest backup; 0s is forever", duration, "0s"},
	{"backup.reverifyAfter", "how long until an object that a restore needs is downloaded and checked again; 0s is never", duration, "24h"},
	{"roles", "what this process does: engine, gateway, hub, connectors", texts, []string{"engine", "gateway", "hub", "connectors"}},
	{"exporters", "where records are sent: a list of {kind: …}", objects, []any{}},
	{"audit.key", "file of the Ed25519 key that exported records are signed with; empty is audit.key in engine.data, made at the first start", text, ""},
	{"audit.waived", "the site needs no audit stream, so a hub starts without an exporter that writes one", boolean, false},
	{"tracing.endpoint", "address of an OpenTelemetry collector that gets traces (OTLP/HTTP), such as http://localhost:4318; empty is none", text, ""},
	{"tracing.percent", "percentage of requests without a traceparent that start a trace", number, 10},
	{"shutdown.delay", "how long a node still serves after SIGTERM while it is not ready, for load balancers", duration, "0s"},
	{"mask.key", "file of the Ed25519 key from which exported pseudonyms are derived; empty is the audit key", text, ""},
	{"mask.mode", "whether exporters mask personal data by default: on or off; logs are always masked", text, "on"},
	{"mask.fields", "further fields to mask, as NAME or *SUFFIX; clear:NAME exports a variable in clear", texts, []string{}},
	{"mask.patterns", "patterns to mask in exported strings: pan, iban, msisdn, email, token", texts, mask.Patterns},
	{"log.level", "minimum log level: debug, info, warn or error", text, "info"},
	{"log.format", "log format: text or json", text, "text"},
}

// Settings lists every key of the configuration in the order in which they are shown.
func Settings() []Setting { return append([]Setting(nil), settings...) }

// secret tells whether nobody should read the value of a setting.
func (s Setting) secret() bool { return slices.Contains(secretSettings, s.Key) }

var secretSettings = []string{
	"engine.secret", "gossip.keys", "connectors.mail.password", "connectors.webhook.key", "operations.notify.webhook",
	"gateway.security.oidc.clientSecret", "gateway.security.oidc.sessionKey",
}

// find gives the setting of a key.
func find(key string) (Setting, bool) {
	for _, s := range settings {
		if s.Key == key {
			return s, true
		}
	}
	return Setting{}, false
}

// Env is the name of the environment variable of this setting: engine.nodeId is
// PAYHUB_ENGINE_NODE_ID.
func (s Setting) Env() string {
	var name strings.Builder
	name.WriteString(envPrefix)
	for _, r := range s.Key {
		switch {
		case r == '.':
			name.WriteByte('_')
		case unicode.IsUpper(r):
			name.WriteByte('_')
			name.WriteRune(r)
		default:
			name.WriteRune(unicode.ToUpper(r))
		}
	}
	return name.String()
}

// Flag is the name of the flag of this setting without its dashes: the key itself, except that
// listeners are --grpc-listen and alike.
func (s Setting) Flag() string {
	switch s.Key[strings.LastIndexByte(s.Key, '.')+1:] {
	case "listen", "advertise":
		return strings.ReplaceAll(s.Key, ".", "-")
	}
	return s.Key
}

// zeebeAlias maps the variables of a Zeebe broker's cluster settings, as in its configuration
// template, to ours, so that an existing deployment starts.
var zeebeAlias = map[string]string{
	"ZEEBE_BROKER_DATA_DIRECTORY":               "engine.data",
	"ZEEBE_BROKER_CLUSTER_NODEID":               "engine.nodeId",
	"ZEEBE_BROKER_CLUSTER_CLUSTERSIZE":          "engine.clusterSize",
	"ZEEBE_BROKER_CLUSTER_PARTITIONSCOUNT":      "engine.partitions",
	"ZEEBE_BROKER_CLUSTER_REPLICATIONFACTOR":    "engine.replicationFactor",
	"ZEEBE_BROKER_CLUSTER_INITIALCONTACTPOINTS": "engine.initialContactPoints",
	"ZEEBE_BROKER_CLUSTER_CLUSTERNAME":          "engine.clusterId",
}
