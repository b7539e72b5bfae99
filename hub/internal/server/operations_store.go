package server

import (
	"context"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/failure"
)

// openStore opens the operations store, or returns nil if the node has none. A node without an engine can read only a PostgreSQL store,
// which the engine's nodes fill.
func openStore(ctx context.Context, n *node) (*ops.Store, error) {
	address, hint := n.Operations.Store, "see docs/guides/operate/cluster.md"
	switch {
	case address == "none", address == "sqlite" && !n.HasRole("engine"):
		return nil, nil
	case address == "sqlite":
		address = n.StoreAddress()
		hint = "restore operations.db, or move it away: payments continue without it, and lists lack earlier ones"
	}
	store, err := ops.Open(ctx, address,
		ops.Retention(n.Operations.Retention), ops.Standby(n.Operations.Standby), ops.Log(n.log), ops.Jobs(n.telemetry.Jobs))
	if err != nil {
		return nil, failure.New("start", err.Error(), hint)
	}
	n.onStop("operations store", func(context.Context) error { return store.Close() })
	return store, nil
}

// busyRecordsOnPostgres makes a partition busy from about 15 payments a second. PostgreSQL keeps a copy of a row for each write, so it
// gains more from waiting than SQLite does.
const busyRecordsOnPostgres = 200

// storeExporters returns the exporter that fills the store, or none if store is nil.
func storeExporters(ctx context.Context, n *node, store *ops.Store) (_ []enginenode.Exporter, err error) {
	if store == nil {
		return nil, nil
	}
	e := enginenode.Exporter{
		ID: opsstore.ID, Accept: opsstore.UsesFromLog, New: func() export.Exporter { return opsstore.New(store) },
		BusyFlushInterval: opsstore.BusyFlushInterval, IsWitness: true,
	}
	if n.Operations.Store != "sqlite" {
		e.BusyRecords = busyRecordsOnPostgres
	}
	if n.Operations.Source == "kafka" {
		e.BusyFlushInterval = 0    // Kafka already adds that delay
		e.Accept = opsstore.Accept // the topics need not have journal entries
		e.New, err = fillFromKafka(ctx, n, store)
	}
	return []enginenode.Exporter{e}, err
}
