package server

import (
	"context"
	"slices"
	"time"

	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/platform/periodic"
)

// watchStore restarts a partition's exporters if the store is behind what they have acknowledged. The store's exporter then refills
// it. A busy partition notices this at its next write.
func watchStore(n *node, engine *enginenode.Node, store *ops.Store) {
	if store == nil || n.Operations.Store == "sqlite" || n.Operations.Source != "engine" {
		return
	}
	refilling := map[int32]bool{}
	n.startJob(periodic.StoreWatch, func(ctx context.Context, _ time.Time) error {
		for _, a := range engine.Acknowledged() {
			if a.ExporterID != opsstore.ID {
				continue
			}
			stored, err := store.Progress(ctx, a.PartitionID)
			if err != nil {
				return err
			}
			behind := stored.Position < opsstore.Reached(a.Metadata).Position
			hosted := engine.Hosted()
			i := slices.IndexFunc(hosted, func(h *enginenode.Hosted) bool { return h.ID == a.PartitionID })
			if behind && !refilling[a.PartitionID] && i >= 0 {
				hosted[i].RestartExporters()
			}
			refilling[a.PartitionID] = behind
		}
		return nil
	})
}
