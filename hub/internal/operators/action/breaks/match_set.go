package breaks

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/books/reconcile"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/ops"
)

// isSet reports whether a match must add up. That of one row to another payment need not: a new break opens for its difference.
func (b *RowBooking) isSet(cases []ops.BreakCase) bool {
	if b.As != contract.BookMatch {
		return false
	}
	first := cases[0].Break
	namesOwnPayment := first.Item != nil && len(first.Item.OpenRows) > 0 && b.TransactionID == first.TransactionID
	return len(cases) > 1 || len(b.TransactionIDs) > 0 || b.Charge != "" || b.TransactionID == "" || namesOwnPayment
}

// planSet plans the match of the rows and payments of some breaks, with further payments.
func (k *Kinds) planSet(ctx context.Context, r *RowBooking, cases []ops.BreakCase) (plan action.Plan, err error) {
	if k.Reconciler == nil {
		return plan, ErrCannotReconcile
	}
	set, tenant := reconcile.SetRequest{Breaks: cases, Charge: r.Charge}, cases[0].Tenant
	for _, id := range slices.DeleteFunc(append(r.TransactionIDs, r.TransactionID), func(id string) bool { return id == "" }) {
		t, err := payments.Find(ops.WithTenants(ctx, []string{tenant}), k.Store, id)
		if errors.Is(err, ops.ErrNotFound) {
			return plan, action.NotFound("see payhub payment list", "%s has no payment %q", tenant, action.Short(id)).
				Coded("payment-unknown")
		}
		if err != nil {
			return plan, err
		}
		set.Payments = append(set.Payments, t.TransactionID)
	}
	matcher, err := reconcile.NewMatcher(ctx, k.Reconciler, tenant)
	if err != nil {
		return plan, err
	}
	targets, problem, err := targetsOfSet(ctx, matcher, set)
	if problem != "" && err == nil {
		err = action.Conflict("see payhub break show "+cases[0].ID, "%s", problem)
	}
	return planOfMatches(r, targets), err
}

func targetsOfSet(
	ctx context.Context, m *reconcile.Matcher, set reconcile.SetRequest,
) (all []contract.ActionTarget, problem string, _ error) {
	for _, c := range set.Breaks {
		kind := contract.BookMatch
		if c.Break.Kind == ops.BreakMissingInStatement { // It only names its payment, and the next run clears it.
			kind = contract.BookWriteOff
		}
		if problem := whyNotBookable(c, kind); problem != "" {
			return nil, "break " + c.ID + " cannot be matched: " + problem, nil
		}
	}
	parts, problem, err := m.Plan(ctx, set)
	if problem != "" || err != nil {
		return nil, problem, err
	}
	for _, c := range set.Breaks {
		if part := parts[c.ID]; part != nil {
			all = append(all, contract.ActionTarget{Tenant: c.Tenant, Break: c.ID, Message: c.Break.InboxKey, Booking: part})
		}
	}
	return all, "", nil
}

// suggestedSets returns the targets of the suggested sets that still add up. A set whose charge no row states is taken only alone, for
// one of its own breaks and with that charge.
func (k *Kinds) suggestedSets(ctx context.Context, of ops.BreakCase, charge string, limit int) (all []contract.ActionTarget, _ error) {
	sets, err := reconcile.SuggestedSets(ctx, k.Store, of, limit)
	if len(sets) == 0 || err != nil {
		return nil, err
	}
	matcher, err := reconcile.NewMatcher(ctx, k.Reconciler, of.Tenant)
	if err != nil {
		return nil, err
	}
	for _, set := range sets {
		isOwn := set.Has(of.ID)
		if isOwn && charge != "" {
			set.Charge = charge
		}
		if !isOwn && (charge != "" || set.Charge == "") {
			continue
		}
		targets, problem, err := targetsOfSet(ctx, matcher, set)
		if err != nil {
			return nil, err
		}
		if isOwn && problem != "" {
			return nil, action.Conflict("see payhub break show "+of.ID, "%s", problem)
		}
		all = append(all, targets...)
	}
	return all, nil
}

// suggestionInputs asks for the charge of a break's suggested set, if its rows do not state that.
func (k *Kinds) suggestionInputs(ctx context.Context, r *RowBooking) ([]string, error) {
	cases, err := k.bookable(ctx, r)
	if err != nil || r.Charge != "" {
		return nil, err
	}
	sets, err := reconcile.SuggestedSets(ctx, k.Store, cases[0], maxBreaks)
	if len(sets) > 0 && sets[0].Has(cases[0].ID) && sets[0].Charge == "" {
		return []string{"charge"}, err
	}
	return nil, err
}

// addSets checks the sets of an action as wholes, so that none is booked in part, and tells the approver what they add up to.
func (k *Kinds) addSets(ctx context.Context, e *action.Effect, a contract.OperatorAction) error {
	var matcher *reconcile.Matcher
	var sets, rows int
	var paid []contract.MatchedPayment
	var costly []*contract.MatchSet
	charges := money.Amount{Currency: money.Currency(a.Amount.Currency)}
	for rest := a.Targets; len(rest) > 0; {
		first := rest[0].Booking.Set
		if first == nil {
			rest = rest[1:]
			continue
		}
		var err error
		if k.Reconciler == nil {
			return ErrCannotReconcile
		}
		if matcher == nil {
			matcher, err = reconcile.NewMatcher(ctx, k.Reconciler, rest[0].Tenant)
		}
		if err == nil {
			err = k.checkSet(ctx, matcher, rest[:first.Breaks])
		}
		if err != nil {
			return err
		}
		for _, t := range rest[:first.Breaks] {
			rows += len(t.Booking.Set.Rows)
		}
		charge, _ := money.Parse(first.Charge, a.Amount.Currency) // It was validated, or is empty.
		if charge.Minor > volumeOf(first, a.Amount.Currency).Minor/10 {
			costly = append(costly, first)
		}
		sets, paid, charges.Minor, rest = sets+1, append(paid, first.Payments...), charges.Minor+charge.Minor, rest[first.Breaks:]
	}
	if sets == 0 {
		return nil
	}
	if e.Sentence != "" {
		e.Sentence += "; "
	}
	e.Sentence += fmt.Sprintf("no customer's money moves: rows (%d) are matched to payments (%d) that add up to them", rows, len(paid))
	if first := a.Targets[0]; charges.Minor > 0 {
		e.Sentence += fmt.Sprintf(", less %s, which the journal books as the provider's charge", charges)
		e.Move(placeOf(first), contract.EffectParty{Role: string(contract.BookCharge), Tenant: first.Tenant}, charges.Neg())
	}
	if len(paid) > 0 {
		e.Sentence += "; the payments are " + listPayments(paid, a.Amount.Currency)
	}
	for _, set := range costly[:min(len(costly), maxNamed)] {
		charge := contract.Amount{Value: set.Charge, Currency: a.Amount.Currency}
		e.Warn(contract.EffectWarning{Code: "large-charge", Amount: charge},
			"; the charge of %s %s is more than a tenth of its payments of %s, so check that no row is missing",
			charge.Value, charge.Currency, volumeOf(set, charge.Currency))
	}
	return nil
}

// maxNamed bounds the payments, and the large charges, that the effect of an action names.
const maxNamed = 10

// volumeOf adds up the payments of a set without their signs, because a provider may charge for both directions.
func volumeOf(set *contract.MatchSet, currency string) money.Amount {
	sum := money.Amount{Currency: money.Currency(currency)}
	for _, p := range set.Payments {
		amount, _ := money.ParseSigned(p.Amount, currency) // The plan has written it.
		sum.Minor += max(amount.Minor, -amount.Minor)
	}
	return sum
}

func listPayments(all []contract.MatchedPayment, currency string) string {
	var named []string
	for _, p := range all[:min(len(all), maxNamed)] {
		named = append(named, fmt.Sprintf("%s (%s %s)", p.TransactionID, p.Amount, currency))
	}
	list := strings.Join(named, ", ")
	if len(all) > maxNamed {
		list += fmt.Sprintf(" and %d more", len(all)-maxNamed)
	}
	return list
}

// checkSet plans a set again, and rejects it unless it has the same rows and payments.
func (k *Kinds) checkSet(ctx context.Context, matcher *reconcile.Matcher, targets []contract.ActionTarget) (err error) {
	var ids []string
	for _, t := range targets {
		ids = append(ids, t.Break)
	}
	set := reconcile.SetRequest{Charge: targets[0].Booking.Set.Charge}
	for _, p := range targets[0].Booking.Set.Payments {
		set.Payments = append(set.Payments, p.TransactionID)
	}
	if set.Breaks, err = k.selected(ctx, Selection{IDs: ids}); err != nil {
		return err
	}
	now, problem, err := targetsOfSet(ctx, matcher, set)
	isSame := func(a, b contract.ActionTarget) bool { return reflect.DeepEqual(a.Booking.Set, b.Booking.Set) }
	switch {
	case err != nil:
		return err
	case problem == "" && !slices.EqualFunc(now, targets, isSame):
		problem = "the rows or the payments of the match have changed"
	case problem == "":
		return nil
	}
	return action.Conflict("request the match again", "%s", problem)
}

// withWholeSets adds the other breaks of the sets that some breaks are booked in.
func (k *Kinds) withWholeSets(ctx context.Context, cases []ops.BreakCase) ([]ops.BreakCase, error) {
	var ids []string
	byTenant := map[string][]ops.Booking{}
	for _, c := range cases {
		if _, isRead := byTenant[c.Tenant]; !isRead {
			all, err := ops.NewBookings(k.Store).List(ctx, c.Tenant)
			if err != nil {
				return nil, err
			}
			byTenant[c.Tenant] = slices.DeleteFunc(all, func(b ops.Booking) bool { return b.Set == nil })
		}
		parts := byTenant[c.Tenant]
		own := slices.IndexFunc(parts, func(b ops.Booking) bool { return b.Break == c.ID })
		for _, b := range parts {
			if own >= 0 && b.Set.ID == parts[own].Set.ID {
				ids = append(ids, b.Break)
			}
		}
		ids = append(ids, c.ID)
	}
	return k.selected(ctx, Selection{IDs: ids})
}
