// Package opsmoney declares the queries about money that only the hub makes of the operations store. Every name that package ops exports
// is frozen by the next release, so ops implements them here without exporting them.
package opsmoney

import (
	"context"

	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Queries read all tenants, whatever the context's scope. Compute first, and filter afterwards.
type Queries interface {
	// Lineage loads what has followed from a payment with legs. It lags the engine, and lacks the draws that have not started.
	Lineage(ctx context.Context, p *payment.Payment) (*lineage.Lineage, error)
}

// Of returns the queries of an *ops.Store. Package ops sets it.
var Of func(store any) Queries
