package refund

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// search finds the present holders of the money that a reversal takes back.
type search struct {
	id string
	// found has the book of each payment in which holdings must be reserved, by its id.
	found    map[string]*Book
	holdings []payment.Holding
	// atPosition is a correction that has given some of the money back to the rail's position.
	atPosition string
}

// neverCameError means that a reversal needs money which a correction has taken off the rail's position already.
type neverCameError struct{ correction string }

func (e neverCameError) Error() string {
	return "the correction " + e.correction + " says that this money never came. Undo that, and report the reversal again"
}

// reserveFollowing reserves a reversal whose money corrections have moved, or that exceeds what refunds have left. It reserves nothing
// and returns false if some of the money is nowhere, unless an operator has confirmed the reversal. That rest is then a receivable.
func reserveFollowing(ctx context.Context, b *Book, r payment.Return, wanted payment.Refund, states []State) (payment.Refund, bool, error) {
	draws := drawsOf(states)
	planned, beyond := payment.PlanReversal(b.Original, wanted, draws, r.Amount)
	s := &search{id: wanted.TransactionID, found: map[string]*Book{}}
	var shortfalls []money.Amount
	planned.FollowedParts = map[string]int64{}
	for i := range b.Original.Legs {
		l := &b.Original.Legs[i]
		isCorrected := slices.ContainsFunc(draws, func(d payment.Refund) bool { return d.Leg == l.ID })
		if l.Side != payment.Credit || !isCorrected {
			continue
		}
		own := min(planned.Parts[l.ID], payment.Left(l, draws).Minor)
		missing, err := s.passedOn(ctx, b, states, l.ID, planned.Parts[l.ID]-own)
		if err != nil {
			return planned, false, err
		}
		planned.Parts[l.ID], planned.FollowedParts[l.ID] = own, planned.Parts[l.ID]-own
		shortfalls = append(shortfalls, money.Amount{Minor: missing, Currency: l.Amount.Currency})
	}
	beyond, err := s.cameBack(ctx, b, beyond)
	if err != nil {
		return planned, false, err
	}
	shortfalls = slices.DeleteFunc(append(shortfalls, beyond), func(a money.Amount) bool { return !a.IsPositive() })
	if len(shortfalls) > 0 && s.atPosition != "" {
		return planned, false, neverCameError{s.atPosition}
	}
	if len(shortfalls) > 0 && !r.Confirmed {
		return planned, false, nil
	}
	if planned, err = b.withPostings(ctx, planned); err != nil {
		return planned, false, err
	}
	if err := s.reserve(ctx, wanted.Tenant); err != nil {
		return planned, false, err
	}
	planned.Followed = s.holdings
	for _, amount := range shortfalls {
		planned.Followed = append(planned.Followed, payment.Shortfall(wanted.Tenant, amount))
	}
	return planned, true, b.put(ctx, entryReserved, planned)
}

// passedOn takes some minor units from the payments that have moved the money of a book's leg. It returns how many it has not found.
func (s *search) passedOn(ctx context.Context, b *Book, states []State, leg string, minor int64) (missing int64, err error) {
	for _, draw := range states {
		if minor == 0 {
			break
		}
		if draw.void || draw.TransactionID == s.id || draw.Parts[leg] == 0 {
			continue
		}
		staysAtHub := draw.Leg != "" || draw.ToSuspense
		if staysAtHub && draw.Unresolved() {
			return 0, fmt.Errorf("its money is being moved by the payment %s", draw.TransferID)
		}
		if draw.transfer == nil {
			continue
		}
		if terms := draw.transfer.Terms; !terms.PassesOn() && terms.Kind != payment.KindRecovery {
			continue
		}
		if minor, err = s.take(ctx, b.service, draw.transfer, minor); err != nil {
			return 0, err
		}
	}
	return minor, nil
}

// take takes some minor units from those whom a payment has credited.
func (s *search) take(ctx context.Context, service *Service, p *payment.Payment, minor int64) (missing int64, err error) {
	b, err := service.OfRecorded(ctx, p)
	if err != nil {
		return 0, err
	}
	if err := b.update(ctx, func() error { return nil }); err != nil { // An expired payment gets its journal before that is read.
		return 0, err
	}
	states, err := b.all(ctx)
	if err != nil {
		return 0, err
	}
	// An earlier attempt may have reserved here, and is replaced.
	states = slices.DeleteFunc(states, func(draw State) bool { return draw.TransactionID == s.id || draw.ByFlow })
	reversals := slices.DeleteFunc(slices.Clone(states), func(d State) bool { return d.transfer == nil || d.transfer.Terms.ReturnOf == "" })
	for _, share := range payment.SharesBesidePayee(b.Original, minor, drawsOf(reversals)) {
		part := min(share.Minor, minor)
		missing, err := s.takeLeg(ctx, b, states, b.Original.Leg(share.Leg), part)
		if err != nil {
			return 0, err
		}
		minor -= part - missing
	}
	return s.takeLeg(ctx, b, states, b.Original.Leg(payment.PayeeLeg), minor)
}

// takeLeg takes some minor units from the account of a credit, and then from those to which it was corrected.
func (s *search) takeLeg(ctx context.Context, b *Book, states []State, held *payment.Leg, minor int64) (missing int64, err error) {
	hasHolder := payment.IsHolding(b.Original, held) || held.Debtor != ""
	if own := min(minor, payment.Left(held, drawsOf(states)).Minor); own > 0 && hasHolder {
		holding := payment.HoldingOf(b.Original, held, own)
		if held.Debtor != "" { // The money has paid that account's debt.
			debtor := held.DebtorLeg()
			holding.Place, holding.Role, holding.Account = debtor.Place, debtor.Role, debtor.Account
		}
		if holding.Posting, err = b.reversiblePosting(ctx, s.id, held, own); err != nil {
			return 0, err
		}
		s.found[holding.Of.ID], s.holdings = b, append(s.holdings, holding)
		minor -= own
	}
	if held.Role == payment.RolePosition && payment.Left(held, drawsOf(states)).IsPositive() {
		s.atPosition = b.Original.Terms.TransactionID
	}
	return s.passedOn(ctx, b, states, held.ID, minor)
}

// cameBack takes an amount from the payments by which the rail has returned refunds, and returns the rest.
func (s *search) cameBack(ctx context.Context, b *Book, amount money.Amount) (money.Amount, error) {
	if !amount.IsPositive() {
		return amount, nil
	}
	items, err := b.returnedRefunds(ctx)
	if err != nil {
		return amount, err
	}
	for _, item := range items {
		if payment.IsVoid(item) || item.Leg(payment.PayeeLeg).Amount.Currency != amount.Currency {
			continue
		}
		if item.Status().State != contract.Committed { // Its credit may still go to suspense.
			return amount, fmt.Errorf("its money is coming back by the payment %s", item.Terms.TransactionID)
		}
		if amount.Minor, err = s.take(ctx, b.service, item, amount.Minor); err != nil {
			return amount, err
		}
	}
	return amount, nil
}

// reserve reserves the holdings. If one of their journals has grown since it was read, the search must start again.
func (s *search) reserve(ctx context.Context, tenant string) error {
	for _, draw := range payment.DrawsOf(s.holdings, tenant, s.id) {
		if err := s.found[draw.Of.ID].put(ctx, entryReserved, draw); err != nil {
			return err
		}
	}
	return nil
}
