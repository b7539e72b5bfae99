package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/backup"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/durability/backupcheck"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// startJob runs a periodic job until the node stops.
func (n *node) startJob(job periodic.Job, do periodic.Func) {
	n.background(func(ctx context.Context) { n.telemetry.Jobs.Run(ctx, job, do) })
}

func (n *node) overdueJobs() []doctor.Finding { return doctor.OverdueJobs(n.telemetry.Jobs.Statuses()) }

// startStoreJobs maintains the operations store and the backup store. Each of store and monitor is nil without its store.
func startStoreJobs(p process, engine *enginenode.Node, store *ops.Store, monitor *logarchive.Monitor) {
	if store != nil {
		p.startJob(periodic.StoreHeartbeat, exporters.StoreHeartbeat(engine, store))
	}
	if monitor == nil {
		return
	}
	startArchiveJobs(p.node, engine, monitor.Store)
	verifier := &backupcheck.Verifier{Monitor: monitor, Engine: engine, Keys: &p.cluster.auditKey, Data: p.Engine.Data}
	p.cluster.verifier.Store(verifier)
	p.telemetry.WatchRestore(monitor.Health)
	engine.Router().Calls().Handle(backupcheck.HealthCall, verifier.Respond)
	p.startJob(periodic.RestoreCheck, verifier.Run)
}

func startArchiveJobs(n *node, engine *enginenode.Node, store backup.Store) {
	if !n.Backup.ArchivesLog() {
		return
	}
	n.startJob(periodic.HeadExpiry, logarchive.HeadExpiry{Store: store, Node: int32(n.Engine.NodeID)}.Run)
	archive := &logarchive.Maintainer{Store: store, Retention: n.Backup.ArchiveRetention, Now: time.Now}
	if n.Backup.Interval > 0 {
		n.startJob(periodic.ArchivePacking, engine.Backups().AtCoordinator(archive.Pack))
		n.startJob(periodic.ArchiveExpiry, engine.Backups().AtCoordinator(archive.Expire))
	}
}
