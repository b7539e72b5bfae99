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
	latest, err = s.WithLateReturns(ctx, p)
	return latest, true, err
}

// WithLateReturns adds the returns of [LateReturnsKey] to a payment from the operations store. A restore may have lost some of them,
// and the recovery brings back only their payments, so those count too.
func (s *Service) WithLateReturns(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	if payment.Returnable(p) == nil {
		return p, nil
	}
	log, err := s.engine.Lookup(ctx, LateReturnsKey(p))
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
	bookings, err := s.archive.Returns(ctx, p.Terms.TransactionID)
	return payment.WithReturnPayments(payment.WithReturns(p, reports), bookings), err
}
