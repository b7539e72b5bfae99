package config

import (
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// Config is everything that can be set. Each field's koanf tag is its key in payhub.yaml.
type Config struct {
	Engine     Engine           `koanf:"engine"`
	GRPC       Listener         `koanf:"grpc"`
	HTTP       Listener         `koanf:"http"`
	Management Listener         `koanf:"management"`
	Node       Peer             `koanf:"node"`
	Gossip     Gossip           `koanf:"gossip"`
	Scheme     Scheme           `koanf:"scheme"`
	Callbacks  CallbackListener `koanf:"callbacks"`
	Gateway    Gateway          `koanf:"gateway"`
	Hub        Hub              `koanf:"hub"`
	Connectors Connectors       `koanf:"connectors"`
	Operations Operations       `koanf:"operations"`
	Backup     Backup           `koanf:"backup"`
	Tracing    Tracing          `koanf:"tracing"`
	Log        Log              `koanf:"log"`
	Shutdown   Shutdown         `koanf:"shutdown"`
	Roles      []string         `koanf:"roles"`
	Exporters  []map[string]any `koanf:"exporters"`
	Audit      Audit            `koanf:"audit"`
	Mask       Mask             `koanf:"mask"`
}

// Engine is the part of the configuration about the log, the state and the cluster.
type Engine struct {
	Data                 string   `koanf:"data"`
	NodeID               int      `koanf:"nodeId"`
	ClusterSize          int      `koanf:"clusterSize"`
	Partitions           int      `koanf:"partitions"`
	ReplicationFactor    int      `koanf:"replicationFactor"`
	InitialContactPoints []string `koanf:"initialContactPoints"`
	ClusterID            string   `koanf:"clusterId"`
	Zone                 string   `koanf:"zone"`
	Secret               string   `koanf:"secret"`
	Flush                Every    `koanf:"flush"`
	Snapshot             Every    `koanf:"snapshot"`
	Idempotency          Kept     `koanf:"idempotency"`
	Disk                 Disk     `koanf:"disk"`

	Heartbeat   time.Duration `koanf:"heartbeat"`
	CommitDelay time.Duration `koanf:"commitDelay"`
}

// Disk says how much room the engine leaves on its disk.
type Disk struct {
	MinFreeMiB int `koanf:"minFreeMiB"`
}

// Kept is something kept for a time.
type Kept struct {
	Retention time.Duration `koanf:"retention"`
}

// Every is something done at an interval.
type Every struct {
	Interval time.Duration `koanf:"interval"`
}

// Listener is an address to serve at, host:port; empty means off, port 0 means any free port.
type Listener struct {
	Listen string `koanf:"listen"`
}

// Shutdown is how a node stops after SIGTERM.
type Shutdown struct {
	Delay time.Duration `koanf:"delay"`
}

// Peer is the listener for other nodes, with the address they are told, empty means the bound one,
// and the certificate they are shown.
type Peer struct {
	Listen    string               `koanf:"listen"`
	Advertise string               `koanf:"advertise"`
	Security  netconf.Certificates `koanf:"security"`
	// EncryptedNetwork states that the network between the nodes is encrypted by other means.
	EncryptedNetwork bool `koanf:"encryptedNetwork"`
}

// Scheme is the listener of payment schemes.
type Scheme struct {
	Listen   string         `koanf:"listen"`
	Security SchemeSecurity `koanf:"security"`
}

// SchemeSecurity says who may speak as a payment scheme: Cert and Key are shown to it, CA signs its certificates, and Names are the
// common names of those that may call. Without files only this machine can be let in.
type SchemeSecurity struct {
	Cert  string   `koanf:"cert"`
	Key   string   `koanf:"key"`
	CA    string   `koanf:"ca"`
	Names []string `koanf:"names"`
}

// CallbackListener is the listener of those who call back and show no certificate. They are shown the one of Security, which has no
// authorities.
type CallbackListener struct {
	Listen   string  `koanf:"listen"`
	Security KeyPair `koanf:"security"`
	// URL is the address at which the adapters of rails reach this listener or the HTTP listener.
	URL string `koanf:"url"`
}

// KeyPair are two files: a certificate and its private key. Both are empty, or none.
type KeyPair struct {
	Cert string `koanf:"cert"`
	Key  string `koanf:"key"`
}

// Gossip is the listener of gossip, with the address other nodes are told, empty means the bound
// one, and the keys it is encrypted with, base64, the first for sending.
type Gossip struct {
	Listen    string   `koanf:"listen"`
	Advertise string   `koanf:"advertise"`
	Keys      []string `koanf:"keys"`
	KeyFile   string   `koanf:"keyFile"`
}

// Backup says where backups go: a folder, or an s3:// address; empty means that there are none. One is
// made at each Interval and kept for Retention; 0 means never, and for ever.
type Backup struct {
	Store     string        `koanf:"store"`
	Interval  time.Duration `koanf:"interval"`
	Retention time.Duration `koanf:"retention"`
	// ThinAfter is the age from which one backup a day is kept.
	ThinAfter time.Duration `koanf:"thinAfter"`
	// Incremental lets the scheduled backups of a day share files.
	Incremental bool `koanf:"incremental"`
	// Recipients are age public keys.
	Recipients []string `koanf:"recipients"`
	// Archive is "log" or "none".
	Archive          string        `koanf:"archive"`
	ArchiveRetention time.Duration `koanf:"archiveRetention"`
	ReverifyAfter    time.Duration `koanf:"reverifyAfter"`
}

// ArchivesLog reports whether the log is copied into the store.
func (b Backup) ArchivesLog() bool { return b.Archive == "log" }

// Gateway is the part of the configuration about the gRPC gateway.
type Gateway struct {
	Security Security `koanf:"security"`
}

// Security says who may call: Mode is none, oidc or mtls. The files are those of mtls: the
// certificate that the gRPC, HTTP and management listeners show, its key, and what signs those of
// clients.
type Security struct {
	Mode string `koanf:"mode"`
	Cert string `koanf:"cert"`
	Key  string `koanf:"key"`
	CA   string `koanf:"ca"`
	// Engine are common names of client certificates: they have the roles worker and deployer.
	Engine []string `koanf:"engine"`
	// Hosts are the names under which http.listen and management.listen may be called.
	Hosts []string `koanf:"hosts"`
	// RateLimit is in requests a second for each caller of http.listen, and MaxConnections for each HTTP listener. 0 is no limit.
	RateLimit      int `koanf:"rateLimit"`
	MaxConnections int `koanf:"maxConnections"`

	// GRPCRateLimit is RateLimit for grpc.listen.
	GRPCRateLimit int `koanf:"grpcRateLimit"`

	OIDC  OIDC          `koanf:"oidc"`
	Roles []RoleBinding `koanf:"roles"`
	// APIKeys and CRL are files: hashed API keys, and certificate revocation lists.
	APIKeys string `koanf:"apiKeys"`
	CRL     string `koanf:"crl"`
}

// Hub is the part of the configuration about the payment API.
type Hub struct {
	Tenants []tenant.Tenant `koanf:"tenants"`
	Gateway string          `koanf:"gateway"`
	// Security is for calls of the gateway that Gateway names: CA alone verifies it, Cert and Key are shown to it.
	Security netconf.Certificates `koanf:"security"`
	Peers    []map[string]any     `koanf:"peers"`
	// Key is the file of the key that requests to peers are signed with: the same one on every node of a cluster.
	Key string `koanf:"key"`
	// JobWait is how long payments that were taken may wait for workers before new ones are refused; 0 is any time.
	JobWait time.Duration `koanf:"jobWait"`
	// MaxJobs is how many jobs of one money task a node runs at a time for one account system or rail.
	MaxJobs int `koanf:"maxJobs"`
	// StallTimeout is how long a running payment may make no progress before it gets an incident; 0 is any time.
	StallTimeout time.Duration `koanf:"stallTimeout"`
	// CallbackProxy is the HTTP proxy that callers are called back through; empty is none.
	CallbackProxy string `koanf:"callbackProxy"`
}

// Connectors is the part of the configuration about connectors that are not of one tenant.
type Connectors struct {
	// Clients are the common names of certificates that have the role connector.
	Clients []string `koanf:"clients"`
	// Secrets is the folder that {{secrets.NAME}} is read from; empty is the environment.
	Secrets string  `koanf:"secrets"`
	HTTP    REST    `koanf:"http"`
	Mail    Mail    `koanf:"mail"`
	Webhook Webhook `koanf:"webhook"`
	// PlaintextHosts are the counterparts that have no TLS.
	PlaintextHosts []string `koanf:"plaintextHosts"`
	// Disabled are the job types that this process leaves to other workers.
	Disabled []string `koanf:"disabled"`
	// Custom configures the connectors of a custom binary.
	Custom []map[string]any `koanf:"custom"`
}

// REST says which hosts models may call, and how.
type REST struct {
	// Hosts are the only ones; * is every host.
	Hosts []string `koanf:"hosts"`
	// Certificates are for hosts that want one, or whose own is of no public authority.
	Certificates []HostCertificates `koanf:"certificates"`
	Limits       netconf.Limits     `koanf:"limits"`
}

// HostCertificates are the files for TLS with one host (PEM): Cert and Key are shown to it, CA verifies its own. Empty is none, and the system's.
type HostCertificates struct {
	Host string `koanf:"host"`
	Cert string `koanf:"cert"`
	Key  string `koanf:"key"`
	CA   string `koanf:"ca"`
}

// Mail is the server that takes e-mails, host:port, with the sender and how it is known there.
type Mail struct {
	Server   string `koanf:"server"`
	From     string `koanf:"from"`
	User     string `koanf:"user"`
	Password string `koanf:"password"`
}

// Webhook is the key that webhooks are signed with.
type Webhook struct {
	Key string `koanf:"key"`
}

// Operations names the operations store: sqlite, a postgres:// address, or none. Retention is how long an instance is kept in it
// after its end; 0 is for ever. Source is what fills it: engine or kafka.
type Operations struct {
	Store     string        `koanf:"store"`
	Source    string        `koanf:"source"`
	Retention time.Duration `koanf:"retention"`
	// Standby is the address of a PostgreSQL standby of Store, or empty.
	Standby string `koanf:"standby"`
	// Operators are common names of client certificates.
	Operators []string `koanf:"operators"`
	// FourEyes are the kinds of actions that a second person has to agree to within ApprovalTime.
	FourEyes     []string      `koanf:"fourEyes"`
	ApprovalTime time.Duration `koanf:"approvalTime"`
	// PreviousStore is the store from before a restore, which a recovery reads. It follows from Store.
	PreviousStore string `koanf:"-"`
	Notify        Notify `koanf:"notify"`
}

// Notify says who learns of new and overdue work, by e-mail and by webhook.
type Notify struct {
	Operators    []string      `koanf:"operators"`
	Approvers    []string      `koanf:"approvers"`
	Webhook      string        `koanf:"webhook"`
	Link         string        `koanf:"link"`
	OverdueAfter time.Duration `koanf:"overdueAfter"`
}

// Audit is what all exporters' audit streams have in common.
type Audit struct {
	// Key is the file of the key that they are signed with: the same one on every node of a cluster.
	Key string `koanf:"key"`
	// Waived states that the site needs no audit stream.
	Waived bool `koanf:"waived"`
}

// Tracing says which collector gets traces, empty is none, and how many requests that are in no trace yet begin one, in percent.
type Tracing struct {
	Endpoint string `koanf:"endpoint"`
	Percent  int    `koanf:"percent"`
}

// Mask says what is hidden in logs and exported records, see internal/platform/mask. Mode is that of exporters which do not say
// it themselves: on or off.
type Mask struct {
	Mode     string   `koanf:"mode"`
	Fields   []string `koanf:"fields"`
	Patterns []string `koanf:"patterns"`
	Key      string   `koanf:"key"`
}

// Log says how log lines look: Level is debug, info, warn or error; Format is text or json.
type Log struct {
	Level  string `koanf:"level"`
	Format string `koanf:"format"`
}

// HasRole reports whether this process plays a role: engine, gateway, hub or connectors.
func (c *Config) HasRole(role string) bool {
	for _, r := range c.Roles {
		if r == role {
			return true
		}
	}
	return false
}

// GatewayAlone reports whether this process is a gateway of a cluster whose engines are other processes.
func (c *Config) GatewayAlone() bool { return c.HasRole("gateway") && !c.HasRole("engine") }

// Clustered reports whether this process is, or may become, one of several members of a cluster.
func (c *Config) Clustered() bool {
	return c.GatewayAlone() || c.HasRole("engine") && (c.Engine.ClusterSize > 1 || len(c.Engine.InitialContactPoints) > 0)
}
