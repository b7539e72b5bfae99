package ops

import (
	"context"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// Suspense is the money that a payment has put in one suspense account.
type Suspense struct {
	Tenant  string       `json:"tenantId"`
	Account string       `json:"account"`
	Amount  money.Amount `json:"amount"`
	// Remaining is what no exit has taken from the account, or what has come back since.
	Remaining money.Amount `json:"remaining"`
	// Free is Remaining without the exits that are under way, and without what a reversal has lacked.
	Free money.Amount `json:"-"`
	// Assignable is true if some of it is free.
	Assignable bool           `json:"assignable"`
	Exits      []SuspenseExit `json:"exits"`
}

// SuspenseExit is an assignment, a refund or a reversal that is not ABORTED. The refund of an assignment has a negative amount.
type SuspenseExit struct {
	TransactionID string       `json:"transactionId"`
	InstanceKey   int64        `json:"processInstanceKey,string"`
	State         string       `json:"state"`
	Amount        money.Amount `json:"amount"`
	// Account is the one that is credited. It is empty if the money goes back over a rail.
	Account string `json:"account,omitempty"`
}

// suspenseReason is a part of the reason of a payment that has gone to suspense.
const suspenseReason = "is in the suspense account"

// AddSuspense sets what is left of a payment's money in suspense. The payment's own journal does not know how its exits have ended.
func (s *Store) AddSuspense(ctx context.Context, t *Transfer) error {
	if t.Payment == nil || len(lineage.InSuspense(t.Payment)) == 0 {
		return nil
	}
	l, err := s.loadLineage(ctx, t.Payment)
	if err != nil {
		return err
	}
	if t.Details.Suspense = l.suspense(ctx); len(t.Details.Suspense) > 0 && !inSuspense(t) {
		t.Reason = strings.Replace(t.Reason, suspenseReason, "has since left the suspense account", 1)
	}
	return nil
}

// OpenSuspense lists the payments of a period that still have money in suspense, oldest first. A page may be short before the last one.
func (s *Store) OpenSuspense(ctx context.Context, started Period, p Page) (List[Transfer], error) {
	return openMoney[Transfer]{s, maySuspend, ifInSuspense}.list(ctx, started, p)
}

func ifInSuspense(ctx context.Context, t Transfer, l storedLineage) []Transfer {
	if t.Details.Suspense = l.suspense(ctx); !inSuspense(&t) {
		return nil
	}
	return []Transfer{t}
}

// ifAwaitingOperator is ifInSuspense that also describes the money which a flow has left in escrow.
func ifAwaitingOperator(ctx context.Context, t Transfer, l storedLineage) []Transfer {
	t.Details.Suspense = l.suspense(ctx)
	for _, left := range l.Stranded() {
		if credit := left.Credit; inScope(ctx, credit.Tenant) {
			t.Details.Suspense = append(t.Details.Suspense, Suspense{
				Tenant: credit.Tenant, Account: credit.Account, Amount: credit.Amount, Remaining: left.Amount, Free: left.Amount,
				Exits: l.exits(ctx, credit),
			})
		}
	}
	if !inSuspense(&t) {
		return nil
	}
	return []Transfer{t}
}

func inSuspense(t *Transfer) bool {
	return slices.ContainsFunc(t.Details.Suspense, func(s Suspense) bool { return s.Remaining.IsPositive() })
}

// suspense adds up the payment's legs in each suspense account of the context's tenants.
func (l storedLineage) suspense(ctx context.Context) (all []Suspense) {
	for _, leg := range lineage.InSuspense(l.Payment) {
		if !inScope(ctx, leg.Tenant) {
			continue
		}
		none := money.Amount{Currency: leg.Amount.Currency}
		i := slices.IndexFunc(all, func(s Suspense) bool {
			return s.Tenant == leg.Tenant && s.Account == leg.Account && s.Amount.Currency == none.Currency
		})
		if i < 0 {
			i = len(all)
			all = append(all, Suspense{Tenant: leg.Tenant, Account: leg.Account, Amount: none, Remaining: none, Free: none, Exits: []SuspenseExit{}})
		}
		s := &all[i]
		s.Amount.Minor += leg.Amount.Minor
		s.Remaining.Minor += l.Leg(leg.ID).Held.Minor
		s.Free.Minor += l.Most(lineage.Request{Kind: lineage.Assignment, Leg: leg.ID}, lineage.Policy{}).Minor
		s.Assignable, s.Exits = s.Free.IsPositive(), append(s.Exits, l.exits(ctx, leg)...)
	}
	return all
}

func (l storedLineage) exits(ctx context.Context, leg *payment.Leg) (all []SuspenseExit) {
	add := func(d lineage.Draw, minor int64) {
		if t, isVisible := l.visibleRow(ctx, d.Lineage); isVisible && isExit(d) {
			amount := money.Amount{Minor: minor, Currency: leg.Amount.Currency}
			all = append(all, SuspenseExit{t.TransactionID, t.InstanceKey, t.State, amount, t.Details.Payee.Account})
		}
	}
	for _, d := range l.Select(func(d lineage.Draw) bool { return l.Taken(d, leg.ID) > 0 }) {
		add(d, l.Taken(d, leg.ID))
		for _, undo := range d.Undoings() {
			add(undo, -undo.Amount.Minor)
		}
	}
	return all
}

func isExit(d lineage.Draw) bool { return d.Status.State != contract.Aborted }
