package receipts

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/register"
)

// StartTimeout bounds the time from a call of [Receipt.Canonical] to the start of the payment.
const StartTimeout = 10 * time.Second

// entrySynonym names the entry that makes a reference a synonym.
const entrySynonym = "receipt"

type synonymEntry struct {
	Receipt string `json:"providerReference"`
}

func (r Receipt) register() register.Register {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %s", r.On.Place.Rail, r.Reference, r.Amount))
	key := sdk.OnceKey{Tenant: r.On.Place.Tenant, API: "receipt.synonym", Key: fmt.Sprintf("%x", sum[:16])}
	return register.Register{Engine: r.On.Engine, Key: key}
}

// Canonical returns the receipt of which this one is a declared synonym, or else this one.
func (r Receipt) Canonical(ctx context.Context) (Receipt, error) {
	entries, err := r.register().Read(ctx)
	i := slices.IndexFunc(entries, func(e sdk.JournalEntry) bool { return e.Name == entrySynonym })
	if i < 0 {
		return r, err
	}
	if p, err := r.ownPayment(ctx); err != nil || p != nil { // its notification came before the declaration
		return r, err
	}
	var declared synonymEntry
	err = json.Unmarshal(entries[i].Variables, &declared)
	r.Reference = declared.Receipt
	return r, err
}

// declareSynonyms makes a report under any of a row's references a repeat of this receipt, because only the provider knows which of
// them its notification has. The first declaration of a reference stands. If a notification has come first, it returns that one's payment.
func (r Receipt) declareSynonyms(ctx context.Context, references []string) (creditedBy string, err error) {
	var synonyms []Receipt
	entry := sdk.Append{Name: entrySynonym, Variables: synonymEntry{r.Reference}, Unique: true}
	for _, reference := range references {
		if reference == r.Reference {
			continue
		}
		synonym := Receipt{On: r.On, Reference: reference, Amount: r.Amount}
		if err := synonym.register().Append(ctx, entry); err != nil {
			return "", err
		}
		synonyms = append(synonyms, synonym)
	}
	if len(synonyms) == 0 {
		return "", nil
	}
	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case <-time.After(StartTimeout): // a notification that has missed the declaration now has its payment, or has failed
	}
	for _, synonym := range synonyms {
		if p, err := synonym.ownPayment(ctx); err != nil || p != nil {
			return idOf(p), err
		}
	}
	return "", nil
}
