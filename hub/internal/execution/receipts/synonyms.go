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

// entrySynonym names the entry that makes a reference a synonym. Only a cluster at data format 4 wrote it.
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
