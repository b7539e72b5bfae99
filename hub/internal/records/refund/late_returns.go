package refund

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment"
)

// EntryLateReturn is the name of a report or a booking in the register of [LateReturnsKey].
const EntryLateReturn = "return"

// LateReturnsKey is the key of the register that takes the returns of a payment which has left the engine.
func LateReturnsKey(p *payment.Payment) sdk.OnceKey {
	return lateReturnsKey(p.Terms.Owner(), p.Terms.TransactionID)
}

func lateReturnsKey(tenant, id string) sdk.OnceKey {
	return sdk.OnceKey{Tenant: tenant, API: "return.journal", Key: id}
}

// IsOld reports whether a payment may have left the engine, so that its own journal may lack draws and returns.
func (s *Service) IsOld(p *payment.Payment) bool { return s.archive.IsOld(p) }

// WithLateReturns adds the returns of [LateReturnsKey] to a payment from the operations store. A restore may have lost some of them,
// and the recovery brings back only their payments, so those count too.
func (s *Service) WithLateReturns(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	if payment.Returnable(p) == nil {
		return p, nil
	}
	reports, err := s.lateReturns(ctx, LateReturnsKey(p))
	if err != nil {
		return nil, err
	}
	bookings, err := s.archive.Returns(ctx, p.Terms.TransactionID)
	// A move back clears the record of the first booking. That booking must not count as a lost one then, or it would swallow the move.
	entries := slices.Concat(p.Returns, reports)
	hasMoved := func(booking *payment.Payment) bool {
		id := booking.Terms.TransactionID
		return slices.ContainsFunc(entries, func(r payment.Return) bool { return r.MovedTo != "" && r.TransactionID == id })
	}
	return payment.WithReturnPayments(payment.WithReturns(p, reports), slices.DeleteFunc(bookings, hasMoved)), err
}

// checkNoLateReversal fails if a collection that this node cannot read has a reversal which is not booked. Only its record would show
// whether that leaves enough for a refund.
func (s *Service) checkNoLateReversal(ctx context.Context, of payment.Source) error {
	reports, err := s.lateReturns(ctx, lateReturnsKey(of.Payee, of.ID))
	for _, r := range payment.WithReturns(&payment.Payment{}, reports).Returns {
		if r.State == "" || r.State == payment.ReturnOpen {
			return errors.New("its rail has reported a reversal, and this node needs the operations store to judge that")
		}
	}
	return err
}

func (s *Service) lateReturns(ctx context.Context, key sdk.OnceKey) ([]payment.Return, error) {
	log, err := s.engine.Lookup(ctx, key)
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
	return reports, nil
}
