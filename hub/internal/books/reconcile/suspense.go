package reconcile

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
)

// suspenseBalance compares a suspense account with its open items.
type suspenseBalance struct {
	Account string
	// Books is the account's balance, and Open the sum of its Items.
	Books, Open amount
	Items       int64
	// Moving is what payments in flight may have added or taken. Unread reports that the account system gave no balance.
	Moving int64
	Unread bool
}

// isUncertain reports whether the run cannot tell if the account agrees.
func (b *suspenseBalance) isUncertain() bool {
	difference := amount{Minor: b.Books.Minor - b.Open.Minor}.abs().Minor
	return b.Unread || b.Moving > 0 && difference <= b.Moving
}

// suspenseAccounts are the balances of a run, by currency.
type suspenseAccounts map[money.Currency]*suspenseBalance

// find returns nil unless an account is the one for a currency.
func (all suspenseAccounts) find(account string, currency money.Currency) *suspenseBalance {
	if b := all[currency]; b != nil && b.Account == account {
		return b
	}
	return nil
}

// loadSuspense compares the suspense accounts as they are now. It reads the books, then the open items, and last the payments in
// flight, so that these include every payment that has changed between the first two.
func (r *run) loadSuspense(ctx context.Context) error {
	if len(r.suspense) == 0 {
		return nil
	}
	all, err := r.readSuspenseBalances(ctx)
	if err != nil {
		return err
	}
	if err := r.catchUp(ctx); err != nil {
		return err
	}
	err = r.history.EachInSuspense(ctx, r.tenant, func(s ops.Suspense) {
		if b := all.find(s.Account, s.Remaining.Currency); b != nil {
			b.Open.Minor, b.Items = b.Open.Minor+s.Remaining.Minor, b.Items+1
		}
	})
	if err != nil {
		return err
	}
	if err := r.addMovingSuspense(ctx, all); err != nil {
		return err
	}
	for _, currency := range slices.Sorted(maps.Keys(all)) {
		b := all[currency]
		switch {
		case b.Unread, b.Books == b.Open:
		case b.isUncertain():
			r.warn(fmt.Sprintf("the suspense account for %s differs from its open items, which payments in flight may explain", currency))
		default: // The day's close keeps this, even if the break is dismissed.
			r.warn(fmt.Sprintf("the suspense account has %s, and its open items have %s", b.Books.money(), b.Open.money()))
		}
		r.scratch.add("suspense account for "+string(currency), suspenseItem, "", true, b)
	}
	return r.scratch.err
}

func (r *run) readSuspenseBalances(ctx context.Context) (suspenseAccounts, error) {
	all := suspenseAccounts{}
	for _, code := range slices.Sorted(maps.Keys(r.suspense)) {
		currency := money.Currency(code)
		read := r.system.Balance(ctx, ams.Account(r.suspense[code]))
		balance, ok := read.Value()
		if _, rejected := read.Rejection(); !ok && !rejected {
			return nil, fmt.Errorf("read the balance of the suspense account for %s: %w", currency, read.Err())
		}
		b := &suspenseBalance{Account: r.suspense[code], Books: amount(balance.Ledger), Open: amount{0, currency}}
		if b.Unread = b.Books.Currency != currency; b.Unread {
			r.warn(fmt.Sprintf("the suspense account for %s was not compared: the account system gives no balance of it in that currency", currency))
		}
		all[currency] = b
	}
	return all, nil
}

// addMovingSuspense adds up the legs of the payments that are not final, or have changed since the run began.
func (r *run) addMovingSuspense(ctx context.Context, all suspenseAccounts) error {
	began, seen := r.began.UnixMilli(), map[int64]bool{}
	visit := func(t *ops.PaymentRecord) error {
		p := r.paymentOf(t)
		if p.State.Final() && p.Changed < began || seen[p.Instance] {
			return nil
		}
		for _, l := range p.Legs {
			if b := all.find(l.Account, l.Amount.Currency); b != nil && l.Tenant == r.tenant {
				b.Moving, seen[p.Instance] = b.Moving+l.Amount.abs().Minor, true
			}
		}
		return nil
	}
	if err := r.payments.Unfinished(ctx, r.tenant, began, visit); err != nil {
		return err
	}
	return r.payments.Started(ctx, r.tenant, ops.Period{From: began, To: math.MaxInt64}, visit)
}

// judgeSuspense reports a difference. Each amount is a break of its own, so that a dismissal hides no further difference.
func judgeSuspense(g *group, v *verdict) {
	for _, b := range g.suspense {
		if b.isUncertain() {
			v.inFlight = true // an open break stays
			continue
		}
		difference := amount{b.Books.Minor - b.Open.Minor, b.Open.Currency}
		if difference.Minor == 0 {
			continue
		}
		detail := fmt.Sprintf("the suspense account has %s that no open item accounts for", difference.money())
		if difference.Minor < 0 {
			detail = fmt.Sprintf("the suspense account lacks %s of its open items", difference.abs().money())
		}
		f := newFinding(g, nil, ops.BreakSuspense, sourceBooks, "", detail)
		f.found(b.Books)
		f.Amount, f.Currency, f.Account = b.Open.money().Decimal(), string(b.Open.Currency), b.Account
		f.Evidence, f.subject, f.carried = fmt.Sprint("open items: ", b.Items), difference.money().Decimal(), true
		v.findings = append(v.findings, f)
	}
}
