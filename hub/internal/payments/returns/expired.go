package returns

import (
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/intake"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/internal/payments/register"
	"github.com/payhub/payhub/internal/payment"
)

// ErrNotExpired means that the engine lacks a payment which is too young to have expired. A recovery gives it its journal back, and two
// records of its returns would each admit the whole amount.
var ErrNotExpired = errors.New("the engine lacks the payment, and it has not expired: run payhub backup recover")

// BookExpired books a return of a payment that has left the engine. It is idempotent. Reports are booked in the order of the register,
// so concurrent calls judge each by the same earlier ones.
func (s Service) BookExpired(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	if err := intake.CheckReturns(ctx, s.Engine); err != nil {
		return payment.Booking{}, err
	}
	log := register.Register{Engine: s.Engine, Key: refund.LateReturnsKey(p)}
	recorded, err := s.reopen(ctx, log)
	if err != nil {
		return payment.Booking{}, err
	}
	for reported := false; ; reported = true {
		current, err := s.Refunds.WithLateReturns(ctx, recorded)
		if err != nil {
			return payment.Booking{}, err
		}
		known, entry := payment.FindReturn(current, r), r
		next := slices.IndexFunc(current.Returns, func(r payment.Return) bool { return r.State == "" })
		switch {
		case known == nil:
		case !reported && payment.Reopens(r, *known):
		case next < 0:
			return known.Booking, nil
		default:
			entry = current.Returns[next]
			if entry.Booking, err = s.Book(ctx, current, entry); err != nil {
				return payment.Booking{}, err
			}
		}
		if err := log.Append(ctx, sdk.Append{Name: refund.EntryLateReturn, Variables: entry}); err != nil {
			return payment.Booking{}, err
		}
	}
}

// reopen creates the register, and then reads the payment. A store that has the register also has every return of the expired journal.
func (s Service) reopen(ctx context.Context, log register.Register) (*payment.Payment, error) {
	if err := log.Append(ctx, register.Pin()); err != nil {
		return nil, err
	}
	view, err := s.Engine.Lookup(ctx, log.Key)
	if err != nil {
		return nil, err
	}
	if err := s.Archive.AwaitInstance(ctx, view.Key); err != nil {
		return nil, err
	}
	record, err := s.Archive.Payment(ctx, log.Key.Key, func(p *payment.Payment) bool { return p.Terms.Owner() == log.Key.Tenant })
	if err == nil && !s.Archive.Expired(record) {
		return nil, ErrNotExpired
	}
	return record.Payment, err
}
