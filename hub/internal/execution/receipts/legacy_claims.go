package receipts

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment/journal"
)

// entryClaim names the entry that decides between the credit of a row and the late success of a collection. Each checks for the other
// first, but neither check sees what is still under way.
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

// ClaimForRow keeps all references of a row for its credit to an account. If another payment has come first, it returns that one's id.
func (r Receipt) ClaimForRow(ctx context.Context, account string, references []string) (other string, err error) {
	own, err := r.claimantOfRow(ctx, account)
	if err != nil {
		return "", err
	}
	for _, reference := range references {
		first, err := Receipt{On: r.On, Reference: reference, Amount: r.Amount}.claim(ctx, own)
		if err != nil {
			return "", err
		}
		if first.Late && first.TransactionID != own.TransactionID { // two rows may share a word, such as an invoice's number
			return first.TransactionID, nil
		}
	}
	return r.declareSynonyms(ctx, references)
}

// claimantOfRow returns the collection that has the account as its alias, or else the receipt's incoming payment.
func (r Receipt) claimantOfRow(ctx context.Context, account string) (claimant, error) {
	in := rail.Incoming{ProviderReference: r.Reference, Account: account, Amount: r.Amount}
	collection, _, err := places.Collections{Engine: r.On.Engine, WithLegs: journal.WithLegs}.Find(ctx, r.On.Place, in)
	if err != nil {
		return claimant{}, err
	}
	if collection != nil {
		return claimant{TransactionID: collection.Terms.TransactionID}, nil
	}
	key, err := r.Key(ctx)
	return claimant{TransactionID: key.Key}, err
}
