package exporters

import (
	"context"
	"slices"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// StoreHeartbeat returns the job that writes a node's heartbeats to the operations store.
func StoreHeartbeat(engine *enginenode.Node, store *ops.Store) periodic.Func {
	return storeWatch{engine: engine, store: store, refilling: map[int32]bool{}}.run
}

type storeWatch struct {
	engine    *enginenode.Node
	store     *ops.Store
	refilling map[int32]bool
}

// run also restarts a partition's exporters if the store is behind what they have acknowledged. The store's exporter then refills
// it. A busy partition notices this at its next write.
func (w storeWatch) run(ctx context.Context, now time.Time) error {
	var complete []int32
	for _, a := range w.engine.Acknowledged() {
		if a.ExporterID != opsstore.ID {
			continue
		}
		stored, err := w.store.Progress(ctx, a.PartitionID)
		if err != nil {
			return err
		}
		behind := stored.Position < opsstore.Reached(a.Metadata).Position
		hosted := w.engine.Hosted()
		i := slices.IndexFunc(hosted, func(h *enginenode.Hosted) bool { return h.ID == a.PartitionID })
		if behind && !w.refilling[a.PartitionID] && i >= 0 {
			hosted[i].RestartExporters()
		}
		w.refilling[a.PartitionID] = behind
		if !behind && w.engine.IsDrained(a) {
			complete = append(complete, a.PartitionID)
		}
	}
	return w.store.Heartbeat(ctx, now.UnixMilli(), complete)
}
