package receipts

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
)

// entryClaim names the entry that gives a receipt to the late success of a collection whose rules have no claims. A release of data
// format 4 wrote it for the credit of a row too.
const entryClaim = "claim"

// claimant is the payment that is to have the money of a receipt.
type claimant struct {
	TransactionID string `json:"transactionId"`
	// Late is true if a collection's late success has made the claim, and false if the credit of a row has.
	Late bool `json:"late,omitempty"`
}

// claim returns the first claimant, which may be this one.
func (r Receipt) claim(ctx context.Context, c claimant) (first claimant, err error) {
	if err := r.register().Append(ctx, sdk.Append{Name: entryClaim, Variables: c, Unique: true}); err != nil {
		return claimant{}, err
	}
	entries, err := r.register().Read(ctx)
	if err != nil {
		return claimant{}, err
	}
	i := slices.IndexFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == entryClaim })
	if i < 0 {
		return claimant{}, errors.New("the claim of the receipt cannot be read")
	}
	err = json.Unmarshal(entries[i].Variables, &first)
	return first, err
}

// ClaimForCollection returns the id of the payment that gets the money. That is the collection, unless another one has come first.
func (r Receipt) ClaimForCollection(ctx context.Context, collection string) (string, error) {
	if r.Reference == "" {
		return collection, nil
	}
	if p, err := r.CreditedBy(ctx); err != nil || p != nil {
		return idOf(p), err
	}
	first, err := r.claim(ctx, claimant{TransactionID: collection, Late: true})
	return first.TransactionID, err
}
