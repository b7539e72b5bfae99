package receipts

import (
	"context"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// FindRival returns the id of a payment that has credited the money of a statement row under its receipt or a further reference, or "".
//
// If the row's account is the alias of a collection, the row completes that one and starts no payment. The collection then gets the
// row's further references here.
func (r Receipt) FindRival(ctx context.Context, row rail.Incoming, mentions []string) (string, error) {
	references := append([]string{r.Reference}, mentions...)
	collection, _, err := places.Collections{Engine: r.On.Engine, Read: journal.Read}.Find(ctx, r.On.Place, row)
	if err != nil {
		return "", err
	}
	if collection == nil {
		own, err := r.Key(ctx)
		if err != nil {
			return "", err
		}
		return r.firstHolder(ctx, own.Key, references)
	}
	if rival, err := r.firstHolder(ctx, collection.Terms.TransactionID, references); rival != "" || err != nil {
		return rival, err
	}
	can, err := r.On.Capabilities(ctx)
	if err != nil {
		return "", err
	}
	view, err := r.On.Engine.Lookup(ctx, entry.KeyOf(collection.Terms))
	if err != nil {
		return "", err
	}
	return "", claim.Mention(ctx, r.On.Engine, claim.Claimant{Payment: collection, Instance: view.Key, Issuer: can.Issuer}, mentions)
}

// firstHolder returns the id of a payment other than own that has the amount under one of some references, or "".
func (r Receipt) firstHolder(ctx context.Context, own string, references []string) (string, error) {
	for _, r.Reference = range references {
		holder, err := r.CreditedBy(ctx)
		if err != nil {
			return "", err
		}
		if holder != nil && idOf(holder) != own {
			return idOf(holder), nil
		}
	}
	return "", nil
}
