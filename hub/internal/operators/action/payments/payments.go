// Package payments declares the actions on payments and batches.
package payments

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/returns"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

// Kinds declares the actions of this package.
type Kinds struct {
	Store      *ops.Store
	Engine     action.Engine
	Extensions action.Extensions
	Tenants    []string
	// Refunds is nil on a node without tenants. Intake is also nil in a program that does its own wiring.
	Refunds Refunds
	Intake  *intake.Service
	// Client starts the payments that get no hooks. It is nil on a node without tenants.
	Client *sdk.Client
	// Suspense returns a tenant's suspense account for a currency, or "".
	Suspense func(tenant string, currency money.Currency) string
	// Systems finds a tenant's account system, which has the holders of accounts.
	Systems func(tenant string) (ams.System, bool)
	// Places has the account systems and rails of this node.
	Places *places.Directory
	// Returns is nil on a node that serves no payments, and in a program that does its own wiring. That may set BookExpired, which books
	// the return of a payment that has left the engine.
	Returns     *returns.Service
	BookExpired func(context.Context, *payment.Payment, payment.Return) (payment.Booking, error)
}

// Refunds starts the payments that follow from another one. Each method is idempotent for its key. [intake.Service] is one.
type Refunds interface {
	// Refund has the tenant that was paid give a payment back, and returns the refund's id. Without an amount it is all of the payment.
	Refund(ctx context.Context, tenant, original, key string, amount *contract.Amount, reason string) (string, error)
	// RefundOf finds the last refund of a payment, or returns [sdk.ErrNotFound].
	RefundOf(ctx context.Context, tenant, original string) (string, contract.Status, error)
	RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error)
	AllowsPartialRefunds(tenant string) bool
	// Assign moves all that a payment has in suspense to an account.
	Assign(ctx context.Context, tenant, paymentID, key, account string) (id string, status contract.Status, err error)
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{
		k.Decide(), k.Refund(), k.Assign(), k.Return(), k.ApproveBatch(), k.ApproveNewRows(),
		k.Correct(), k.RecoverReceivable(), k.WriteOff(),
	}
}

// paymentTimeout is how long an action waits for the end of a payment that it has started.
const paymentTimeout = 20 * time.Second
