package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/retry"
)

// removal says which statements a run may put into the store, and take out of it.
type removal struct {
	// withdraws and approved are as in ops.Reconciliation.
	withdraws []string
	approved  bool
	// guarded reports that a statement with open breaks needs an approval.
	guarded, dryRun bool
	// checksUploads reports that what an operator sends needs one too. by is who has started the run.
	checksUploads bool
	by            string
}

// withdraw takes out the statements that the run withdraws, and checks these and the ones that it replaces.
func (r *intake) withdraw(ctx context.Context, file []byte) error {
	if r.options == nil {
		for _, run := range r.removal.withdraws {
			s, err := withdrawable(r.statements, run)
			if err != nil {
				return err
			}
			r.removed = append(r.removed, s)
			r.statements = slices.DeleteFunc(r.statements, func(o ops.StoredStatement) bool { return o.Run == run })
		}
	}
	if err := r.checkApproval(ctx, file); err != nil {
		return err
	}
	for _, s := range r.removed {
		r.outcome.Replaced = append(r.outcome.Replaced, s.Run)
		if err := r.loadDependents(ctx, &s); err != nil {
			return err
		}
	}
	return nil
}

// withdrawable returns the statement of a run. A row is stored only with the first statement that has it, so a later one that repeats
// its rows would lose them.
func withdrawable(all []ops.StoredStatement, run string) (ops.StoredStatement, error) {
	i := slices.IndexFunc(all, func(s ops.StoredStatement) bool { return s.Run == run })
	if i < 0 {
		return ops.StoredStatement{}, InvalidError{errors.New("the run has no stored statement: it may be withdrawn or replaced already")}
	}
	s := all[i]
	isGone := func(run string) bool {
		return !slices.ContainsFunc(all, func(o ops.StoredStatement) bool { return o.Run == run })
	}
	for _, later := range all {
		unrecorded := later.Summary.Repeated > 0 && len(later.Repeats) == 0 && later.StoredAt > s.StoredAt && sharePlace(&s, &later)
		repeatsReplaced := len(s.Replaces) > 0 && later.StoredAt < s.StoredAt && sharePlace(&s, &later) &&
			slices.ContainsFunc(later.Repeats, isGone)
		if slices.Contains(later.Repeats, run) || unrecorded || repeatsReplaced {
			return s, InvalidError{fmt.Errorf("the statement %.100q of %s repeats its rows: withdraw that first (run %s), or replace this one",
				later.Name, later.Date, later.Run)}
		}
	}
	return s, nil
}

// maxShownBreaks bounds the breaks that an action lists for its approver.
const maxShownBreaks = 20

// describeRemoval returns a statement with the open breaks that it has caused.
func describeRemoval(ctx context.Context, h history, tenant string, s *ops.StoredStatement) (contract.StatementTarget, error) {
	target := contract.StatementTarget{Run: s.Run, Name: s.Name}
	var open []ops.BreakCase
	count := func() error {
		own, err := breaksOf(ctx, h, s, open)
		for _, c := range own {
			if target.OpenBreaks++; target.OpenBreaks > maxShownBreaks {
				continue
			}
			b := c.Break
			shown := contract.Amount{Value: cmp.Or(b.FoundAmount, b.Amount), Currency: cmp.Or(b.FoundCurrency, b.Currency)}
			target.Breaks = append(target.Breaks, contract.StatementBreak{ID: c.ID, Kind: string(b.Kind), Amount: shown})
		}
		open = open[:0]
		return err
	}
	err := h.EachOpen(ctx, tenant, "", func(c *ops.BreakCase) error {
		if c.Break.Source == sourceStatement {
			open = append(open, *c)
		}
		if len(open) < batchSize {
			return nil
		}
		return count()
	})
	err = errors.Join(err, count())
	return target, err
}

// breaksOf selects the breaks that have a row on a statement, and those of its day and place that are about the lack of a row.
func breaksOf(ctx context.Context, h history, s *ops.StoredStatement, cases []ops.BreakCase) (own []ops.BreakCase, err error) {
	itemOf := func(c ops.BreakCase) *ops.BreakItem { return cmp.Or(c.Break.Item, &ops.BreakItem{}) }
	var keys []string
	for _, c := range cases {
		keys = append(keys, c.Break.TransactionID, itemOf(c).Key)
	}
	rows, err := h.Rows(ctx, keys)
	hasRow := map[string]bool{}
	for _, row := range rows {
		hasRow[row.Key] = hasRow[row.Key] || row.Run == s.Run
	}
	for _, c := range cases {
		b, item := c.Break, itemOf(c)
		lacksRow := b.Kind == ops.BreakMissingInStatement || b.Kind == ops.BreakBalanceGap
		sameDay := c.Date == s.Date || item.Day == s.Date
		samePlace := s.Summary.Everywhere || b.Place == "" || slices.Contains(s.Summary.Places, b.Place)
		if hasRow[b.TransactionID] || hasRow[item.Key] || c.Run == s.Run || lacksRow && sameDay && samePlace {
			own = append(own, c)
		}
	}
	return own, err
}

// loadDependents adds what has relied on a removed statement: the payments of its rows, the days that have copies of these, and the
// day that continues its balance.
func (r *intake) loadDependents(ctx context.Context, s *ops.StoredStatement) error {
	next := ""
	for _, o := range r.statements {
		if slices.Contains(o.Repeats, s.Run) {
			r.warn(fmt.Sprintf("the statement %.100q of %s repeats rows of the replaced one: send it again, or it loses those that are gone",
				o.Name, o.Date))
		}
		if o.Date > s.Date && sharePlace(s, &o) && r.current == nil { // chainBalances does it for a replacement
			next = min(cmp.Or(next, o.Date), o.Date)
		}
	}
	if next != "" {
		r.outcome.changedDays[next] = r.began.UnixMilli()
	}
	for after := int64(0); ; {
		rows, err := r.history.RowsOf(ctx, s.Run, after)
		if err != nil || len(rows) == 0 {
			return err
		}
		var keys []string
		for _, row := range rows {
			after, keys = row.Number, append(keys, row.Key)
		}
		if err := errors.Join(r.compareAgain(ctx, keys), r.compareMembersAgain(ctx, keys)); err != nil {
			return err
		}
		if err := r.eachStored(ctx, keys, func(l line) { r.outcome.changedDays[r.statementOf(l).Date] = r.began.UnixMilli() }); err != nil {
			return err
		}
	}
}

// PlanWithdrawal describes the statement of a run for the action that withdraws it. An InvalidError says what stands against that.
func PlanWithdrawal(ctx context.Context, s *Service, run ops.Reconciliation) (contract.StatementTarget, error) {
	h := historyOf(s.store)
	all, err := h.List(ctx, run.Tenant)
	if err != nil {
		return contract.StatementTarget{}, err
	}
	stored, err := withdrawable(all, run.ID)
	if err != nil {
		return contract.StatementTarget{Run: run.ID}, err
	}
	target, err := describeRemoval(ctx, h, run.Tenant, &stored)
	if invalid := s.validate(ops.Reconciliation{Tenant: run.Tenant, Date: run.Date}, nil); err == nil && invalid != nil {
		err = InvalidError{invalid}
	}
	return target, err
}

// CarryOut executes an action that accepts or withdraws statements, and returns its run once that has ended. It is idempotent.
func CarryOut(ctx context.Context, s *Service, action contract.OperatorAction) (ops.Reconciliation, error) {
	first, removed := action.Targets[0], action.Targets
	request := ops.Reconciliation{ID: "withdrawal-" + action.ID, Tenant: first.Tenant, Date: first.Day, By: action.By}
	request.Approved = action.Approval
	if action.Kind == contract.ActionAcceptStatement {
		request.ID, request.Accepts, removed = AcceptedRun(action.ID), first.Statement.Run, removed[1:]
	}
	for _, t := range removed {
		request.Withdraws = new(append(request.WithdrawnRuns(), t.Statement.Run))
	}
	run, err := s.runs.Get(ctx, request.ID)
	if errors.Is(err, ops.ErrNotFound) {
		run, err = s.startWithHeldFile(ctx, request)
	}
	for range (retry.Backoff{Min: 100 * time.Millisecond, Max: 2 * time.Second}).Attempts(ctx) {
		if err == nil {
			run, err = s.runs.Get(ctx, run.ID)
		}
		if err != nil || run.State != ops.ReconciliationRunning {
			return run, err
		}
	}
	return run, ctx.Err()
}
