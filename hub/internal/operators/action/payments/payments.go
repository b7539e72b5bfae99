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
)

// Kinds declares the actions of this package.
type Kinds struct {
	Store   *ops.Store
	Engine  action.Engine
	Tenants []string
	// Refunds, Intake, Client and Returns are nil on a node without tenants.
	Refunds Refunds
	Intake  *intake.Service
	Returns *returns.Service
	// Client starts the payments that get no hooks.
	Client *sdk.Client
	// Suspense returns a tenant's suspense account for a currency, or "".
	Suspense func(tenant string, currency money.Currency) string
	// Systems finds a tenant's account system, which has the holders of accounts.
	Systems func(tenant string) (ams.System, bool)
	// Places has the account systems and rails of this node.
	Places *places.Directory
	// WrapDecider may be nil.
	WrapDecider Wrapper
}

var errNoTenants = action.Unsupported("configure hub.tenants", "this node serves no tenants")

// Refunds starts and reads refunds. Refund is idempotent for its key. [intake.Service] is one.
type Refunds interface {
	// Refund has the tenant that was paid give a payment back, and returns the refund's id. Without an amount it is all of the payment.
	Refund(ctx context.Context, tenant, key string, o intake.RefundOrder) (string, error)
	// RefundOf finds the last refund of a payment, or returns [sdk.ErrNotFound].
	RefundOf(ctx context.Context, tenant, original string) (string, contract.Status, error)
	RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error)
	// EqualRefund returns the id of a refund of the payment that another one of this amount may repeat, or "".
	EqualRefund(ctx context.Context, tenant, original string, amount money.Amount) (string, error)
}

// All returns the declarations.
func (k *Kinds) All() []action.Declaration {
	return []action.Declaration{
		k.Decide(), k.Refund(), k.Assign(), k.Return(), k.ApproveBatch(), k.ApproveNewRows(),
		k.Correct(), k.RecoverReceivable(), k.WriteOff(), k.PayAgain(),
	}
}

// paymentTimeout is how long an action waits for the end of a payment that it has started.
const paymentTimeout = 20 * time.Second
