package refund

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
)

// ReserveLeg reserves a correction or a recovery from the leg wanted.Leg. Reserving the same id again returns the first reservation,
// whatever it asks for, so that the reservation and the payment never have different amounts.
func (b *Book) ReserveLeg(ctx context.Context, wanted payment.Refund) (r payment.Refund, rejection *payment.Rejection, err error) {
	if err := restored.CheckReservation(ctx, b.service.engine, b.madeAt); err != nil { // A backup lacks the later draws.
		return wanted, nil, err
	}
	err = b.update(ctx, func() error {
		if own := b.find(wanted.TransactionID); own != nil {
			r, rejection = own.Refund, nil
			if own.freed { // Its payment has failed or will not start, and others may have used its money since.
				rejection = &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: "its reservation has ended"}
			}
			return nil
		}
		if r, rejection, err = b.PlanLeg(ctx, wanted); rejection != nil || err != nil {
			return err
		}
		return b.put(ctx, entryReserved, r)
	})
	return r, rejection, err
}

// ReserveWith is [Book.ReserveLeg] for a recovery that takes its money from what another payment has in suspense. It reserves both.
func (b *Book) ReserveWith(ctx context.Context, wanted payment.Refund, source *Book) (payment.Refund, *payment.Rejection, error) {
	held := source.Original.Leg(payment.PayeeLeg)
	holding := payment.HoldingOf(source.Original, held, wanted.Amount.Minor)
	if _, rejection, err := source.ReserveLeg(ctx, holding.Draw(held.Tenant, wanted.TransactionID)); rejection != nil || err != nil {
		return wanted, rejection, err
	}
	wanted.Followed = []payment.Holding{holding}
	r, rejection, err := b.ReserveLeg(ctx, wanted)
	if rejection != nil {
		err = source.Free(ctx, wanted.TransactionID)
	}
	return r, rejection, err
}

// Free ends the reservation of a payment that will not start.
func (b *Book) Free(ctx context.Context, id string) error {
	return b.retry(ctx, func() error {
		if own := b.find(id); own != nil && !own.freed {
			return b.put(ctx, entryFreed, own.Refund)
		}
		return nil
	})
}

// PlanLeg returns the reservation that [Book.ReserveLeg] would make now, or why it could not.
func (b *Book) PlanLeg(ctx context.Context, wanted payment.Refund) (payment.Refund, *payment.Rejection, error) {
	states, err := b.all(ctx)
	if err != nil {
		return wanted, nil, err
	}
	others := drawsOf(states)
	planned, rejection := payment.PlanCorrection(b.Original, wanted, others)
	if rejection != nil || b.Original.Leg(wanted.Leg).IsReceivable() {
		return planned, rejection, nil
	}
	if l := b.Original.Leg(wanted.Leg); payment.IsSoldForPayout(b.Original, l) {
		rejection, err = b.checkExchange(ctx, l, append(others, planned))
		return planned, rejection, err
	}
	reversals, err := unbookedReversals(ctx, b)
	if err == nil {
		planned, err = b.withPostings(ctx, planned)
	}
	if err != nil || !b.Original.Leg(payment.PayerLeg).OnRail() { // The return of a payout takes nothing from its fees and splits.
		return planned, nil, err
	}
	return planned, checkReversals(b.Original, reversals, append(others, planned)), nil
}

// Left returns what no draw has taken or reserved of a leg.
func (b *Book) Left(ctx context.Context, l *payment.Leg) (money.Amount, error) {
	states, err := b.all(ctx)
	return payment.Left(l, drawsOf(states)), err
}

// DrawsOnLeg returns every reservation of a correction or a recovery on a leg, oldest first, also those that have failed.
func (b *Book) DrawsOnLeg(ctx context.Context, leg string) ([]State, error) {
	states, err := b.all(ctx)
	return slices.DeleteFunc(states, func(s State) bool { return s.Leg != leg }), err
}

// Started reports whether the payment of a draw exists.
func (s State) Started() bool { return s.transfer != nil }

// Void reports whether a draw has moved no money and will move none.
func (s State) Void() bool { return s.void }

// Unresolved reports whether it is still open what a draw moves.
func (s State) Unresolved() bool { return !s.void && s.Status.State != contract.Committed }
