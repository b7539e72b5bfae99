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
	// Named lists the payments with legs that are found by a name, oldest first, however many they are.
	Named(ctx context.Context, name string) ([]*payment.Payment, error)
	// Corrected has those of some ids whose payments an assignment or a correction has drawn on.
	Corrected(ctx context.Context, ids []string) (map[string]bool, error)
	// Debts lists the receivables that the hub still collects, oldest first.
	Debts(ctx context.Context) ([]Debt, error)
	// Disputed has the ids of a tenant's payments to which a statement gives another state, while that break is open.
	Disputed(ctx context.Context, tenant string) (map[string]bool, error)
	// EachWithRunningFlow visits the COMMITTED payments with legs whose flow has not ended, each with the key of its instance.
	EachWithRunningFlow(ctx context.Context, visit func(p *payment.Payment, instance int64)) error
	// WaitOf returns what the flow of a payment waits at, with the processes that it has called.
	WaitOf(ctx context.Context, p *payment.Payment, instance int64) (Wait, error)
	// OverdueWaits lists the planned waits since before a time that hold money, and that no timer will end and no user task stands for.
	OverdueWaits(ctx context.Context, before int64) ([]Wait, error)
	// TimedHolds has the instance keys of the RESERVED payments whose planned wait a timer will end.
	TimedHolds(ctx context.Context) (map[int64]bool, error)
}

// Debt is the receivable Leg of the payment Of, which an account owes. The store keeps this form.
type Debt struct {
	Of      payment.Source `json:"of"`
	Leg     string         `json:"leg"`
	Tenant  string         `json:"tenantId"`
	Account string         `json:"account"`
}

// Of returns the queries of an *ops.Store. Package ops sets it.
var Of func(store any) Queries
