package server

import (
	"context"

	"github.com/payhub/payhub/internal/ops"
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
