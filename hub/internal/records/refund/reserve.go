package refund

import (
	"cmp"
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Plan returns the reservation that [Book.Reserve] would make now, or why it could not.
func (b *Book) Plan(ctx context.Context, wanted lineage.Request) (payment.Refund, *payment.Rejection, error) {
	l, policy, err := b.Read(ctx)
	if err != nil {
		return payment.Refund{}, nil, err
	}
	planned, rejection := l.Plan(wanted, policy)
	return planned, rejection, nil
}

// Read returns all that a plan needs.
func (b *Book) Read(ctx context.Context) (*lineage.Lineage, lineage.Policy, error) {
	policy, err := b.policy(ctx)
	if err != nil {
		return nil, policy, err
	}
	l, err := b.Lineage(ctx)
	return l, policy, err
}

func (b *Book) policy(ctx context.Context) (policy lineage.Policy, err error) {
	policy.IsLoan = amscall.IsLoan
	first, err := sourceOf(ctx, b)
	if err != nil {
		return policy, err
	}
	if first != b && payment.Returned(first.Original).IsPositive() {
		refunded, err := first.Lineage(ctx)
		if err != nil {
			return policy, err
		}
		policy.Overpaid = refunded.Shortfall()
	}
	policy.Unbooked, err = b.unbookedReversals(ctx, first.Original)
	tenants := b.service.tenants
	if tenants == nil { // Such a service makes no refunds.
		return policy, err
	}
	owner, _ := tenants.Get(b.tenant())
	payer := b.Original.Leg(payment.PayerLeg)
	policy.RailIsGone = payer.OnRail() && !owner.MayRouteTo(payer.Rail)
	for _, l := range b.Original.Legs {
		isOthersFee := l.Bearer != "" && l.Tenant != b.tenant()
		if charger, _ := tenants.Get(l.Tenant); isOthersFee && !charger.Fees.Refundable {
			policy.KeeperOfFees = l.Tenant
		}
	}
	return policy, err
}

// Reserve reserves a draw, and returns it with its parts. Reserving the same id again returns the first reservation, so that the
// reservation and its payment never have different amounts. Only a refund may change, until its payment starts.
func (b *Book) Reserve(ctx context.Context, wanted lineage.Request) (r payment.Refund, rejection *payment.Rejection, err error) {
	if err := restored.CheckReservation(ctx, b.service.engine, b.madeAt); err != nil { // A backup lacks the later draws.
		return r, nil, err
	}
	if rejection := payment.Refundable(b.Original); rejection != nil && wanted.Kind == lineage.Refund { // That needs no journal.
		return r, cmp.Or(lineage.Unread(b.Original, nil).Unrefundable(lineage.Policy{}), rejection), nil
	}
	b.noteStarter(ctx, wanted.ID)
	err = b.update(ctx, func() error {
		r, rejection, err = b.reserve(ctx, wanted)
		return err
	})
	return r, rejection, err
}

func (b *Book) reserve(ctx context.Context, wanted lineage.Request) (payment.Refund, *payment.Rejection, error) {
	if own := b.find(wanted.ID); own != nil && own.Amount.IsPositive() {
		if stays, rejection, err := b.checkRepeat(ctx, own, wanted); stays || rejection != nil || err != nil {
			return own.Refund, rejection, err
		}
	}
	policy, err := b.policy(ctx)
	if err != nil {
		return payment.Refund{}, nil, err
	}
	if unread := b.unread(); unread != nil && wanted.Kind == lineage.Refund {
		if planned, rejection := unread.Plan(wanted, policy); rejection == nil {
			return planned, nil, b.put(ctx, entryReserved, planned)
		}
	}
	l, err := b.recount(ctx, wanted.ID)
	if err != nil {
		return payment.Refund{}, nil, err
	}
	planned, rejection := l.Plan(wanted, policy)
	switch holder := b.related[wanted.Holder]; {
	case rejection != nil && holder != nil: // An earlier attempt may have reserved there.
		return planned, rejection, holder.Free(ctx, wanted.ID)
	case rejection != nil:
		return planned, rejection, nil
	case holder != nil:
		return planned, nil, b.putFollowing(ctx, planned)
	}
	return planned, nil, b.put(ctx, entryReserved, planned)
}

// checkRepeat reports whether a request gets the reservation that its id has already.
func (b *Book) checkRepeat(ctx context.Context, own *reservation, wanted lineage.Request) (stays bool, _ *payment.Rejection, _ error) {
	mayChange := wanted.Kind == lineage.Refund
	isSame := !mayChange || own.TransferID == wanted.TransferID && own.Amount == wanted.Amount && own.Fees == wanted.Fees
	if isSame && !own.freed {
		return true, nil, nil
	}
	switch _, err := b.service.engine.Lookup(ctx, transferKey(own.Refund)); {
	case err == nil && isSame: // Its payment is ABORTED, and starting it again changes nothing.
		return true, nil, nil
	case err == nil:
		return false, &payment.Rejection{Code: contract.CodeReferenceConflict, Reason: "the refund was started before with other terms"}, nil
	case !errors.Is(err, sdk.ErrNotFound):
		return false, nil, err
	case !mayChange, len(own.Further()) > 0:
		return false, &payment.Rejection{Code: contract.CodeLimitExceeded, Reason: "its reservation has ended, or has another amount"}, nil
	}
	return false, nil, nil
}

// unread returns the lineage that the book's own journal gives. It is nil if that cannot prove that a refund fits: a freed draw may
// have succeeded late, and a debt may be written off.
func (b *Book) unread() *lineage.Lineage {
	if len(payment.Receivables(b.Original)) > 0 {
		return nil
	}
	var reserved []payment.Refund
	for _, r := range b.refunds {
		if r.freed {
			return nil
		}
		reserved = append(reserved, r.Refund)
	}
	return lineage.Unread(b.Original, reserved)
}

// recount reads the lineage, and brings the journal up to date, except for one draw. It frees the void draws, and reserves those again
// that a late success has reopened.
func (b *Book) recount(ctx context.Context, except string) (*lineage.Lineage, error) {
	l, err := b.Lineage(ctx)
	if err != nil {
		return nil, err
	}
	for _, d := range l.Without(except).Draws {
		switch own := b.find(d.TransactionID); {
		case own.freed && d.Counts() && own.Amount.IsPositive():
			err = b.put(ctx, entryReserved, own.Refund)
		case !own.freed && !d.Counts():
			err = b.put(ctx, entryFreed, own.Refund)
		}
		if err != nil {
			return nil, err
		}
	}
	return l, nil
}

// putFollowing reserves a draw at the later holders of the payment's money, and then in the payment itself. It returns
// sdk.ErrJournalMoved if one of those journals has grown since the lineage was read.
func (b *Book) putFollowing(ctx context.Context, planned payment.Refund) error {
	for _, draw := range planned.Further() {
		holder := b.related[draw.Of.ID]
		read := holder.length
		if err := cmp.Or(holder.unreadable, holder.open(ctx)); err != nil {
			return err
		}
		if holder.length != read {
			return sdk.ErrJournalMoved
		}
		if err := holder.put(ctx, entryReserved, draw); err != nil {
			return err
		}
	}
	return b.put(ctx, entryReserved, planned)
}

// ReserveWith is [Book.Reserve] for a recovery that takes its money from what a payment has credited. It reserves both.
func (b *Book) ReserveWith(ctx context.Context, wanted lineage.Request, source *Book) (payment.Refund, *payment.Rejection, error) {
	part := lineage.Request{Kind: wanted.Kind, ID: wanted.ID, Leg: payment.PayeeLeg, Amount: wanted.Amount}
	wanted.From = []payment.Holding{payment.HoldingOf(source.Original, source.Original.Leg(part.Leg), part.Amount.Minor)}
	if payment.SourceOf(source.Original) == payment.SourceOf(b.Original) { // The undoing of a recovery has both the debt and the money.
		return b.Reserve(ctx, wanted)
	}
	if r, rejection, err := source.Reserve(ctx, part); rejection != nil || err != nil {
		return r, rejection, err
	}
	r, rejection, err := b.Reserve(ctx, wanted)
	if rejection != nil {
		err = source.Free(ctx, wanted.ID)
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

// Has reports whether a draw was ever reserved.
func (b *Book) Has(id string) bool { return b.find(id) != nil }
