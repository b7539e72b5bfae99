package fineract

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/wire"
)

// holdSearch is one run of HeldBefore.
type holdSearch struct {
	*core
	latest time.Time
	found  []ams.HeldAmount
	states map[ams.Reference]ams.State
	trails map[period][]prepared
}

// mostHeldFirst orders the accounts by what is on hold. It is null on an account that never had a hold.
const mostHeldFirst = "coalesce(sa.total_savings_amount_on_hold,0) desc,sa.id"

// holding lists the accounts that have something on hold. Where Fineract cannot sort by that, it reads every account.
func (c *core) holding(ctx context.Context) (accounts []savings, err error) {
	for _, order := range []string{mostHeldFirst, byAccountID} {
		accounts = nil
		err = c.eachAccount(ctx, order, func(s savings) error {
			held := rational(s.OnHold).Sign() > 0
			if !held && order == mostHeldFirst {
				return errEnough
			}
			if held && c.addressable(s) {
				accounts = append(accounts, s)
			}
			return nil
		})
		if err == nil {
			break
		}
	}
	return accounts, err
}

// HeldBefore lists the holds that are open, account by account; the guard applies the time and the limit. An account that cannot be
// searched makes the list incomplete, and does not hide the others.
func (c *core) HeldBefore(ctx context.Context, before time.Time, _ int) ams.Outcome[[]ams.HeldAmount] {
	h := holdSearch{core: c, states: map[ams.Reference]ams.State{}, trails: map[period][]prepared{}}
	h.latest = before.AddDate(0, 0, 1) // the tenant's day may be ahead
	var failed []error
	accounts, err := c.holding(ctx)
	for _, s := range accounts {
		if err = cmp.Or(err, ctx.Err()); err != nil {
			break
		}
		if err := h.account(ctx, s); err != nil {
			failed = append(failed, fmt.Errorf("savings account %d: %w", s.ID, err))
		}
	}
	switch {
	case err != nil:
		return ams.NotSent[[]ams.HeldAmount](err)
	case len(failed) > 0:
		return ams.NotSent[[]ams.HeldAmount](&ams.IncompleteHolds{Found: h.found, Cause: fmt.Errorf("%d accounts could not be searched, first %w", len(failed), failed[0])})
	}
	return ams.Done(h.found)
}

// open reads an account's open holds. It returns those that name their reference, and the ids of the interoperation holds by amount and
// day. It reads no further back than the holds that make up the amount on hold.
func (h *holdSearch) open(ctx context.Context, s savings) (named []ams.HeldAmount, groups map[ams.HeldAmount][]int64, err error) {
	isOpen := func(t transaction) bool { return !t.Reversed && t.ReleaseID == 0 }
	unexplained, rows := rational(s.OnHold), 0
	read := h.history(ctx, s, search{types: []int{typeHold}, keep: isOpen, last: func(t transaction) bool {
		if isOpen(t) {
			unexplained.Sub(unexplained, rational(t.Amount))
		}
		// A hold that is newer than the account's total can make up the sum too, so the rest of the page is still read.
		rows++
		return unexplained.Sign() <= 0 && rows%historyPage == 0
	}})
	holds, _ := read.Value()
	groups = map[ams.HeldAmount][]int64{}
	for _, t := range holds {
		amount, err := wire.Amount(t.Amount, s.Currency.Code)
		if err != nil || !t.Date.Before(h.latest) { // payhub holds no other amounts
			continue
		}
		alike := ams.HeldAmount{Account: s.name(), Amount: amount, Placed: t.Date.Time}
		if reference, ours := strings.CutPrefix(t.Reason, holdPrefix); ours {
			alike.Reference = ams.Reference(reference)
			named = append(named, alike)
		} else if t.Reason == "" {
			groups[alike] = append(groups[alike], t.ID)
		}
	}
	return named, groups, read.Err()
}

// account finds the references of an account's open holds.
func (h *holdSearch) account(ctx context.Context, s savings) error {
	named, groups, err := h.open(ctx, s)
	h.found = append(h.found, named...)
	for _, alike := range slices.SortedFunc(maps.Keys(groups), func(a, b ams.HeldAmount) int { return cmp.Compare(groups[a][0], groups[b][0]) }) {
		var unmatched error
		for _, lag := range []int{0, longestLag} {
			unmatched = h.identify(ctx, s, alike, groups[alike], lag)
			if unmatched == nil {
				break
			}
		}
		err = cmp.Or(err, unmatched)
	}
	return err
}

// longestLag is how many days the date of an interoperation hold may be behind the day on which it was placed.
const longestLag = 14

// identify finds the references of the holds with one amount and day: in the index, or else in Fineract's audit trail. The first
// release kept no index, and payments with legs keep none.
func (h *holdSearch) identify(ctx context.Context, s savings, alike ams.HeldAmount, ids []int64, lag int) error {
	references, err := h.indexed(ctx, alike, lag)
	if err != nil {
		return err
	}
	held, _, err := h.collect(ctx, alike, references)
	if err != nil || held >= len(ids) {
		return err
	}
	_, again, err := h.open(ctx, s) // a hold may have ended meanwhile
	ids = slices.DeleteFunc(ids, func(id int64) bool { return !slices.Contains(again[alike], id) })
	if err != nil || held >= len(ids) {
		return err
	}
	audited, foreign, err := h.audited(ctx, s, alike, lag)
	if err != nil {
		return fmt.Errorf("hold %d is not indexed, and the audit trail cannot be read (it needs the permission READ_AUDIT): %w", ids[0], err)
	}
	held, unknown, err := h.collect(ctx, alike, append(references, audited...))
	if missing := len(ids) - held; err == nil && missing > foreign {
		if len(unknown) != missing-foreign {
			return fmt.Errorf("%d of the holds %v cannot be matched to a payment", missing-foreign, ids)
		}
		for _, alike.Reference = range unknown { // of a payment with legs or of another hub, or older than the notes
			h.found = append(h.found, alike)
		}
	}
	return err
}

// collect adds the references that are held to the result, once each. It returns their number, and those that the notes do not know.
func (h *holdSearch) collect(ctx context.Context, alike ams.HeldAmount, references []ams.Reference) (held int, unknown []ams.Reference, err error) {
	for _, alike.Reference = range slices.Compact(slices.Sorted(slices.Values(references))) {
		state, seen := h.states[alike.Reference]
		if !seen {
			queried := h.guard.Status(ctx, alike.Reference)
			status, _ := queried.Value()
			if err := queried.Err(); err != nil {
				return 0, nil, err
			}
			if state, h.states[alike.Reference] = status.State, status.State; state == ams.StateHeld {
				h.found = append(h.found, alike)
			}
		}
		switch state {
		case ams.StateHeld:
			held++
		case ams.StateNone:
			unknown = append(unknown, alike.Reference)
		}
	}
	return held, unknown, nil
}

// traceHold is Trace for a hold or its release. If the books have a hold that fits, the commands are replayed under their keys. That
// is safe: the fee note proves that the guard has admitted the hold, and a release is traced only once it has won the hold's end.
func (c *core) traceHold(ctx context.Context, m guard.Move) ams.Outcome[bool] {
	hold, release := m, m.Operation == ams.OperationRelease
	if release {
		hold = guard.Move{Operation: ams.OperationHold, Reference: m.Target, Account: m.Account, Amount: m.Amount, At: m.At, Quoted: m.Quoted}
		hold.Admitted = m.Admitted
	}
	code := transferCode(hold.Reference)
	q, err := c.quoted(ctx, feeNote(code))
	if m.Admitted {
		admitted := c.admittedHold(ctx, hold)
		if no, _ := admitted.Rejection(); no.Code == ams.CodeAccountNotFound {
			return ams.Done(false)
		}
		found, _ := admitted.Value()
		q, err = &found, admitted.Err()
	}
	if err != nil {
		return ams.NotSent[bool](err)
	}
	if q == nil || q.Code != "" {
		return ams.Done(false)
	}
	total := money.Amount{Minor: m.Amount.Minor + q.Fee, Currency: m.Amount.Currency}
	fitting := then(c.savings(ctx, m.Account), func(s savings) ams.Outcome[[]transaction] {
		fits := func(t transaction) bool {
			amount, _ := wire.Amount(t.Amount, s.Currency.Code)
			return !t.Reversed && amount == total && (!release || t.ReleaseID != 0)
		}
		from := c.route(ctx, m, m.Account).earliest()
		return c.history(ctx, s, search{types: []int{typeHold}, amount: total, from: from, keep: fits, last: fits})
	})
	return then(fitting, func(found []transaction) ams.Outcome[bool] {
		if len(found) == 0 {
			return ams.Done(false)
		}
		replay := c.hold(ctx, hold, *q)
		if release && replay.Kind() == ams.KindDone {
			replay = c.take(ctx, steps(m), 0)
		}
		if kind := replay.Kind(); kind == ams.KindDone || kind == ams.KindRejected {
			return ams.Done(kind == ams.KindDone)
		}
		return ams.NotSent[bool](replay.Err())
	})
}
