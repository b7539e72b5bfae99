package refund

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// EntryLateReturn is the name of a report or a booking in the register of [LateReturnsKey].
const EntryLateReturn = "return"

// LateReturnsKey is the key of the register that takes the returns of a payment which has left the engine.
func LateReturnsKey(p *payment.Payment) sdk.OnceKey {
	return sdk.OnceKey{Tenant: p.Terms.Owner(), API: "return.journal", Key: p.Terms.TransactionID}
}

// Latest completes a payment that may have left the engine with its late returns. Its own journal may then lack refunds too.
func (s *Service) Latest(ctx context.Context, p *payment.Payment) (latest *payment.Payment, isOld bool, err error) {
	if !s.archive.IsOld(p) {
		return p, false, nil
	}
	latest, err = WithLateReturns(ctx, s.engine, p)
	return latest, true, err
}

// WithLateReturns adds the returns of that register to a payment from the operations store.
func WithLateReturns(ctx context.Context, engine Engine, p *payment.Payment) (*payment.Payment, error) {
	log, err := engine.Lookup(ctx, LateReturnsKey(p))
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return nil, err
	}
	var reports []payment.Return
	for _, e := range log.Journal {
		if e.Name != EntryLateReturn {
			continue
		}
		var r payment.Return
		if err := json.Unmarshal(e.Variables, &r); err != nil {
			return nil, err
		}
		reports = append(reports, r)
	}
	return payment.WithReturns(p, reports), nil
}
