// Package receipts finds the incoming payment of a provider's reference. The same money can be reported by a notification, by an operator
// who credits a statement's row, and by the late success of a collection. Only the first of them may credit it.
package receipts

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/places"
	"github.com/payhub/payhub/internal/payment"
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

// creditedBy returns the id of the incoming payment that has the money, under this reference or a synonym; "" if there is none.
func (r Receipt) creditedBy(ctx context.Context) (string, error) {
	r, err := r.Canonical(ctx)
	if err != nil {
		return "", err
	}
	return r.ownPayment(ctx)
}

// ownPayment is creditedBy without synonyms.
func (r Receipt) ownPayment(ctx context.Context) (string, error) {
	var view sdk.InstanceView
	key, err := r.Key(ctx)
	if err == nil {
		view, err = r.On.Engine.Lookup(ctx, key)
	}
	if errors.Is(err, ErrNoIssuer) || errors.Is(err, sdk.ErrNotFound) {
		return "", nil
	}
	switch p := journal.WithLegs(view); {
	case p == nil:
		return "", err
	case p.Terms.Amount != payment.Wire(r.Amount):
		return "", nil
	case p.Status().State == contract.Aborted:
		return "", nil
	}
	return key.Key, nil
}
