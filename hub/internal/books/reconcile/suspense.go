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
	// isFormer reports that the settings no longer name the account. It may have other money, but must still have that of its items.
	isFormer bool
}

// isUncertain reports whether the run cannot tell if the account agrees.
func (b *suspenseBalance) isUncertain() bool {
	difference := amount{Minor: b.Books.Minor - b.Open.Minor}.abs().Minor
	return b.Unread || b.Moving > 0 && difference <= b.Moving
}

// suspenseAccounts are the balances of a run.
type suspenseAccounts []*suspenseBalance

// find returns nil unless an account is compared in a currency.
func (all suspenseAccounts) find(account string, currency money.Currency) *suspenseBalance {
	for _, b := range all {
		if b.Account == account && b.Open.Currency == currency {
			return b
		}
	}
	return nil
}

// loadSuspense compares the suspense accounts as they are now. It reads the books, then the open items, and last the payments in
// flight, so that these include every payment that has changed between the first two.
func (r *run) loadSuspense(ctx context.Context) error {
	all, err := r.readSuspenseBalances(ctx)
	if err != nil || len(all) == 0 {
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
	for _, b := range all {
		currency := b.Open.Currency
		key, id := "suspense account for "+string(currency), ""
		if b.isFormer {
			key, id, b.Books.Minor = "former "+key, b.Account, min(b.Books.Minor, b.Open.Minor)
		}
		switch {
		case b.Unread, b.Books == b.Open:
		case b.isUncertain():
			r.warn(fmt.Sprintf("the suspense account for %s differs from its open items, which payments in flight may explain", currency))
		default: // The day's close keeps this, even if the break is dismissed.
			r.warn(fmt.Sprintf("the suspense account has %s, and its open items have %s", b.Books.money(), b.Open.money()))
		}
		r.scratch.add(key, suspenseItem, id, true, b)
	}
	return r.scratch.err
}

func (r *run) readSuspenseBalances(ctx context.Context) (suspenseAccounts, error) {
	var all suspenseAccounts
	for _, code := range slices.Sorted(maps.Keys(r.suspense)) {
		all = append(all, &suspenseBalance{Account: r.suspense[code], Open: amount{0, money.Currency(code)}})
	}
	err := r.history.EachInSuspense(ctx, r.tenant, func(s ops.Suspense) {
		if all.find(s.Account, s.Remaining.Currency) == nil {
			all = append(all, &suspenseBalance{Account: s.Account, Open: amount{0, s.Remaining.Currency}, isFormer: true})
		}
	})
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		currency := b.Open.Currency
		read := r.system.Balance(ctx, ams.Account(b.Account))
		balance, ok := read.Value()
		if _, rejected := read.Rejection(); !ok && !rejected {
			return nil, fmt.Errorf("read the balance of the suspense account for %s: %w", currency, read.Err())
		}
		b.Books = amount(balance.Ledger)
		if b.Unread = b.Books.Currency != currency; b.Unread {
			r.warn(fmt.Sprintf("the suspense account for %s was not compared: the account system gives no balance of it in that currency", currency))
		}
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
		detail := fmt.Sprintf("the suspense account has %s that no open item accounts for", difference.money()) +
			". If it has other uses, name another in suspenseAccounts"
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
