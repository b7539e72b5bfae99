package server

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/server/auditkey"
)

// clustered tells whether the node is, or may become, one of several.
func (n *node) clustered() bool {
	return n.gatewayAlone() || n.HasRole("engine") && n.severalNodes()
}

// severalNodes tells whether the engine is, or may become, more than one node.
func (n *node) severalNodes() bool {
	return n.Engine.ClusterSize > 1 || len(n.Engine.InitialContactPoints) > 0
}

// startEngine starts this node's part of the engine: its log, its place in the cluster and its
// partitions.
func (n *node) startEngine(ctx context.Context, exporters func() ([]enginenode.Exporter, error)) (*enginenode.Node, error) {
	if len(n.Hub.Tenants) > 0 {
		addSpareThread()
	}
	c := enginenode.Config{
		Data: filepath.Clean(n.Engine.Data), ID: int32(n.Engine.NodeID), Zone: n.Engine.Zone, Program: enginenode.Program{Version: n.version, Zeebe: gatewayVersion},
		Cluster: enginenode.Cluster{
			ID: n.Engine.ClusterID, Size: n.Engine.ClusterSize, Partitions: n.Engine.Partitions, Factor: n.Engine.ReplicationFactor,
		},
		GRPCAddress: n.grpcAddress(), FlushInterval: n.Engine.Flush.Interval, SnapshotInterval: n.Engine.Snapshot.Interval,
		MinFree: uint64(n.Engine.Disk.MinFreeMiB) << 20, IdempotencyRetention: n.Engine.Idempotency.Retention,
		Exporters: exporters, Now: n.engineClock(), Fatal: n.fail, Logger: n.log, RaftLogger: raftLogger(n.log),
	}
	var err error
	if c.Watch.Opened, c.Watch.Closed, err = n.watchPartitions(); err != nil {
		return nil, failed("start", err.Error(), "")
	}
	if n.clustered() {
		if c.Network, err = n.network(); err != nil {
			return nil, err
		}
		c.Heartbeat = n.Engine.Heartbeat
		c.Network.Calls = map[string]func(context.Context, string, []byte) ([]byte, error){auditkey.CallName: n.serveAuditKey}
	}
	if c.Backups, err = n.backupConfig(); err != nil {
		return nil, err
	}
	engine, err := enginenode.Open(ctx, c)
	var known *failure
	switch {
	case errors.As(err, &known), errors.As(err, &UsageError{}):
		return nil, err
	case err != nil:
		return nil, failed("start", err.Error(), "")
	}
	n.backups.engine.Store(engine)
	engine.Router().Calls().Handle(actuator.CallName, actuator.Answer(n.operations()))
	n.onStop("engine", func(context.Context) error { return engine.Close() })
	if n.clustered() {
		n.agreeOnAuditKey(ctx, engine)
	}
	n.onReady("engine", engine.Ready)
	n.metrics.MustRegister(logMetrics(engine, n.Engine.Data), spaceMetrics(engine), backupMetric(engine))
	return engine, nil
}

// grpcAddress is where clients reach this node's gateway, "" if it has none.
func (n *node) grpcAddress() string {
	if l := n.listeners[listenGRPC]; l != nil {
		return l.Addr().String()
	}
	return ""
}

// network is how this node and the others reach each other.
func (n *node) network() (*enginenode.Network, error) {
	c := &enginenode.Network{
		ContactPoints: n.Engine.InitialContactPoints, Secret: n.Engine.Secret,
		Listener: n.listeners[listenNode], Advertise: n.Node.Advertise,
		GossipSockets: n.gossip, GossipAdvertise: n.Gossip.Advertise,
	}
	var err error
	if c.GossipKeys, err = gossipKeys(n.Gossip.Keys); err != nil {
		return nil, failed("start", err.Error(), "write base64")
	}
	if n.reread != nil {
		c.ReadGossipKeys = func() ([][]byte, error) {
			loaded, err := n.reread()
			if err != nil {
				return nil, err
			}
			return gossipKeys(loaded.Gossip.Keys)
		}
	}
	if !n.Node.Security.On() {
		return c, nil
	}
	source, err := certificate.Open(n.Node.Security.Cert, n.Node.Security.Key, n.Node.Security.CA, n.log)
	if err != nil {
		return nil, failed("start", "node.security: "+err.Error(), "")
	}
	n.metrics.MustRegister(certificateMetric(source, "node"))
	n.onStop("certificates of nodes", func(context.Context) error { source.Close(); return nil })
	c.TLS = source
	return c, nil
}

// gossipKeys reads keys as the configuration has them.
func gossipKeys(texts []string) (keys [][]byte, err error) {
	for _, text := range texts {
		key, err := base64.StdEncoding.DecodeString(text)
		if err != nil {
			return nil, fmt.Errorf("gossip.keys: %w", err)
		}
		keys = append(keys, key)
	}
	return keys, nil
}
