package exporters

import (
	"context"
	"crypto/ed25519"
	"log/slog"
	"time"

	"github.com/payhub/payhub/engine/backup"
	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/auditkey"
	"github.com/payhub/payhub/hub/internal/durability/logarchive"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/platform/failure"
)

// Node has what the exporters of an engine use.
type Node struct {
	Settings *config.Loaded
	Log      *slog.Logger
	Keys     *auditkey.Keeper
	// Store and Backups may be nil.
	Store   *ops.Store
	Backups backup.Store
	// Payments shows the payments of the event topics.
	Payments feed.Payments
	// OnLoss is told when the destination of an exporter has lost records.
	OnLoss func(exporter, what string)
	// Background runs a function until the node stops.
	Background func(func(context.Context))
}

// Open returns all exporters of the engine. It opens the audit key, so the data folder must be locked.
func (n Node) Open(ctx context.Context, list []Configured) ([]enginenode.Exporter, error) {
	all, err := n.storeExporters(ctx)
	if err != nil {
		return nil, err
	}
	if err := n.Keys.Open(&n.Settings.Config, len(list) > 0 || n.Settings.Backup.ArchivesLog(), n.Log); err != nil {
		return nil, failure.New("start", "audit.key: "+err.Error(), "")
	}
	if _, err := auditMasker(n.Settings.Mask, nil); err != nil {
		return nil, failure.AtStart(err)
	}
	for _, one := range list {
		if one.HasSink() {
			all = append(all, n.sinkExporter(one))
		} else {
			all = append(all, n.eventTopicsExporter(one))
		}
	}
	return append(all, n.archiveExporters()...), nil
}

// lossReporter is a sink that notices when its destination has lost records.
type lossReporter interface {
	OnLoss(report func(what string))
}

func (n Node) sinkExporter(one Configured) enginenode.Exporter {
	build := func(key ed25519.PrivateKey) (*audit.Exporter, error) {
		sink := one.sink()
		if reporter, ok := sink.(lossReporter); ok {
			reporter.OnLoss(func(what string) { n.OnLoss(one.ID, what) })
		}
		return one.auditExporter(n.Settings.Mask, sink, key)
	}
	return enginenode.Exporter{
		ID: one.ID, Accept: func(r *record.Record) bool { return one.accept(r) || one.payments && entry.IsRecord(r) }, Required: one.required,
		New: func() export.Exporter { return &keyedExporter{keys: n.Keys, build: build} },
	}
}

// busyRecordsOnPostgres makes a partition busy from about 15 payments a second. PostgreSQL keeps a copy of a row for each write, so it
// gains more from waiting than SQLite does.
const busyRecordsOnPostgres = 200

// storeExporters returns the exporter that fills the store, or none without a store.
func (n Node) storeExporters(ctx context.Context) (_ []enginenode.Exporter, err error) {
	if n.Store == nil {
		return nil, nil
	}
	e := enginenode.Exporter{
		ID: opsstore.ID, Accept: opsstore.UsesFromLog, New: func() export.Exporter { return opsstore.New(n.Store) },
		BusyFlushInterval: opsstore.BusyFlushInterval, IsWitness: true,
	}
	if n.Settings.Operations.Store != "sqlite" {
		e.BusyRecords = busyRecordsOnPostgres
	}
	if n.Settings.Operations.Source == "kafka" {
		e.BusyFlushInterval = 0    // Kafka already adds that delay
		e.Accept = opsstore.Accept // the topics need not have journal entries
		e.New, err = n.fillFromKafka(ctx)
	}
	return []enginenode.Exporter{e}, err
}

// archiveExporters returns the exporter that archives the log, or none if that is off.
func (n Node) archiveExporters() []enginenode.Exporter {
	if !n.Settings.Backup.ArchivesLog() {
		return nil
	}
	writer := func() export.Exporter {
		return logarchive.NewWriter(n.Backups, int32(n.Settings.Engine.NodeID), n.Keys.Await, time.Now)
	}
	return []enginenode.Exporter{{
		ID: logarchive.ID, New: writer, BusyFlushInterval: logarchive.FlushInterval, BusyRecords: 1, IsWitness: true,
	}}
}
