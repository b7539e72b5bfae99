// Package receipts finds the payment of a provider's reference, so that an entrance need not start one that would lose its claim.
//
// Package claim decides who credits the money. The payments of data format 4 made no claims, so this package also reads the registers
// that those have left in the engine.
package receipts

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/journal"
)

// ErrNoIssuer means that a rail takes no incoming payments.
var ErrNoIssuer = errors.New("the rail's capabilities name no issuer")

// Receipt is a provider's reference for an amount that has arrived on a rail.
type Receipt struct {
	On        *places.Configured
	Reference string
	Amount    money.Amount
}

// Key derives the idempotency key of the incoming payment. The rail's own id has no part in it, because an operator may change that.
// The key shares the namespace of collections, which status reads search. No caller's id can derive it.
func (r Receipt) Key(ctx context.Context) (sdk.OnceKey, error) {
	can, err := r.On.Capabilities(ctx)
	if err != nil {
		return sdk.OnceKey{}, err
	}
	if can.Issuer == "" {
		return sdk.OnceKey{}, ErrNoIssuer
	}
	tenant := r.On.Place.Tenant
	id := journal.TransactionID(tenant, "issued by "+can.Issuer, r.Reference)
	return sdk.OnceKey{Tenant: tenant, API: journal.APICollection, Key: id}, nil
}

// CreditedBy returns the payment that has the money under this reference or a synonym, with the same amount; nil if there is none.
func (r Receipt) CreditedBy(ctx context.Context) (*payment.Payment, error) {
	can, err := r.On.Capabilities(ctx)
	if err != nil || can.Issuer == "" {
		return nil, err
	}
	holders, err := claim.Holders(ctx, r.On.Engine, r.On.Place.Tenant, can.Issuer, r.Reference)
	if err != nil {
		return nil, err
	}
	for _, holder := range holders {
		if holder.Leg(payment.PayerLeg).Amount == r.Amount {
			return holder, nil
		}
	}
	if r, err = r.Canonical(ctx); err != nil {
		return nil, err
	}
	return r.ownPayment(ctx)
}

// ownPayment returns the incoming payment under the receipt's key, which may have made no claim; nil if it lacks this money.
func (r Receipt) ownPayment(ctx context.Context) (*payment.Payment, error) {
	var view sdk.InstanceView
	key, err := r.Key(ctx)
	if err == nil {
		view, err = r.On.Engine.Lookup(ctx, key)
	}
	if errors.Is(err, ErrNoIssuer) || errors.Is(err, sdk.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if p := journal.Read(view); p.Terms.Amount == payment.Wire(r.Amount) && p.Status().State != contract.Aborted {
		return p, nil
	}
	return nil, nil
}

// idOf returns "" for no payment.
func idOf(p *payment.Payment) string {
	if p == nil {
		return ""
	}
	return p.Terms.TransactionID
}
