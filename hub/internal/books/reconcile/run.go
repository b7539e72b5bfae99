package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/rowmatch"
)

// The phases of a run, in their order.
const (
	phaseWaiting   = "waiting"
	phasePayments  = "payments"
	phaseStatement = "statement"
	phaseBooks     = "books"
	phaseComparing = "comparing"
)

const (
	// clockSkew is how far the clock of an account system may be from the hub's.
	clockSkew = time.Hour
	// correctionWindow is how long after the day a posting is still seen, even if the hub knows nothing of it.
	correctionWindow = 7 * 24 * time.Hour
	// batchSize is how many rows, names or breaks share one query of the store.
	batchSize = 500
)

// history is what a run reads of earlier runs.
type history interface {
	Layouts(ctx context.Context, tenant string) ([]ops.StatementOptions, error)
	List(ctx context.Context, tenant string) ([]ops.StoredStatement, error)
	Rows(ctx context.Context, keys []string) ([]ops.StatementRow, error)
	Entries(ctx context.Context, entries []string) ([]ops.StatementRow, error)
	RowsOf(ctx context.Context, run string, after int64) ([]ops.StatementRow, error)
	Bookings(ctx context.Context, tenant string) ([]ops.Booking, error)
	Figures(ctx context.Context, tenant string) ([]ops.DayFigures, error)
	EachOpen(ctx context.Context, tenant, run string, visit func(*ops.BreakCase) error) error
	Find(ctx context.Context, ids []string) ([]ops.BreakCase, error)
	EachInSuspense(ctx context.Context, tenant string, visit func(ops.Suspense)) error
	TimedHolds(ctx context.Context) (map[int64]bool, error)
}

// recorder receives what a run finds.
type recorder interface {
	// progress is called for each item of a phase.
	progress(phase string)
	// record gets each break, and its case if an earlier run has found it.
	record(ctx context.Context, f finding, known *ops.BreakCase) error
	// storeRows gets the new rows of the run's statement, and storeItems the items of the day's figures.
	storeRows(ctx context.Context, rows []ops.StatementRow) error
	storeItems(ctx context.Context, pages []ops.ItemPage) error
}

// run is one comparison.
type run struct {
	rules
	recorder
	id      string
	options *ops.StatementOptions
	removal removal
	// rail is set if the statement is read from there.
	rail     StatementRail
	payments Payments
	history  history
	// system is the default account system, and furtherSystems are the others, by id.
	system         ams.System
	furtherSystems map[string]ams.System
	// catchUp returns when the payments include everything that the log held when it was called.
	catchUp func(context.Context) error
	// expired is the time before which the store may have deleted payments.
	expired time.Time

	scratch *scratch
	// lifetimes covers the lives of the final payments in the scratch file, and the days of the open breaks.
	lifetimes period
	// currencies are those of the day's payments.
	currencies []money.Currency
	// submissions has the ids of those that the payments in the scratch file were members of.
	submissions map[string]bool
	// returns has the keys of the loaded payments that book a return.
	returns map[string]bool
	// allHolds reports that every hold was listed.
	allHolds bool

	result  ops.ReconciliationResult
	outcome outcome
}

// outcome is what a run leaves beside its report.
type outcome struct {
	ops.RunOutcome
	// dismissed are the entries of the cleared breaks in the exception queue.
	dismissed []string
	// aboveDayLimit are the day's open breaks about its limits, which are judged after all groups.
	aboveDayLimit []openBreak
	// changedDays has, for other days, when a payment, row or balance of theirs last changed.
	changedDays map[string]int64
}

// execute reads the hub before the books, so that the books have every posting of a payment that was final.
func (r *run) execute(ctx context.Context, folder string, statement []byte) (err error) {
	if r.scratch, err = openScratch(ctx, folder); err != nil {
		return fmt.Errorf("scratch file: %w", err)
	}
	defer func() { err = errors.Join(err, r.scratch.close()) }()
	rows := &intake{run: r, survey: survey{places: map[string]int64{}, settled: map[string]int64{}, totals: moveSums{}}}
	rows.stage, rows.spellings = newItems(r.scratch.folder), map[string]string{}
	defer func() { err = errors.Join(err, rows.stage.close()) }()
	r.lifetimes, r.result = r.day, ops.ReconciliationResult{ByKind: map[ops.BreakKind]int64{}, Warnings: []string{}}
	r.outcome.changedDays, r.submissions, rows.members = map[string]int64{}, map[string]bool{}, map[string]*members{}
	r.executed, r.returns = map[string]bool{}, map[string]bool{}
	r.openSystems()
	listed := period{r.day.from.Add(-clockSkew), r.day.to.Add(correctionWindow)}
	for _, step := range []func(context.Context) error{
		r.catchUp,
		r.loadAdjustments,
		r.loadPayments,
		r.loadOpenBreaks,
		rows.loadHistory, // after the breaks, so that it has the statement of each
		r.compareWrittenOff,
		func(ctx context.Context) error { return rows.loadInTransit(ctx, statement) },
		func(ctx context.Context) error { return rows.loadStatement(ctx, statement) },
		func(ctx context.Context) error { return rows.withdraw(ctx, statement) },
		rows.loadRowsOfDay,
		func(ctx context.Context) error { return r.loadPostings(ctx, listed, false) },
		r.loadHolds,
		r.loadSuspense,
		r.catchUp, // for payments that began while the books were read
		r.loadUnmatched,
		func(ctx context.Context) error {
			return r.loadPostings(ctx, period{r.lifetimes.from.Add(-clockSkew), listed.from}, true)
		},
		func(ctx context.Context) error {
			return r.loadPostings(ctx, period{listed.to, r.lifetimes.to.Add(clockSkew)}, true)
		},
		rows.loadRowsOfOtherDays,
		rows.merge,
		r.compare,
	} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// loadPayments copies the payments of the day, and those of earlier days that ended on it or are still in flight.
func (r *run) loadPayments(ctx context.Context) error {
	from, to := r.day.from.UnixMilli(), r.day.to.UnixMilli()
	if err := r.payments.Started(ctx, r.tenant, ops.Period{From: from, To: to}, r.addRecord); err != nil {
		return err
	}
	return r.payments.Unfinished(ctx, r.tenant, from, func(t *ops.PaymentRecord) error {
		p := r.paymentOf(t)
		endedElsewhen := p.State.Final() && (p.Completed < from-cutoffMargin.Milliseconds() || p.Completed >= to)
		if endedElsewhen || !p.concerns(r.tenant) {
			return nil
		}
		if p.Completed > 0 {
			date := r.day.dateOf(p.Started)
			r.outcome.changedDays[date] = max(r.outcome.changedDays[date], p.Completed)
		}
		return r.addRecord(t)
	})
}

// addRecord makes a payment part of the comparison, if it concerns the tenant.
func (r *run) addRecord(t *ops.PaymentRecord) error {
	r.progress(phasePayments)
	if p := r.paymentOf(t); p.concerns(r.tenant) {
		r.addPayment(t, p, true)
		if currency := cmp.Or(p.Transferred, p.Amount).Currency; !slices.Contains(r.currencies, currency) {
			r.currencies = append(r.currencies, currency)
		}
	}
	return r.scratch.err
}

// addPayment copies a payment. Unless it is wanted, it is compared only if another item of the run is about it.
func (r *run) addPayment(t *ops.PaymentRecord, p payment, wanted bool) {
	r.scratch.add(p.Key, paymentItem, strconv.FormatInt(p.Instance, 10), wanted, p)
	if p.concerns(r.tenant) {
		for place, names := range otherAttempts(t.Payment, p.Transit.Place) { // The first alias of a name stands.
			r.scratch.addAliases(names, alias{Key: p.Key, transit: transit{Place: place}, Started: p.Started, Completed: p.Completed})
		}
		names := append(namesOf(t, p.Key), r.cutReferences(&p)...)
		r.scratch.addAliases(names, alias{p.Key, p.Transit, p.Started, p.Completed, t.Details.Original != ""})
	} else {
		r.scratch.addNameless(p.Key)
	}
	if p.Transit.Returns != "" && !p.Transit.Void {
		r.returns[p.Key] = true
	}
	for _, o := range memberships(t) {
		r.submissions[o.Member.Submission] = true
		if o.Member.Former != "" { // Its rows are the payment's too, so a run without them would clear their breaks.
			r.submissions[o.Member.Former] = true
		}
	}
	legs := []leg{p.Debit, p.Credit, p.Fee}
	for _, l := range p.Legs {
		legs = append(legs, leg{Tenant: l.Tenant, Account: l.Account})
	}
	for _, l := range legs {
		if l.Tenant == r.tenant {
			r.addAccount(ams.Account(l.Account))
		}
	}
	if p.State.Final() {
		r.lifetimes.include(time.UnixMilli(p.Started))
		r.lifetimes.include(time.UnixMilli(p.Changed))
	}
}

// lookUp visits the payments, of any day and tenant, that have one of some names as their key or as a reference.
func (r *run) lookUp(ctx context.Context, names []string, visit func(*ops.PaymentRecord, payment)) error {
	for batch := range slices.Chunk(names, batchSize) {
		wanted := map[string]bool{}
		var indexed []string
		for _, name := range withCanonical(batch) {
			key, _ := splitReference(name) // a rail's statement may name an operation
			wanted[name], wanted[key] = true, true
			// A payment whose key is not its id is indexed by the reference of its credit.
			indexed = append(indexed, name, string(ams.ReferenceOf(key, ams.OperationCredit)))
			if key != name {
				indexed = append(indexed, key)
			}
		}
		err := r.payments.Named(ctx, indexed, func(t *ops.PaymentRecord) error {
			if p := r.paymentOf(t); slices.ContainsFunc(namesOf(t, p.Key), func(name string) bool { return wanted[name] }) {
				visit(t, p)
			}
			if r.scratch == nil { // A [Matcher] has none.
				return nil
			}
			return r.scratch.err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// withCanonical adds the hub's own spelling of the references that a provider has printed in another letter case.
func withCanonical(names []string) []string {
	all := slices.Clip(names)
	for _, name := range names {
		if own := rowmatch.Canonical(name); own != name {
			all = append(all, own)
		}
	}
	return all
}

// loadNamed copies the tenant's payments that have one of some names, and reports whether there are any.
func (r *run) loadNamed(ctx context.Context, names []string) (found bool, err error) {
	err = r.lookUp(ctx, names, func(t *ops.PaymentRecord, p payment) {
		if p.concerns(r.tenant) {
			r.addPayment(t, p, false)
			found = true
		}
	})
	return found, err
}

// loadUnmatched adds the payments of other days and tenants that postings, holds and open breaks belong to.
func (r *run) loadUnmatched(ctx context.Context) error {
	needsPayment := func(item *sortedItem) bool { return item.wanted && item.kind != lineItem }
	return r.scratch.eachStrayKey(needsPayment, func(keys []string) error {
		return r.lookUp(ctx, keys, func(t *ops.PaymentRecord, p payment) {
			if _, found := slices.BinarySearch(keys, p.Key); found {
				r.addPayment(t, p, false)
			}
		})
	})
}

// verdictOf judges a group. A break counts only if it remains after a second look, with the facts that are too costly to read for all.
func (r *run) verdictOf(ctx context.Context, g *group) (verdict, error) {
	err := r.eachSystem(func(s *accountSystem) error {
		if !s.unlisted {
			return nil
		}
		return r.queryPostings(ctx, s, g, func(ams.Account) bool { return true })
	})
	if err != nil {
		return verdict{}, err
	}
	v := r.judge(g)
	doubtful := func(f finding) bool {
		return f.Source == sourceBooks || f.Kind == ops.BreakDifferentState || f.Kind == ops.BreakDifferentAmount
	}
	if !slices.ContainsFunc(v.findings, doubtful) {
		return v, nil
	}
	if err := r.refresh(ctx, g); err != nil {
		return v, err
	}
	err = r.eachSystem(func(s *accountSystem) error {
		unread := slices.ContainsFunc(v.findings, func(f finding) bool {
			mayBeLoan := f.Side == sideCredit && s.Capabilities().Loans // repayments of loans are in no list
			mayHaveFee := f.Kind == ops.BreakDifferentAmount && f.Side == sideDebit
			mayBeUnlisted := f.Kind == ops.BreakMissingInBooks && (s.byAccount || mayBeLoan)
			return mayBeUnlisted || s.byAccount && mayHaveFee
		})
		if !unread || s.unlisted {
			return nil
		}
		return r.queryPostings(ctx, s, g, s.unread)
	})
	return r.judge(g), err
}

// refresh reads the payments of a group again: one may have begun or changed while the books were read.
func (r *run) refresh(ctx context.Context, g *group) error {
	names := []string{g.key}
	for _, p := range g.payments {
		names = append(names, p.ID)
	}
	var found []payment
	err := r.lookUp(ctx, slices.Compact(names), func(_ *ops.PaymentRecord, p payment) { found = append(found, p) })
	if err != nil {
		return err
	}
	for _, p := range found {
		if len(g.lines) > 0 {
			if err := p.loadTransferred(ctx, r.payments); err != nil {
				return err
			}
		}
		i := slices.IndexFunc(g.payments, func(o payment) bool { return o.Instance == p.Instance })
		switch {
		case i >= 0:
			if p.State != g.payments[i].State {
				p.Changed = max(p.Changed, r.began.UnixMilli()+1) // whatever the clock of the engine says
			}
			p.Credit.Required = g.payments[i].Credit.Required // queryPostings may have waived it
			g.payments[i] = p
		case p.Key == g.key && (p.Changed > r.began.UnixMilli() || r.lifetimes.has(time.UnixMilli(p.Started))):
			g.payments = append(g.payments, p)
		}
	}
	return nil
}
