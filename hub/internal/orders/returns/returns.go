// Package returns books what a rail has undone: a payout that came back, or a collection that was reversed.
//
// A callback, a query or an operator puts a report into the journal of the original payment. Once that is final,
// [Service.Book] starts a payment for the return, finds that it is our own refund, or opens an exception.
package returns

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/inboxkey"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// Service books returns. It has no state of its own.
type Service struct {
	Engine  *sdk.Client
	Refunds *refund.Service
	// Archive is required only for payments that have left the engine.
	Archive *archive.Archive
	// Receive stores a message in the inbox.
	Receive func(ctx context.Context, in contract.Inbound) (contract.Receipt, error)
	// Decide settles a message in the inbox, unless it is settled already.
	Decide func(ctx context.Context, key string, d contract.InboxDecision) error
	// Rail finds a rail, and returns nil if it is not configured.
	Rail func(at payment.Place) (*places.Configured, error)
	// Changed tells the batch of a payment that some of it has come back. Reinstated tells it that this was a mistake. Both must be
	// idempotent.
	Changed, Reinstated func(ctx context.Context, p *payment.Payment) error
}

// Book implements executor.BookReturn.
func (s Service) Book(ctx context.Context, p *payment.Payment, r payment.Return) (booking payment.Booking, err error) {
	// A restore may have lost the payment's refunds and earlier returns.
	if err := restored.Check(ctx, s.Engine, time.UnixMilli(p.History.AcceptedAt)); err != nil {
		return booking, err
	}
	isDeliberate := r.Confirmed || payment.IsShortfall(r)
	if r.Relinks || isDeliberate && payment.Returned(p).IsPositive() {
		if p, err = s.endTakenBack(ctx, p); err != nil {
			return booking, err
		}
	}
	booking, err = s.findByReceipt(ctx, p, r)
	if err == nil && booking.State == "" {
		booking, err = s.judge(ctx, p, r)
	}
	if err == nil && booking.State == payment.ReturnOpen {
		booking, err = s.passToHolder(ctx, p, r, booking)
	}
	if err == nil && booking.State == "" {
		booking, err = s.findSchemeRefund(ctx, p, r)
	}
	if err == nil && booking.State == "" {
		booking, err = s.findCredit(ctx, p, r)
	}
	if err == nil && booking.State == "" {
		booking, err = s.findSecondCopy(ctx, p, r)
	}
	if err == nil && booking.State == "" {
		booking, err = s.start(ctx, p, r)
	}
	if err == nil && booking.State != payment.ReturnOpen && payment.IsRejection(r) {
		err = s.giveFeesBack(ctx, p, r)
	}
	if err == nil && booking.State == payment.ReturnBooked && p.Terms.BatchID != "" {
		err = s.Changed(ctx, p)
	}
	if err == nil {
		err = s.updateExceptions(ctx, p, r, booking)
	}
	return booking, err
}

// judge reads the payment's supplements only if its own journal objects to a return.
func (s Service) judge(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	if booking := payment.JudgeReturn(p, r); booking.State != payment.ReturnOpen {
		return booking, nil
	}
	l, err := s.Refunds.Lineage(ctx, p)
	if err != nil {
		return payment.Booking{}, err
	}
	booking := payment.JudgeReturn(l.Supplemented(p), r)
	// One confirmation overrides every doubt, so the operator must see them all.
	if doubt := l.DoubtOfReversal(r); booking.State == payment.ReturnOpen && doubt != "" {
		booking.Problem = strings.TrimSuffix(booking.Problem, ". "+payment.ConfirmAdvice) + ". Also, " + doubt
	}
	return booking, nil
}

// findCredit returns the booking of a returned payout whose money another payment has credited, such as a statement's row. Its state is
// empty if there is none. The return's own payment would lose its claim then, and the original would name a payment that is ABORTED.
func (s Service) findCredit(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	payout := p.Operation(r.Operation)
	if payout.Kind != payment.Payout || r.ID == "" {
		return payment.Booking{}, nil
	}
	on, err := s.Rail(p.PlaceOf(payout))
	if err != nil || on == nil {
		return payment.Booking{}, err
	}
	receipt := receipts.Receipt{On: on, Reference: r.ID, Amount: r.Amount}
	holder, err := receipt.CreditedBy(ctx)
	if err == nil && holder == nil {
		var recorded receipts.Record
		recorded, err = receipt.Recorded(ctx, s.archiveSince(p))
		holder = recorded.Credit
	}
	if err != nil || holder == nil {
		return payment.Booking{}, err
	}
	sameMoney := holder.Status().State != contract.Aborted && holder.Leg(payment.PayerLeg).Amount == r.Amount
	if !sameMoney || holder.Terms.KindOrDefault() != payment.KindIncoming { // The claim of the return's own payment judges any other.
		return payment.Booking{}, nil
	}
	return bookedAs(holder, p, r), nil
}

// archiveSince returns the archive if a payment that followed p may have left the engine, and otherwise nil. So the return of a recent
// payment does not wait for the operations store.
func (s Service) archiveSince(p *payment.Payment) *archive.Archive {
	if s.Archive.IsOnlyRecord(time.UnixMilli(p.History.AcceptedAt)) {
		return s.Archive
	}
	return nil
}

// bookedAs returns the booking of a return whose money an incoming payment has credited.
func bookedAs(holder, p *payment.Payment, r payment.Return) payment.Booking {
	id := holder.Terms.TransactionID
	// Money from suspense has no owner to go back to, so its credit to a customer stands as an assignment would.
	payer := p.Leg(payment.PayerLeg)
	isMisplaced := payer.Role != payment.RoleSuspense && holder.Leg(payment.PayeeLeg).Account != payer.PartyAccount()
	if isMisplaced && !r.Confirmed {
		return payment.OpenReturn("the payment %s has credited it to another account than the payer's: correct that payment, "+
			"and report the return again to record it", id)
	}
	return payment.Booking{State: payment.ReturnBooked, TransactionID: id}
}

// start starts the payment of a return, once for each of the provider's return ids.
func (s Service) start(ctx context.Context, p *payment.Payment, r payment.Return) (payment.Booking, error) {
	if r = payment.WithUndoneBookings(p, r); r.Relinks || len(r.Undone) > 0 {
		return s.relink(ctx, p, r)
	}
	key := sdk.OnceKey{Tenant: p.Terms.Owner(), API: journal.APICollection, Key: refund.BookingID(p, r)}
	if p.Operation(r.Operation).Kind == payment.Collect {
		key.API = journal.APITransfer
	}
	if isElsewhere, err := s.Refunds.IsBookedElsewhere(ctx, p, r); isElsewhere || err != nil {
		return bookedElsewhere(key.Key), err
	}
	terms, booking, err := s.termsOf(ctx, p, r, key)
	if err != nil || booking.State != "" {
		return booking, err
	}
	err = intake.Return(ctx, s.Engine, key, terms)
	if errors.Is(err, sdk.ErrKeyReused) {
		return bookedElsewhere(key.Key), nil
	}
	return payment.Booking{State: payment.ReturnBooked, TransactionID: key.Key}, err
}

// termsOf returns the terms of the payment that books a return under a key, and reserves what a reversal takes. If the return must move
// no money, it returns a booking with a state instead.
func (s Service) termsOf(
	ctx context.Context, p *payment.Payment, r payment.Return, key sdk.OnceKey,
) (terms payment.Terms, booking payment.Booking, err error) {
	if p.Operation(r.Operation).Kind == payment.Payout {
		if booking, err = s.checkPayerOwes(ctx, p, r, key); err != nil || booking.State != "" {
			return terms, booking, err
		}
		if booking, err = s.checkSchemeReturn(ctx, p, r, key); err != nil || booking.State != "" {
			return terms, booking, err
		}
		terms = payment.ReturnedPayoutTerms(p, r, key.Key)
	} else {
		reserved, booking, err := s.Refunds.ReserveReversal(ctx, p, r, key.Key)
		if err != nil || booking.State != "" {
			return terms, booking, err
		}
		terms = payment.ReversedCollectionTerms(p, r, reserved)
		terms.ReturnOf = p.Terms.TransactionID
	}
	if original := public.ID(p.Terms); original != p.Terms.TransactionID {
		terms.Original = original
	}
	terms.TimeoutMillis = p.Terms.TimeoutMillis
	return terms, payment.Booking{}, nil
}

// updateExceptions opens the exception of an open return, and closes all of them once it is settled.
func (s Service) updateExceptions(ctx context.Context, p *payment.Payment, r payment.Return, booking payment.Booking) error {
	if booking.State == payment.ReturnOpen {
		return s.openException(ctx, p, r, booking.Problem)
	}
	var settled []contract.Inbound
	for _, problem := range r.FormerProblems {
		settled = append(settled, refund.ExceptionOf(p, r, problem))
	}
	// An operator books a return that has no id under the name that the hub gives it.
	unnamed := payment.FindReturn(p, payment.Return{Operation: r.Operation, Amount: r.Amount})
	if r.ID == rail.ReturnReference(r.Operation) && unnamed != nil && unnamed.State == payment.ReturnOpen {
		settled = append(settled, refund.ExceptionOf(p, *unnamed, unnamed.Problem))
	}
	for _, exception := range settled {
		key := inboxkey.Of(exception).Key
		dismissal := contract.InboxDecision{
			Action: contract.InboxDismiss, By: r.By, Note: "the return is " + string(booking.State), ActionID: key,
		}
		if err := s.Decide(ctx, key, dismissal); err != nil {
			return err
		}
	}
	return nil
}
