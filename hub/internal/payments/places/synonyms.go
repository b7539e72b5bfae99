package places

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/internal/payment"
)

// Synonym is a further reference of money that an operator has credited from a statement. A row can have several references, and only
// the provider knows which of them its late notification will have.
type Synonym struct {
	Place     payment.Place
	Reference string
	Amount    money.Amount
}

// entrySynonym names the only entry in the register of a synonym.
const entrySynonym = "receipt"

type synonymEntry struct {
	Receipt string `json:"providerReference"`
}

func (s Synonym) key() sdk.OnceKey {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %s", s.Place.Rail, s.Reference, s.Amount))
	return sdk.OnceKey{Tenant: s.Place.Tenant, API: "receipt.synonym", Key: fmt.Sprintf("%x", sum[:16])}
}

// Declare records the receipt under which the money is credited. The first declaration stands.
func (s Synonym) Declare(ctx context.Context, engine register.Engine, receipt string) error {
	entry := sdk.Append{Name: entrySynonym, Variables: synonymEntry{receipt}, Unique: true}
	return register.Register{Engine: engine, Key: s.key()}.Append(ctx, entry)
}

// Receipt returns the declared receipt, or else the reference itself.
func (s Synonym) Receipt(ctx context.Context, engine Engine) (string, error) {
	view, err := engine.Lookup(ctx, s.key())
	if errors.Is(err, sdk.ErrNotFound) {
		return s.Reference, nil
	}
	found := synonymEntry{s.Reference}
	for _, e := range view.Journal {
		if e.Name == entrySynonym {
			err = json.Unmarshal(e.Variables, &found)
		}
	}
	return found.Receipt, err
}
