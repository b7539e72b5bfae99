package returns

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/register"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// ErrNotExpired means that the engine lacks a payment which is too young to have expired. A recovery gives it its journal back, and two
// records of its returns would each admit the whole amount.
var ErrNotExpired = errors.New("the engine lacks the payment, and it has not expired: run payhub backup recover")

// Report stores the report of a return with its payment, whether or not that has left the engine. key makes the report of an operator
// idempotent, and is empty for a rail's. The booking has no state yet if the payment's settlement will make it.
func (s Service) Report(ctx context.Context, p *payment.Payment, r payment.Return, key string) (payment.Booking, error) {
	if err := s.CheckDenied(ctx, p, r); err != nil { // It comes first, because a stored report is not taken again.
		return payment.Booking{}, err
	}
	err := s.signal(ctx, p, r, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return s.reportExpired(ctx, p, r)
	}
	if err == nil {
		_ = s.BookBesideFlow(ctx, p) // The report is stored, and a periodic job repeats this and logs its failure.
	}
	return payment.Booking{}, err
}

// signal appends a report or a booking to a payment's journal. It returns sdk.ErrNotFound if the payment has left the engine.
func (s Service) signal(ctx context.Context, p *payment.Payment, r payment.Return, key string) error {
	view, err := s.Engine.Lookup(ctx, entry.KeyOf(p.Terms))
	if err != nil {
		return err
	}
	signal := payment.Signal{Returns: []payment.Return{r}}
	entry := sdk.Append{Instance: view.Key, Name: payment.SignalCallback, Variables: signal, Signal: true}
	if key == "" && r.State == "" { // It is a callback about that operation, which may not be done yet.
		signal.Reference = r.Operation
		entry.Variables = signal
	}
	if key != "" {
		entry.Name, entry.Unique = payment.SignalReturn+key, true
	}
	_, _, err = s.Engine.AppendJournal(ctx, entry)
	return err
}

// note records a return with its booking, outside the payment's settlement.
func (s Service) note(ctx context.Context, p *payment.Payment, r payment.Return) error {
	if err := s.signal(ctx, p, r, ""); !errors.Is(err, sdk.ErrNotFound) {
		return err
	}
	return s.lateReturns(p).Append(ctx, register.Pin(), sdk.Append{Name: refund.EntryLateReturn, Variables: r})
}

func (s Service) lateReturns(p *payment.Payment) register.Register {
	return register.Register{Engine: s.Engine, Key: refund.LateReturnsKey(p)}
}

// BookBesideFlow books the returns of a COMMITTED payment whose flow still runs. Its settlement starts only at the flow's end, and
// until then the customer could withdraw money that the rail has taken back.
func (s Service) BookBesideFlow(ctx context.Context, p *payment.Payment) error {
	for {
		view, err := s.Engine.Lookup(ctx, entry.KeyOf(p.Terms))
		current := journal.Read(view)
		if err != nil || current.Flow.Ended {
			return err
		}
		if isDone, err := s.bookNext(ctx, current); isDone || err != nil {
			return err
		}
	}
}

// bookNext books the oldest return that waits, so concurrent calls judge each by the same earlier ones.
func (s Service) bookNext(ctx context.Context, p *payment.Payment) (isDone bool, err error) {
	next := payment.UnbookedReturn(p)
	if next == nil {
		return true, nil
	}
	r := *next
	if r.Booking, err = s.Book(ctx, p, r); err != nil {
		return false, err
	}
	return false, s.note(ctx, p, r)
}

func (s Service) reportExpired(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	if s.Archive == nil {
		return payment.Booking{}, archive.ErrUnavailable
	}
	recorded, err := s.reopen(ctx, s.lateReturns(p))
	if err == nil {
		p, err = s.Refunds.WithLateReturns(ctx, recorded)
	}
	if err == nil && payment.IsNewReport(p, r) {
		err = s.note(ctx, p, r)
	}
	if err == nil {
		p, err = s.bookLate(ctx, recorded)
	}
	if err != nil {
		return payment.Booking{}, err
	}
	known := payment.FindReturn(p, r)
	if known == nil {
		return payment.Booking{}, errors.New("the payment has moved no money on a rail")
	}
	return known.Booking, nil
}

// bookLate books the returns that wait for an expired payment, which has no settlement. It returns the payment as it is then.
func (s Service) bookLate(ctx context.Context, recorded *payment.Payment) (p *payment.Payment, err error) {
	for isDone := false; !isDone && err == nil; {
		if p, err = s.Refunds.WithLateReturns(ctx, recorded); err == nil {
			isDone, err = s.bookNext(ctx, p)
		}
	}
	return p, err
}

// judgeUndone has an expired payment judge a return again whose booking is undone. The rail's report of it still stands.
func (s Service) judgeUndone(ctx context.Context, p *payment.Payment) error {
	if _, err := s.Engine.Lookup(ctx, entry.KeyOf(p.Terms)); !errors.Is(err, sdk.ErrNotFound) {
		return err
	}
	recorded, err := s.reopen(ctx, s.lateReturns(p))
	if err == nil {
		_, err = s.bookLate(ctx, recorded)
	}
	return err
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
