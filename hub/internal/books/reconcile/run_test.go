package reconcile

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

var nairobi = time.FixedZone("EAT", 3*60*60)

// at is a time relative to the start of 31 May 2026 in Nairobi, the day under test.
func at(offset string) time.Time {
	d, err := time.ParseDuration(offset)
	if err != nil {
		panic(err)
	}
	return time.Date(2026, 5, 31, 0, 0, 0, 0, nairobi).Add(d)
}

// world is a store and an account system in memory. Its tenant is green.
type world struct {
	ams.System
	payments []ops.PaymentRecord
	postings []ams.Posting
	holds    []ams.HeldAmount
	// whileListing runs once, after the books were read.
	whileListing func()
	unlisted     bool
	statements   bool
	found        []string
	// rail is the declared rail of a statement.
	rail   string
	limits typeLimits
	// offered is the statement that the rail returns for the content fromRail.
	offered rail.Statement
}

// pay adds a payment of 10.00 USD from green to blue.
func (w *world) pay(id string, state contract.State, started, changed string) *ops.PaymentRecord {
	w.payments = append(w.payments, ops.PaymentRecord{Transfer: ops.Transfer{
		TransactionID: id, InstanceKey: int64(len(w.payments) + 1), Tenant: "green", PayeeTenant: "blue", Amount: "10.00", Currency: "USD", State: string(state),
		StartedAt: at(started).UnixMilli(), ChangedAt: at(changed).UnixMilli(),
		Details: ops.TransferDetails{Payer: ops.TransferParty{Account: "a"}, Payee: ops.TransferParty{Account: "b"}},
		Payment: &model.Payment{Inferred: &model.Inferred{}},
	}})
	return &w.payments[len(w.payments)-1]
}

func (w *world) post(reference string, account ams.Account, cents int64, when string) {
	operation := map[bool]ams.Operation{true: ams.OperationBook, false: ams.OperationCredit}[cents < 0]
	for _, named := range []ams.Operation{ams.OperationReverse, ams.OperationHold, ams.OperationRelease} {
		if strings.HasSuffix(reference, string(named)) {
			operation = named
		}
	}
	w.postings = append(w.postings, ams.Posting{
		ID: fmt.Sprint(len(w.postings)), Reference: ams.Reference(reference), Operation: operation, Account: account, Amount: money.Amount{Minor: cents, Currency: "USD"}, At: at(when),
	})
}

func (w *world) hold(id, when string) {
	w.holds = append(w.holds, ams.HeldAmount{Reference: ams.Reference(id + ":hold"), Amount: money.Amount{Minor: 1000, Currency: "USD"}, Placed: at(when)})
}

func (w *world) each(wanted func(*ops.PaymentRecord) bool, visit func(*ops.PaymentRecord) error) error {
	for _, t := range w.payments {
		if !wanted(&t) {
			continue
		}
		if err := visit(&t); err != nil {
			return err
		}
	}
	return nil
}

func (w *world) Started(_ context.Context, _ string, when ops.Period, visit func(*ops.PaymentRecord) error) error {
	return w.each(func(t *ops.PaymentRecord) bool { return t.StartedAt >= when.From && t.StartedAt < when.To }, visit)
}

func (w *world) Unfinished(_ context.Context, _ string, at int64, visit func(*ops.PaymentRecord) error) error {
	return w.each(func(t *ops.PaymentRecord) bool { return t.StartedAt < at }, visit)
}

func (w *world) Named(_ context.Context, names []string, visit func(*ops.PaymentRecord) error) error {
	return w.each(func(t *ops.PaymentRecord) bool {
		return slices.ContainsFunc(t.References(), func(name string) bool { return slices.Contains(names, name) })
	}, visit)
}

func (w *world) Lineage(_ context.Context, p *model.Payment) (*lineage.Lineage, error) {
	return lineage.Unread(p, nil), nil
}

func (w *world) AllNamed(ctx context.Context, name string) (all []*model.Payment, _ error) {
	err := w.Named(ctx, []string{name}, func(t *ops.PaymentRecord) error {
		if t.Payment.Inferred == nil {
			all = append(all, t.Payment)
		}
		return nil
	})
	return all, err
}

// noHistory is the history before the first run.
type noHistory struct{ history }

func (noHistory) EachInSuspense(context.Context, string, func(ops.Suspense)) error { return nil }

func (noHistory) Bookings(context.Context, string) ([]ops.Booking, error) { return nil, nil }

func (noHistory) TimedHolds(context.Context) (map[int64]bool, error) { return nil, nil }

func (noHistory) Figures(context.Context, string) ([]ops.DayFigures, error) { return nil, nil }

func (noHistory) Layouts(context.Context, string) ([]ops.StatementOptions, error) { return nil, nil }

func (noHistory) List(context.Context, string) ([]ops.StoredStatement, error) { return nil, nil }

func (noHistory) Rows(context.Context, []string) ([]ops.StatementRow, error) { return nil, nil }

func (noHistory) Find(context.Context, []string) ([]ops.BreakCase, error) { return nil, nil }

func (noHistory) EachOpen(context.Context, string, string, func(*ops.BreakCase) error) error {
	return nil
}

func (*world) storeItems(context.Context, []ops.ItemPage) error    { return nil }
func (*world) progress(string)                                     {}
func (*world) storeRows(context.Context, []ops.StatementRow) error { return nil }

func (w *world) record(_ context.Context, f finding, _ *ops.BreakCase) error {
	w.found = append(w.found, f.TransactionID+" "+string(f.Kind))
	return nil
}

func (w *world) History(context.Context, int64) ([]ops.Event, error) { return nil, nil }

func (w *world) Capabilities() ams.Capabilities { return ams.Capabilities{Loans: true} }

func (w *world) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	if w.unlisted {
		return ams.Postings(ctx, nil, from, to, visit)
	}
	for _, p := range w.postings {
		if (period{from, to}).has(p.At) && !isLoan(p.Account) {
			if err := visit(p); err != nil {
				return err
			}
		}
	}
	return nil
}

// Statement has one line to a page.
func (w *world) Statement(_ context.Context, r ams.StatementRequest) ams.Outcome[ams.Statement] {
	if !w.statements {
		return ams.Rejected[ams.Statement](ams.CodeUnsupported, "no statements")
	}
	for i, p := range w.postings {
		if sequence := int64(i + 1); p.Account == r.Account && sequence > r.After {
			return ams.Done(ams.Statement{Lines: []ams.Line{{Sequence: sequence, At: p.At, Reference: p.Reference, Amount: p.Amount}}, More: true})
		}
	}
	return ams.Done(ams.Statement{})
}

func (w *world) HeldBefore(context.Context, time.Time, int) ams.Outcome[[]ams.HeldAmount] {
	if w.whileListing != nil {
		w.whileListing()
	}
	return ams.Done(w.holds)
}

func (w *world) Status(_ context.Context, reference ams.Reference) ams.Outcome[ams.Status] {
	for _, p := range w.postings {
		if p.Reference == reference {
			p.Amount.Minor = max(p.Amount.Minor, -p.Amount.Minor)
			return ams.Done(ams.Status{State: ams.StateBooked, Receipt: ams.Receipt{Account: p.Account, Amount: p.Amount}})
		}
	}
	return ams.Done(ams.Status{State: ams.StateNone})
}

// run runs 30 days after the day began, with a statement in USD unless that is empty.
func (w *world) run(t *testing.T, statement string) *run {
	t.Helper()
	r, err := w.try(t, statement)
	must(t, err)
	return r
}

func (w *world) try(t *testing.T, statement string) (*run, error) {
	day, _ := dayOf("2026-05-31", nairobi)
	w.found = nil
	if w.limits == nil {
		w.limits = highLimits
	}
	r := &run{
		rules: rules{tenant: "green", rails: []string{"acme", "mtn"}, date: "2026-05-31", day: day, began: at("720h"), limits: w.limits},
		id:    "run", recorder: w, payments: w, history: noHistory{},
		system: w, catchUp: func(context.Context) error { return nil },
	}
	r.dayLimits = highLimits
	if statement != "" {
		r.options = &ops.StatementOptions{Currency: "USD", Rail: w.rail}
	}
	if statement == fromRail {
		r.rail, statement = offering(w.offered), ""
	}
	return r, r.execute(t.Context(), t.TempDir(), []byte(statement))
}

const fromRail = "from the rail"

// offering is a rail with a statement.
type offering rail.Statement

func (o offering) Statement(context.Context, time.Time, time.Time) (rail.Statement, error) {
	return rail.Statement(o), nil
}

func (offering) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Statement: true}, nil
}

// reconcile sums up a run with the rows of a plain list.
func (w *world) reconcile(t *testing.T, rows string) string {
	t.Helper()
	if rows != "" {
		rows = "id,amount,fee,status\n" + rows
	}
	r := w.run(t, rows)
	parts := w.found
	for _, n := range []struct {
		count int64
		what  string
	}{{r.result.InFlight, "in flight"}, {r.result.AtCutoff, "at cutoff"}, {int64(len(r.result.Warnings)), "warning"}} {
		if n.count > 0 {
			parts = append(parts, fmt.Sprint(n.count, " ", n.what))
		}
	}
	for _, sums := range r.result.Totals {
		parts = append(parts, "debits "+sums.HubDebits.Amount+"/"+sums.BooksDebits.Amount)
	}
	return strings.Join(parts, ", ")
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestPaymentsAcrossMidnightCountOnTheDayTheyStarted(t *testing.T) {
	var w world
	w.pay("yesterday", contract.Committed, "-1s", "1s")
	w.post("yesterday:book", "a", -1000, "1s")
	w.pay("tonight", contract.Committed, "23h59m59s", "24h0m1s")
	w.post("tonight:book", "a", -1000, "24h0m1s")
	w.pay("tomorrow", contract.Committed, "24h", "24h")
	w.post("tomorrow:book", "a", -1000, "23h59m58s") // the clock of the books is behind
	w.pay("weeks", contract.Committed, "12h", "500h")
	w.post("weeks:late-book", "a", -1000, "500h")
	w.post("stray-yesterday:book", "a", -1000, "-1s")
	expect(t, w.reconcile(t, ""), "debits 20.00/20.00")
	expect(t, w.reconcile(t, "yesterday,10,,done\n"), "2 at cutoff, debits 20.00/20.00")
}

func TestTodaysPostingForAnOldPaymentIsComparedWithAllItsPostings(t *testing.T) {
	var w world
	w.pay("again", contract.Committed, "-2000h", "-2000h")
	w.post("again:book", "a", -1000, "-2000h")
	w.post("again:late-book", "a", -1000, "5h")
	w.pay("aborted", contract.Aborted, "-100h", "-100h")
	w.post("aborted:book", "a", -1000, "5h")
	w.pay("repaired", contract.Aborted, "-100h", "-100h")
	w.post("repaired:book", "a", -1000, "-100h")
	w.post("repaired:reverse", "a", 1000, "5h")
	expect(t, w.reconcile(t, ""), "aborted different-state, again duplicate")
}

func TestAPaymentThatChangesDuringTheRunIsInFlight(t *testing.T) {
	var w world
	w.pay("late", contract.Aborted, "1h", "1h")
	w.post("late:late-book", "a", -1000, "2h")
	w.hold("new", "3h")
	w.whileListing = func() {
		w.payments[0].State = string(contract.Committed)
		w.pay("new", contract.Committed, "3h", "721h")
	}
	expect(t, w.reconcile(t, ""), "2 in flight")
}

func TestHoldsAreStaleAfterADayOrWithoutAPayment(t *testing.T) {
	var w world
	w.pay("stuck", contract.InDoubt, "1h", "1h")
	w.hold("stuck", "1h")
	w.pay("young", contract.Reserved, "1h", "1h")
	w.hold("young", "719h")
	w.hold("orphan", "-900h")
	expect(t, w.reconcile(t, ""), "orphan stale-hold, stuck stale-hold, 2 in flight")
}

func TestFeesReversalsAndAccounts(t *testing.T) {
	var w world
	for _, id := range []string{"fee", "gross", "returned", "plain", "elsewhere"} {
		w.pay(id, contract.Committed, "1h", "1h")
		w.post(id+":book", map[bool]ams.Account{true: "z", false: "a"}[id == "elsewhere"], -1000, "1h")
	}
	w.post("fee:fee-book", "a", -50, "1h")
	w.pay("kept", contract.Aborted, "1h", "1h")
	w.post("kept:fee-book", "a", -50, "1h")
	w.pay("undone", contract.Aborted, "1h", "1h")
	w.post("undone:fee-book", "a", -50, "1h")
	w.post("undone:fee-reverse", "a", 50, "1h")
	w.post("fee:credit", "b", 1000, "1h") // blue keeps its accounts in the same system
	statement := "fee,9.50,0.50,done\ngross,10.50,0.50,done\nelsewhere,10,1,done\nreturned,10,,done\nreturned,10,,reversed\n" +
		"plain,10,,done\nundone,-10,,done\nundone,10,,done\n"
	expect(t, w.reconcile(t, statement), "elsewhere different-account, kept different-state, returned different-state, debits 50.00/50.00")
}

func TestSplitCreditsAndHoldsThatDebit(t *testing.T) {
	var w world
	for id, cents := range map[string][]int64{"halves": {500, 500}, "short": {500, 400}, "taxed": {950}} {
		p := w.pay(id, contract.Committed, "1h", "1h")
		p.Tenant, p.PayeeTenant = "blue", "green"
		for i, part := range cents {
			w.post(fmt.Sprint(id, ":credit-", i), ams.Account('b'+rune(i)), part, "1h")
		}
	}
	w.post("taxed:credit-fee", "income", 50, "1h")
	w.pay("booked", contract.Committed, "1h", "1h")
	w.post("booked:hold", "a", -1000, "1h")
	w.pay("released", contract.Aborted, "1h", "1h")
	w.post("released:hold", "a", -1000, "1h")
	w.post("released:release", "a", 1000, "1h")
	expect(t, w.reconcile(t, ""), "short different-amount, debits 10.00/10.00")
}

func TestACollectionIntoALoanIsFoundByTheProvidersReceipt(t *testing.T) {
	var w world
	p := w.pay("loan", contract.Committed, "1h", "1h")
	p.PayeeTenant, p.Details = "green", ops.TransferDetails{Movements: []ops.Movement{
		{Operation: contract.OpBook, Key: "loan:book", Result: contract.Result{Outcome: contract.Done, Source: contract.SourceScheme, Reference: "QX1"}},
		{Operation: contract.OpCredit, Key: "loan:credit", Result: contract.Result{Outcome: contract.Done}},
	}}
	expect(t, w.reconcile(t, "QX1,10,,done\n"), "loan missing-in-books, debits 0.00/0.00")
	w.post("loan:credit", ams.LoanAccount("7"), 1000, "1h")
	expect(t, w.reconcile(t, "QX1,10,,done\n"), "debits 0.00/0.00")
}

func TestASystemWithoutAListIsQueriedByReference(t *testing.T) {
	w := world{unlisted: true}
	w.pay("booked", contract.Committed, "1h", "1h")
	w.post("booked:book", "a", -1000, "1h")
	w.pay("missing", contract.Committed, "1h", "1h")
	expect(t, w.reconcile(t, ""), "missing missing-in-books, 1 warning, debits 20.00/10.00")
}

func TestASystemWithoutAListIsReadByItsStatements(t *testing.T) {
	w := world{unlisted: true, statements: true}
	w.post("", "a", -500, "1h") // cash at the counter
	w.pay("old", contract.Committed, "-48h", "-48h")
	w.post("old:book", "a", -1000, "-48h")
	w.post("old:book:2", "a", -1000, "1h")
	w.pay("reversed", contract.Aborted, "1h", "1h")
	w.post("reversed:book", "a", -1000, "1h")
	w.post("reversed:reverse", "a", 1000, "1h")
	unnamed := w.pay("unnamed", contract.Committed, "1h", "1h")
	unnamed.Details.Payer.Account = ""
	unnamed.Details.Movements = []ops.Movement{{Operation: contract.OpBook, Key: "unnamed:book", Result: contract.Result{Outcome: contract.Done}}}
	w.post("unnamed:book", "c", -1000, "1h")
	got := w.reconcile(t, "")
	if breaks, _, _ := strings.Cut(got, ", debits"); breaks != "old duplicate, 1 warning" {
		t.Error(got)
	}
}

func TestDaysFollowTheClockChanges(t *testing.T) {
	santiago, err := time.LoadLocation("America/Santiago") // its summer time skips midnight
	if err != nil {
		t.Fatal(err)
	}
	for date, hours := range map[string]time.Duration{"2023-09-02": 24, "2023-09-03": 23, "2023-04-01": 25} {
		if day, _ := dayOf(date, santiago); day.to.Sub(day.from) != hours*time.Hour || day.from.Format(time.DateOnly) != date {
			t.Errorf("%s is from %s to %s", date, day.from, day.to)
		}
	}
}
