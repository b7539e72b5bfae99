package server

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/dev/processtest"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/backupcheck"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/operators/doctor/examine"
	"github.com/payhub/payhub/hub/internal/operators/rollout"
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
)

// startEngine opens the node's log, joins the cluster and starts its partitions. It returns the operations store that they fill, if any.
func startEngine(ctx context.Context, p process, clock *processtest.Clock) (store *ops.Store, err error) {
	n := p.node
	sinks, err := Exporters.Read(ctx, n.Loaded)
	if err != nil {
		return nil, err
	}
	n.starting("the engine opens its log, and waits for the others if its cluster is new (start the nodes of engine.initialContactPoints)")
	if len(n.Hub.Tenants) > 0 {
		addSpareThread()
	}
	if ownsProcess {
		adviseHugePages()
	}
	keys := &p.cluster.auditKey
	c := engineConfig(n, p.listeners.address(listenGRPC), clock)
	// The engine calls this once it has locked the data folder.
	c.Exporters = func() (_ []enginenode.Exporter, err error) {
		if store, err = openStore(ctx, n); err != nil {
			return nil, err
		}
		return exporters.Node{
			Settings: n.Loaded, Log: n.log, Keys: keys, Store: store, Backups: c.Backups.Store, Payments: currentPayments{n.generations},
			OnLoss: n.telemetry.Losses.Add, Background: n.background,
		}.Open(ctx, sinks)
	}
	if c.Watch, err = watchPartitions(n); err != nil {
		return nil, err
	}
	if n.Clustered() {
		if c.Network, err = clusterNetwork(n, p.listeners); err != nil {
			return nil, err
		}
		c.Heartbeat = n.Engine.Heartbeat
		c.Network.Calls = map[string]func(context.Context, string, []byte) ([]byte, error){auditkey.CallName: keys.Respond}
	}
	if c.Backups, err = backupConfig(n.Backup); err != nil {
		return nil, err
	}
	c.Backups.Jobs = n.telemetry.Jobs
	var monitor *logarchive.Monitor
	if c.Backups.Store != nil { // Damage in the store triggers a backup.
		monitor = backupcheck.NewMonitor(c.Backups.Store, n.Backup, n.log)
		c.Backups.Archive = monitor
	}
	engine, err := enginenode.Open(ctx, c)
	if err != nil {
		return nil, failure.AtStart(err)
	}
	p.cluster.engine.Store(engine)
	agree := keys.Join(engine)
	answerMembers(p, engine)
	n.onStop("engine", func(context.Context) error { return engine.Close() })
	if n.Clustered() {
		if err := awaitRaise(ctx, n, engine); err != nil {
			return nil, err
		}
		n.background(agree)
		shareTokens(n, engine)
	}
	startStoreJobs(p, engine, store, monitor)
	reportEngine(n, engine)
	return store, nil
}

func engineConfig(n *node, grpcAddress string, clock *processtest.Clock) enginenode.Config {
	return enginenode.Config{
		Data: filepath.Clean(n.Engine.Data), ID: int32(n.Engine.NodeID), Zone: n.Engine.Zone, Program: program(n),
		Cluster: enginenode.Cluster{
			ID: n.Engine.ClusterID, Size: n.Engine.ClusterSize, Partitions: n.Engine.Partitions, Factor: n.Engine.ReplicationFactor,
		},
		GRPCAddress:   topologyAddress(&n.Config, grpcAddress),
		FlushInterval: n.Engine.Flush.Interval, SnapshotInterval: n.Engine.Snapshot.Interval,
		MinFree: uint64(n.Engine.Disk.MinFreeMiB) << 20, IdempotencyRetention: n.Engine.Idempotency.Retention,
		Now: engineClock(clock), Fatal: n.fail, Logger: n.log, RaftLogger: telemetry.RaftLogger(n.log),
	}
}

// answerMembers serves the calls that the other members of the cluster make to this node.
func answerMembers(p process, engine *enginenode.Node) {
	calls := engine.Router().Calls()
	calls.Handle(actuator.CallName, actuator.Answer(actuatorHandler(p)))
	calls.Handle(rollout.FingerprintsCall, respondWithFingerprints(p))
	calls.Handle(exporters.SpansCall, Exporters.RespondWithSpans(p.Loaded))
}

// awaitRaise holds the start back while the cluster's data format is too old for this version. The management port and gossip are up,
// so an operator can see the reason, and remove a lost member.
func awaitRaise(ctx context.Context, n *node, engine *enginenode.Node) error {
	poll := time.NewTicker(50 * time.Millisecond)
	defer poll.Stop()
	var logged time.Time
	for reason := engine.AwaitsRaise(); reason != nil; reason = engine.AwaitsRaise() {
		n.starting(reason.Error())
		if time.Since(logged) > notReadyLogInterval {
			logged = time.Now()
			n.log.Warn("payhub waits for the upgrade of its cluster", "reason", reason)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case err := <-n.fatal:
			return fatalFailure(err)
		case <-poll.C:
		}
	}
	n.starting("not all parts have started")
	return nil
}

// watchPartitions gives each partition that the node opens its commit delay and its metrics.
func watchPartitions(n *node) (enginenode.Watch, error) {
	partitions, err := n.telemetry.WatchPartitions(otherFlows())
	if err != nil {
		return enginenode.Watch{}, failure.New("start", "metrics: "+err.Error(), "")
	}
	n.background(partitions.LogEnds)
	opened := func(h *enginenode.Hosted) {
		h.Partition.SetCommitDelay(n.Engine.CommitDelay)
		partitions.Opened(h)
	}
	return enginenode.Watch{Opened: opened, Closed: partitions.Closed}, nil
}

// reportEngine adds the engine to the node's health and metrics.
func reportEngine(n *node, engine *enginenode.Node) {
	n.onReady("engine", engine.Ready)
	n.onceStarted("replicas", engine.CaughtUp)
	n.onWarnings(func() []string { return examine.EngineWarnings(engine) })
	n.telemetry.WatchEngine(engine)
}

func program(n *node) enginenode.Program {
	return enginenode.Program{Version: n.options.Version, Zeebe: gatewayVersion}
}

// clusterNetwork configures the connections between nodes.
func clusterNetwork(n *node, l *listeners) (c *enginenode.Network, err error) {
	c = &enginenode.Network{
		ContactPoints: l.gossipPlan.contactPoints, Secret: n.Engine.Secret,
		Listener: l.bound[listenNode], Advertise: n.Node.Advertise,
		GossipSockets: l.gossip, GossipAdvertise: l.gossipPlan.advertise,
	}
	if c.GossipKeys, err = gossipKeys(n.Gossip); err != nil {
		return nil, failure.New("start", err.Error(), "")
	}
	if n.options.Reload != nil {
		c.ReadGossipKeys = func() ([][]byte, error) {
			loaded, err := n.options.Reload()
			if err != nil {
				return nil, err
			}
			return gossipKeys(loaded.Gossip)
		}
	}
	if n.Node.Security.On() {
		c.TLS, err = openCertificates(n, "node", n.Node.Security)
	}
	return c, err
}

func backupConfig(b config.Backup) (c enginenode.BackupConfig, err error) {
	if b.Store == "" {
		return c, nil
	}
	c = enginenode.BackupConfig{Interval: b.Interval, Retention: b.Retention, ThinAfter: b.ThinAfter, Incremental: b.Incremental}
	if c.Store, err = backup.Open(b.Store, os.Getenv); err != nil {
		return c, failure.New("start", "backup.store: "+err.Error(), "")
	}
	if c.Store, err = backup.WithRecipients(c.Store, b.Recipients); err != nil {
		return c, failure.New("start", "backup.recipients: "+err.Error(), "")
	}
	return c, nil
}
