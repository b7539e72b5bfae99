package server

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/gateway/actuator"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
)

// startEngine opens the node's log, joins the cluster and starts its partitions. It returns the operations store that they fill, if any.
func startEngine(ctx context.Context, p process, clock *devClock) (store *ops.Store, err error) {
	n := p.node
	sinks, err := readExporters(ctx, n.Loaded)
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
	keys := &auditKeys{cluster: p.cluster}
	c := enginenode.Config{
		Data: filepath.Clean(n.Engine.Data), ID: int32(n.Engine.NodeID), Zone: n.Engine.Zone, Program: program(n),
		Cluster: enginenode.Cluster{
			ID: n.Engine.ClusterID, Size: n.Engine.ClusterSize, Partitions: n.Engine.Partitions, Factor: n.Engine.ReplicationFactor,
		},
		GRPCAddress:   topologyAddress(&n.Config, p.listeners.address(listenGRPC)),
		FlushInterval: n.Engine.Flush.Interval, SnapshotInterval: n.Engine.Snapshot.Interval,
		MinFree: uint64(n.Engine.Disk.MinFreeMiB) << 20, IdempotencyRetention: n.Engine.Idempotency.Retention,
		Now: engineClock(clock), Fatal: n.fail, Logger: n.log, RaftLogger: telemetry.RaftLogger(n.log),
	}
	// The engine calls this once it has locked the data folder.
	c.Exporters = func() (exporters []enginenode.Exporter, err error) {
		if store, err = openStore(ctx, n); err != nil {
			return nil, err
		}
		if exporters, err = storeExporters(ctx, n, store); err != nil {
			return nil, err
		}
		audit, err := configuredExporters(n, keys, store, sinks)
		return slices.Concat(exporters, audit, archiveExporters(n, keys, c.Backups.Store)), err
	}
	if c.Watch, err = watchPartitions(n); err != nil {
		return nil, err
	}
	if n.Clustered() {
		if c.Network, err = clusterNetwork(n, p.listeners); err != nil {
			return nil, err
		}
		c.Heartbeat = n.Engine.Heartbeat
		c.Network.Calls = map[string]func(context.Context, string, []byte) ([]byte, error){auditkey.CallName: keys.respond}
	}
	if c.Backups, err = backupConfig(n.Backup); err != nil {
		return nil, err
	}
	c.Backups.Jobs = n.telemetry.Jobs
	monitorBackups(p, &c.Backups)
	engine, err := enginenode.Open(ctx, c)
	if err != nil {
		return nil, failure.AtStart(err)
	}
	p.cluster.engine.Store(engine)
	answerMembers(p, engine)
	n.onStop("engine", func(context.Context) error { return engine.Close() })
	if n.Clustered() {
		if err := awaitRaise(ctx, n, engine); err != nil {
			return nil, err
		}
		n.background(keys.agree)
		shareTokens(n, engine)
	}
	watchStore(n, engine, store)
	startArchiveJobs(n, engine, c.Backups.Store)
	startRestoreCheck(p, engine, keys)
	reportEngine(n, engine)
	return store, nil
}

// answerMembers serves the calls that the other members of the cluster make to this node.
func answerMembers(p process, engine *enginenode.Node) {
	calls := engine.Router().Calls()
	calls.Handle(actuator.CallName, actuator.Answer(actuatorHandler(p)))
	calls.Handle(fingerprintsCall, respondWithFingerprints(p))
	calls.Handle(streamSpansCall, respondWithStreamSpans(p.node))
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
	n.onWarnings(func() []string { return engineWarnings(engine) })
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

// archiveExporters returns the exporter that archives the log, or none if that is off.
func archiveExporters(n *node, keys *auditKeys, store backup.Store) []enginenode.Exporter {
	if !n.Backup.ArchivesLog() {
		return nil
	}
	writer := func() export.Exporter {
		return logarchive.NewWriter(store, int32(n.Engine.NodeID), keys.await, time.Now)
	}
	return []enginenode.Exporter{{
		ID: logarchive.ID, New: writer, BusyFlushInterval: logarchive.FlushInterval, BusyRecords: 1, IsWitness: true,
	}}
}

// engineWarnings lists problems of the disk and of the exporters.
func engineWarnings(engine *enginenode.Node) (list []string) {
	space := engine.Space()
	if text := space.Warning(); text != "" {
		list = append(list, text)
	}
	for _, id := range space.GivenUp {
		list = append(list, fmt.Sprintf("exporter %s was dropped to keep payments running: the log retained for it had nearly filled a disk. It receives nothing "+
			"until it is enabled again (repair its target, then run payhub exporter enable %s; "+
			"docs/guides/integrate/audit.md describes the gap)", id, id))
	}
	for i, h := range engine.Hosted() {
		if err := h.Replica.Full(); err != nil && i == 0 { // it is one disk
			list = append(list, "new work is rejected: "+err.Error())
		}
		for _, e := range h.Exporters() {
			if e.Failure != "" {
				list = append(list, fmt.Sprintf("exporter %s is failing on partition %d: %s (it retries automatically)", e.ID, h.ID, e.Failure))
			}
		}
	}
	return list
}
