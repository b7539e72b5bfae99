package refund

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
)

// Reversal is a reservation for a rail's reversal of a collection.
type Reversal struct {
	payment.Refund
	// From is the payment that has the money: the collection, or the one by which a refund from suspense came back.
	From *payment.Payment
}

// ReserveReversal reserves a rail's reversal of a collection, from the same amount as the payment's refunds and assignments. If the
// reversal must move no money, it returns a booking with a state instead. follows lets it follow its money through corrections, which
// every node must know.
func (s *Service) ReserveReversal(
	ctx context.Context, original *payment.Payment, r payment.Return, id string, follows bool,
) (reserved Reversal, booking payment.Booking, err error) {
	b, err := s.OfRecorded(ctx, original)
	if err != nil {
		return reserved, booking, err
	}
	if err := restored.Check(ctx, s.engine, b.madeAt); err != nil { // it may be a refund of our own that the backup lacks
		return reserved, booking, err
	}
	reserved.From = original
	err = b.update(ctx, func() error {
		reserved.Refund, booking, err = reserveReversal(ctx, b, r, id, follows)
		return err
	})
	// Until an operator has confirmed the reversal, it may be one of those refunds.
	if err != nil || booking.State != payment.ReturnOpen || !r.Confirmed || !b.inSuspense() || follows {
		return reserved, booking, err
	}
	return s.reserveFromReturnedRefund(ctx, b, r, id, booking)
}

// returnedRefunds returns the payments by which the rail has given back refunds, and those that have undone a wrongly booked reversal.
// An operator may have credited the return of a refund to a customer, as a statement's row.
func (b *Book) returnedRefunds(ctx context.Context) (items []*payment.Payment, err error) {
	refunds, err := b.states(ctx)
	if err != nil {
		return nil, err
	}
	for _, refund := range refunds {
		if refund.transfer == nil || refund.ByFlow {
			continue
		}
		var ids []string
		if refund.transfer.Terms.ReturnOf != "" {
			ids = append(ids, followingID("unbook", refund.TransferID))
		}
		for _, back := range refund.transfer.Returns {
			if back.State == payment.ReturnBooked {
				ids = append(ids, back.TransactionID)
			}
		}
		for _, id := range ids {
			item, err := b.service.FindReceived(ctx, b.tenant(), id)
			if errors.Is(err, ErrNoLegs) {
				continue
			}
			if err != nil {
				return nil, err
			}
			items = append(items, item.Original)
		}
	}
	return items, nil
}

func reserveReversal(ctx context.Context, b *Book, r payment.Return, id string, follows bool) (payment.Refund, payment.Booking, error) {
	if own := b.find(id); own != nil && !own.freed {
		return own.Refund, payment.Booking{}, nil
	}
	wanted := payment.Refund{TransactionID: id, TransferID: id, Tenant: b.tenant(), Amount: r.Amount, ByRail: follows}
	if err := b.recountLate(ctx); err != nil {
		return wanted, payment.Booking{}, err
	}
	refunds, err := b.freeAborted(ctx, id)
	if err != nil {
		return wanted, payment.Booking{}, err
	}
	refunds = slices.DeleteFunc(refunds, isByFlow)
	if booking, err := matchOwnRefund(r, refunds); booking.State != "" || err != nil {
		return wanted, booking, err
	}
	// The payer has paid its fees on top of the amount, so a reversal of all that it paid takes those back too.
	original := b.Original
	amount, err := money.Parse(original.Terms.Amount.Value, original.Terms.Amount.Currency)
	whole := r.Amount == original.Leg(payment.PayerLeg).Amount && len(original.Legs) > 2
	if err == nil && whole && r.Amount.Minor > amount.Minor {
		wanted.Amount, wanted.Fees = amount, true
	}
	draws := drawsOf(refunds)
	if !follows {
		draws = drawsOf(b.lessReturned(refunds))
	}
	planned, rejection := payment.PlanRefund(b.Original, wanted, draws)
	if rejection != nil {
		// Such a refund finds this reversal at its next check, and gives way. It may be unable to read an expired original.
		if rejection.Code == contract.CodeLimitExceeded && !b.expired && slices.ContainsFunc(refunds, isUnsent) {
			return wanted, payment.Booking{}, errors.New("a refund that waits for its rail must be cancelled first")
		}
		if follows && rejection.Code == contract.CodeLimitExceeded {
			followed, found, err := reserveFollowing(ctx, b, r, wanted, refunds)
			if errors.As(err, new(neverCameError)) {
				return wanted, payment.OpenReturn("%v", err), nil
			}
			if found || err != nil {
				return followed, payment.Booking{}, err
			}
		}
		const advice = "If the rail has returned one of the refunds, report that return first"
		wentOverRail := func(s State) bool { return s.transfer != nil && s.transfer.Terms.PayeeRail != "" }
		if rejection.Code == contract.CodeLimitExceeded && slices.ContainsFunc(refunds, wentOverRail) {
			rejection.Reason += ". " + advice
		}
		if follows && rejection.Code == contract.CodeLimitExceeded {
			rejection.Reason += ". If you confirm it, what is missing becomes a receivable"
		}
		return wanted, payment.OpenReturn("it cannot be taken from the payee: %s", rejection.Reason), nil
	}
	if planned.Parts[payment.PayerLeg] != r.Amount.Minor {
		return wanted, payment.OpenReturn("%s cannot be divided among the payment's legs", r.Amount), nil
	}
	if follows {
		if planned, err = b.withPostings(ctx, planned); err != nil {
			return planned, payment.Booking{}, err
		}
	}
	return planned, payment.Booking{}, b.put(ctx, entryReserved, planned)
}

// matchOwnRefund finds the refund that a provider reports as a reversal. Booking that again would debit the payee twice.
func matchOwnRefund(r payment.Return, refunds []State) (booking payment.Booking, err error) {
	for _, own := range refunds {
		transfer := own.transfer
		if !own.known && own.Amount.IsPositive() && !r.Confirmed { // It has expired, and this node has no operations store.
			booking = payment.OpenReturn("it may be our own refund %s, which cannot be read. %s", own.TransactionID, payment.ConfirmAdvice)
		}
		if transfer == nil || transfer.Terms.ReturnOf != "" || transfer.Terms.PayeeRail == "" {
			continue
		}
		if isUnsent(own) {
			continue
		}
		payee := transfer.Leg(payment.PayeeLeg)
		paid := payment.Returnable(transfer)
		sameID := paid != nil && (r.ID == "" || r.ID == paid.ProviderReference || r.ID == paid.Reference)
		switch {
		case payee.Amount == r.Amount && sameID:
			return payment.Booking{State: payment.ReturnMatched, TransactionID: own.TransactionID}, nil
		case payee.Amount == r.Amount && own.Status.State == contract.Reserved && transfer.AwaitsPlace():
			err = fmt.Errorf("it may be the refund %s, which is pending", own.TransactionID)
		case !r.Confirmed: // a provider may also report the sum of several refunds
			booking = payment.OpenReturn("it may be, or include, our own refund %s. %s", own.TransactionID, payment.ConfirmAdvice)
		}
	}
	return booking, err
}

// isUnsent reports whether a refund waits for a rail that has never got it, and can still be withdrawn.
func isUnsent(refund State) bool {
	p := refund.transfer
	if p == nil || !p.Terms.Ruleset().Queues {
		return false
	}
	i := slices.IndexFunc(p.Operations, func(o *payment.Operation) bool { return o.Kind == payment.Payout })
	if i < 0 {
		return false
	}
	first := p.Operations[i]
	return first.Waiting() && first.Losses == 0 && p.MayVoid(first)
}
