package config

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/internal/platform/mask"
)

// maxPartitions is what the 13 bits of a key leave for partitions, which count from 1.
const maxPartitions = 8191

// minHeartbeat is the shortest time after which a leader is given up: below it, a pause of the
// garbage collector or the disk would cost the leadership.
const minHeartbeat = 20 * time.Millisecond

// maxCommitDelay is half of the wait at which a partition counts as overloaded.
const maxCommitDelay = 100 * time.Millisecond

// validate refuses what cannot run. Every error names the key, where its value came from, and
// the cure.
func (l *Loaded) validate() error {
	var wrong []error
	refuse := func(key, format string, args ...any) {
		wrong = append(wrong, fmt.Errorf("%s (from %s) "+format, append([]any{key, l.origin[key]}, args...)...))
	}
	e := &l.Engine
	atLeast := func(key string, have, least int) {
		if have < least {
			refuse(key, "is %d: must be at least %d", have, least)
		}
	}
	atLeast("engine.nodeId", e.NodeID, 0)
	atLeast("engine.clusterSize", e.ClusterSize, 1)
	atLeast("engine.partitions", e.Partitions, 1)
	atLeast("engine.replicationFactor", e.ReplicationFactor, 1)
	if e.Partitions > maxPartitions {
		refuse("engine.partitions", "is %d: must be at most %d", e.Partitions, maxPartitions)
	}
	if p := l.Tracing.Percent; p < 0 || p > 100 {
		refuse("tracing.percent", "is %d: must be 0 to 100", p)
	}
	if e.NodeID >= e.ClusterSize {
		refuse("engine.nodeId", "is %d: nodes of a cluster of %d are numbered 0 to %d", e.NodeID, e.ClusterSize, e.ClusterSize-1)
	}
	if e.ReplicationFactor > e.ClusterSize {
		refuse("engine.replicationFactor", "is %d: a cluster of %d nodes cannot have more replicas than nodes", e.ReplicationFactor, e.ClusterSize)
	}
	if e.Data == "" {
		refuse("engine.data", "is empty: name a folder")
	}
	if l.Hub.MaxJobs < 1 || l.Hub.MaxJobs > 10_000 {
		refuse("hub.maxJobs", "is %d: must be from 1 to 10000", l.Hub.MaxJobs)
	}
	if l.Shutdown.Delay < 0 {
		refuse("shutdown.delay", "is %s: must not be negative", l.Shutdown.Delay)
	}
	if l.Hub.JobWait < 0 {
		refuse("hub.jobWait", "is %s: must not be negative", l.Hub.JobWait)
	}
	if u, err := url.Parse(l.Hub.CallbackProxy); l.Hub.CallbackProxy != "" && (err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https") {
		refuse("hub.callbackProxy", "is not an address such as http://proxy.example:3128") // not quoted: it may hold a password
	}
	if e.ClusterID == "" || strings.ContainsAny(e.ClusterID, " \t\r\n/") {
		refuse("engine.clusterId", "is %q: must be a name without blanks or slashes", e.ClusterID)
	}
	atLeast("engine.disk.minFreeMiB", e.Disk.MinFreeMiB, 1)
	atLeast("gateway.security.rateLimit", l.Gateway.Security.RateLimit, 0)
	atLeast("gateway.security.grpcRateLimit", l.Gateway.Security.GRPCRateLimit, 0)
	atLeast("gateway.security.maxConnections", l.Gateway.Security.MaxConnections, 0)
	l.validateEngineTimes(refuse)
	l.validateBackup(refuse)
	l.validateChoices(refuse)
	l.validateListeners(refuse)
	l.validateSecurity(refuse)
	l.validateApprovals(refuse)
	l.validateSchemeNames(refuse)
	l.validatePlaintext(refuse)
	return errors.Join(append(wrong, l.tenantsVerdict())...)
}

// tenantsVerdict returns the error of Sources.Validate.
func (l *Loaded) tenantsVerdict() error {
	if l.validateTenants == nil {
		return nil
	}
	switch err := l.validateTenants(l); {
	case err == nil:
		return nil
	case l.applied:
		return fmt.Errorf("%s: %w", keyTenants, err)
	default:
		return fmt.Errorf("%s (from %s): %w", keyTenants, l.origin[keyTenants], err)
	}
}

func (l *Loaded) validateEngineTimes(refuse func(key, format string, args ...any)) {
	e := &l.Engine
	if e.Flush.Interval <= 0 {
		refuse("engine.flush.interval", "is %s: must be more than 0", e.Flush)
	}
	if e.Idempotency.Retention <= 0 {
		refuse("engine.idempotency.retention", "is %s: must be more than 0", e.Idempotency.Retention)
	}
	if e.Snapshot.Interval <= 0 {
		refuse("engine.snapshot.interval", "is %s: must be more than 0", e.Snapshot)
	}
	if e.Heartbeat < minHeartbeat {
		refuse("engine.heartbeat", "is %s: must be at least %s", e.Heartbeat, minHeartbeat)
	}
	if e.CommitDelay < 0 || e.CommitDelay > maxCommitDelay {
		refuse("engine.commitDelay", "is %s: must be from 0 to %s", e.CommitDelay, maxCommitDelay)
	}
}

// minOperationsRetention is the shortest time that the operations store keeps what has ended: people look at it.
const minOperationsRetention = time.Hour

// minBackupInterval is the shortest time between two periodic backups: each is a whole copy.
const minBackupInterval = time.Second

func (l *Loaded) validateBackup(refuse func(key, format string, args ...any)) {
	b := &l.Backup
	switch {
	case b.Interval != 0 && b.Interval < minBackupInterval:
		refuse("backup.interval", "is %s: must be 0s, or at least %s", b.Interval, minBackupInterval)
	case b.Interval > 0 && b.Store == "":
		refuse("backup.interval", "is %s, but backup.store is empty: set the destination of backups", b.Interval)
	}
	if !b.ArchivesLog() && b.Archive != "none" {
		refuse("backup.archive", "is %q: must be log or none", b.Archive)
	}
	if b.ArchivesLog() && b.Store == "" {
		refuse("backup.archive", "is log, but backup.store is empty: set the destination of backups")
	}
	if b.ArchiveRetention < 0 {
		refuse("backup.archiveRetention", "is %s: must not be negative", b.ArchiveRetention)
	}
	if b.ReverifyAfter < 0 {
		refuse("backup.reverifyAfter", "is %s: must not be negative", b.ReverifyAfter)
	}
	if b.ThinAfter < 0 {
		refuse("backup.thinAfter", "is %s: must not be negative", b.ThinAfter)
	}
	if b.Retention < 0 {
		refuse("backup.retention", "is %s: must not be negative", b.Retention)
	}
}

func (l *Loaded) validateChoices(refuse func(key, format string, args ...any)) {
	l.validateNotify(refuse)
	oneOf := func(key, have string, choices ...string) {
		if !slices.Contains(choices, have) {
			refuse(key, "is %q: must be %s", have, strings.Join(choices, ", "))
		}
	}
	oneOf("gateway.security.mode", l.Gateway.Security.Mode, "none", "oidc", "mtls")
	oneOf("mask.mode", l.Mask.Mode, "on", "off")
	for _, pattern := range l.Mask.Patterns {
		oneOf("mask.patterns", pattern, mask.Patterns...)
	}
	oneOf("log.level", l.Log.Level, "debug", "info", "warn", "error")
	oneOf("log.format", l.Log.Format, "text", "json")
	if len(l.Roles) == 0 {
		refuse("roles", "is empty: a process without a role does nothing")
	}
	for _, role := range l.Roles {
		oneOf("roles", role, "engine", "gateway", "hub", "connectors")
	}
	store := l.Operations.Store
	if store != "sqlite" && store != "none" && !strings.HasPrefix(store, "postgres://") {
		refuse("operations.store", "is %q: must be sqlite, none or begin with postgres://", maskURL(store))
	}
	switch standby := l.Operations.Standby; {
	case standby == "":
	case !strings.HasPrefix(standby, "postgres://"):
		refuse("operations.standby", "must begin with postgres://")
	case !strings.HasPrefix(store, "postgres://"):
		refuse("operations.standby", "needs an operations.store that begins with postgres://")
	}
	if store == "sqlite" && l.Engine.ClusterSize > 1 {
		refuse("operations.store", "is sqlite, which serves one node: a cluster needs postgres://… or none")
	}
	if source := l.Operations.Source; source != "engine" && source != "kafka" {
		refuse("operations.source", "is %q: must be engine or kafka", source)
	}
	if kept := l.Operations.Retention; kept != 0 && kept < minOperationsRetention {
		refuse("operations.retention", "is %s: must be 0s, or at least %s", kept, minOperationsRetention)
	}
	for i, exporter := range l.Exporters {
		if kind, _ := exporter["kind"].(string); kind == "" {
			refuse("exporters", "entry %d has no kind: write {kind: file, …}", i+1)
		}
	}
	l.validateRoleTenants(refuse)
	l.validateCallbackURL(refuse)
	l.validateConnectors(refuse)
}

// validateListeners checks the addresses, and that without security everything listens on
// loopback: an open port would let everybody move money.
func (l *Loaded) validateListeners(refuse func(key, format string, args ...any)) {
	listeners := []struct{ key, address string }{
		{"grpc.listen", l.GRPC.Listen},
		{"http.listen", l.HTTP.Listen},
		{"management.listen", l.Management.Listen},
		{"node.listen", l.Node.Listen},
		{"gossip.listen", l.Gossip.Listen},
		{"scheme.listen", l.Scheme.Listen},
		{"callbacks.listen", l.Callbacks.Listen},
	}
	several := l.Engine.ClusterSize > 1 || len(l.Engine.InitialContactPoints) > 0
	for _, listener := range listeners {
		if listener.address == "" {
			continue
		}
		host, port, err := net.SplitHostPort(listener.address)
		if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || n > 65535 {
			refuse(listener.key, "is %q: must be host:port, such as 127.0.0.1:8080", listener.address)
			continue
		}
		if isLoopback(host) {
			continue
		}
		switch { // the first two have a security of their own
		case listener.key == "scheme.listen":
			if l.Scheme.Security.CA == "" {
				refuse(listener.key, "is %q, which others can reach, and any caller there is trusted as the scheme: name scheme.security.cert, key and ca", listener.address)
			}
		case listener.key == "callbacks.listen":
			if l.Callbacks.Security.Cert == "" {
				refuse(listener.key, "is %q, which others can reach, without TLS: name callbacks.security.cert and key", listener.address)
			}
		case l.Gateway.Security.Mode == "oidc" && l.Gateway.Security.Cert == "":
			refuse(listener.key, "is %q, which others can reach, and tokens would be sent without TLS: name gateway.security.cert and key", listener.address)
		case l.Gateway.Security.Mode == "none":
			refuse(listener.key, "is %q, which others can reach, while gateway.security.mode is none: listen on 127.0.0.1, or set gateway.security.mode to oidc or mtls", listener.address)
		}
		hasSecureNetwork := l.Engine.Secret != "" && l.Node.EncryptedNetwork
		if listener.key == "node.listen" && several && !l.Node.Security.On() && !hasSecureNetwork {
			refuse(listener.key, "is %q, which others can reach, without TLS: name node.security.cert, key and ca. "+
				"If the network between the nodes is encrypted, set engine.secret and node.encryptedNetwork: true", listener.address)
		}
		if listener.key == "gossip.listen" && several && len(l.Gossip.Keys) == 0 && l.Gossip.KeyFile == "" {
			refuse(listener.key, "is %q, which others can reach, and gossip is not encrypted: set gossip.keys", listener.address)
		}
	}
}

// validateSecurity checks that certificates are named as a whole, and keys that can be read.
func (l *Loaded) validateSecurity(refuse func(key, format string, args ...any)) {
	if n := l.Node.Security; n.On() && (n.Cert == "" || n.Key == "" || n.CA == "") {
		refuse("node.security.cert", "is %q, node.security.key %q, node.security.ca %q: name all three files or none", n.Cert, n.Key, n.CA)
	}
	if g := l.Gateway.Security; g.Mode == "mtls" && (g.Cert == "" || g.Key == "" || g.CA == "") {
		refuse("gateway.security.mode", "is mtls, which needs gateway.security.cert, key and ca")
	}
	switch g := l.Gateway.Security; {
	case g.Mode == "none" && (len(g.Roles) > 0 || g.APIKeys != "" || g.CRL != ""):
		refuse("gateway.security.mode", "is none, so roles, apiKeys and crl would have no effect: set it to oidc or mtls")
	case g.Mode == "oidc" && ((g.Cert == "") != (g.Key == "") || g.CA != "" && g.Cert == ""):
		refuse("gateway.security.cert", "is %q, gateway.security.key %q, gateway.security.ca %q: name cert and key together, and ca only with them", g.Cert, g.Key, g.CA)
	}
	switch s := l.Scheme.Security; {
	case (s.Cert == "") != (s.Key == "") || (s.Cert == "") != (s.CA == ""):
		refuse("scheme.security.cert", "is %q, scheme.security.key %q, scheme.security.ca %q: name all three files or none", s.Cert, s.Key, s.CA)
	case len(s.Names) > 0 && s.CA == "":
		refuse("scheme.security.names", "is %q, and no certificate is required: name scheme.security.cert, key and ca", s.Names)
	}
	if c := l.Callbacks.Security; (c.Cert == "") != (c.Key == "") {
		refuse("callbacks.security.cert", "is %q and callbacks.security.key is %q: a certificate and its key belong together", c.Cert, c.Key)
	}
	switch h := l.Hub.Security; {
	case (h.Cert == "") != (h.Key == ""):
		refuse("hub.security.cert", "is %q and hub.security.key is %q: a certificate and its key belong together", h.Cert, h.Key)
	case h.On() && l.Hub.Gateway == "":
		refuse("hub.security.ca", "is for the gateway that hub.gateway names, which is empty: name it, or remove hub.security; the gateway in this process is called with gateway.security")
	}
	for i, key := range l.Gossip.Keys {
		raw, err := base64.StdEncoding.DecodeString(key)
		if n := len(raw); err != nil || n != 16 && n != 24 && n != 32 {
			refuse("gossip.keys", "has an entry %d that is not base64 of 16, 24 or 32 bytes (openssl rand -base64 32 makes one)", i+1)
		}
	}
}

// isLoopback tells whether only this machine reaches a listener on the host. A name other than
// localhost is taken as reachable: it may resolve to anything later.
func isLoopback(host string) bool {
	if host == "localhost" {
		return true
	}
	address, err := netip.ParseAddr(host)
	return err == nil && address.Unmap().IsLoopback()
}
