package server

import (
	"context"
	"path/filepath"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
)

// openOperations opens the operations store, nil if there is none, and says what fills it. The
// store is closed after what is registered by then has ended. A process without an engine reads
// the one of a PostgreSQL server, which the engine's nodes fill.
func (n *node) openOperations(ctx context.Context) (*ops.Store, []enginenode.Exporter, error) {
	address := n.Operations.Store
	cure := "see docs/guides/operate/operations-store.md"
	switch {
	case address == "none", address == "sqlite" && !n.HasRole("engine"):
		return nil, nil, nil
	case address == "sqlite":
		address = filepath.Join(n.Engine.Data, "operations.db")
		cure = "restore operations.db, or move it away: payments continue without it, and lists lack earlier ones"
	}
	store, err := ops.Open(ctx, address, ops.Retention(n.Operations.Retention), ops.Log(n.log))
	if err != nil {
		return nil, nil, failed("start", err.Error(), cure)
	}
	n.onStop("operations store", func(context.Context) error { return store.Close() })
	filling := enginenode.Exporter{
		ID: opsstore.ID, Accept: ChangesStore, New: func() export.Exporter { return opsstore.New(store) },
		BusyFlushInterval: opsstore.BusyFlushInterval,
	}
	if n.Operations.Source == "kafka" && n.HasRole("engine") {
		filling.BusyFlushInterval = 0    // the way through Kafka takes that time
		filling.Accept = opsstore.Accept // the topics need not have journal entries
		filling.New, err = n.fillFromKafka(ctx, store)
	}
	return store, []enginenode.Exporter{filling}, err
}

// ChangesStore selects the records that fill the operations store. It can do without journal entries, and then reads payments from
// their variables.
func ChangesStore(r *record.Record) bool { return opsstore.Accept(r) || payment.IsEntry(r) }
