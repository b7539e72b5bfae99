package reconcile

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit"
)

// month is a business that is reconciled and closed every day. green's account system lists its postings, and blue's has only statements.
type month struct {
	*business
	service *Service
	random  *rand.Rand
	// pending are the payments that end on the next day, and tomorrow what else happens then.
	pending  []*journaled
	tomorrow []func()
	signed   []ops.DaySignature
	// want are the planted breaks.
	want []string
}

// highLimits let a type explain any row of a test that is not about limits.
var highLimits = typeLimits{"charge": highAmounts, "interest": highAmounts, "sweep": highAmounts}

var highAmounts = map[string]string{"USD": "100000000", "EUR": "100000000", "KES": "100000000"}

func newMonth(t *testing.T) *month {
	b := &business{
		cluster: newCluster(t), t: t, books: map[string]*world{"green": {}, "blue": {unlisted: true, statements: true}},
		rails: map[string]*provider{"mpesa": {balance: 1_000_000_00}, "bank": {balance: 2_000_000_00}},
	}
	m := &month{business: b, random: rand.New(rand.NewPCG(testkit.Seed(t), 0))}
	m.service = b.node(t, Tenant{System: b.books["green"], Zone: time.UTC, MaxExplained: highLimits})
	m.service.Rails = map[string][]string{"green": {"bank"}}
	m.service.Tenants["blue"] = Tenant{System: b.books["blue"], Zone: time.UTC}
	return m
}

func (m *month) cents() int64 { return 100 + m.random.Int64N(500_00) }

// payout begins a payout with a fee, which goes to an account of green or of the third tenant blue.
func (m *month) payout(rail, feeAccount string) *journaled {
	cents := m.cents()
	return m.begin("", m.leg("payer", "green/a", -cents-25), m.leg("payee", "green/"+rail, cents), m.leg("fee", feeAccount, 25))
}

func (m *month) toBlue(cents int64) *journaled {
	return m.begin("", m.leg("payer", "green/a", -cents), m.leg("payee", "blue/b", cents))
}

// leavePending makes a payment end on the next day.
func (m *month) leavePending(p *journaled) {
	m.step(p, contract.StepDeliver, model.FoundPending)
	m.save(p)
	m.pending = append(m.pending, p)
}

// trade makes the ordinary payments of a day.
func (m *month) trade(bankFormat string) {
	for _, p := range m.pending {
		outcome := model.FoundDone
		if p.lost == "" && m.random.IntN(3) == 0 {
			outcome = model.FoundRejected
		}
		m.end(p, outcome)
	}
	for _, event := range m.tomorrow {
		event()
	}
	m.pending, m.tomorrow = nil, nil
	for _, rail := range []string{"mpesa", "bank"} {
		cents := m.cents()
		collection := m.begin("", m.leg("payer", "green/"+rail, -cents), m.leg("payee", "green/shop", cents))
		m.end(collection, model.FoundDone)
		m.end(m.payout(rail, "green/fees"), model.FoundDone)
		m.end(m.payout(rail, "blue/fees"), []model.Finding{model.FoundDone, model.FoundRejected}[m.random.IntN(2)])
		m.leavePending(m.payout(rail, "green/fees"))
		m.tomorrow = append(m.tomorrow, func() {
			refund := m.begin(collection.Terms.TransactionID, m.leg("payer", "green/shop", -cents/2), m.leg("payee", "green/"+rail, cents/2))
			m.end(refund, model.FoundDone)
		})
		if rail == "mpesa" || !strings.HasPrefix(bankFormat, "mojaloop") { // a switch takes no charges
			own := []providerRow{{receiptOf(collection), -15, "charge"}, {"S" + receiptOf(collection), -m.cents(), "sweep"}}
			m.rails[rail].rows = append(m.rails[rail].rows, own...)
		}
	}
	m.end(m.toBlue(m.cents()), model.FoundDone)
}

// plant makes one kind of break. It returns what must be added to the closing balance of M-PESA's statement.
func (m *month) plant(kind int, date string) (slip int64) {
	rail := []string{"mpesa", "bank"}[m.random.IntN(2)]
	provider := m.rails[rail]
	p := m.payout(rail, "blue/fees")
	if kind == 0 {
		p.lost = "fee"
	}
	m.end(p, model.FoundDone)
	id, last := p.Terms.TransactionID, len(provider.rows)-1
	row := provider.rows[last]
	expect := func(tenant, id string, kind ops.BreakKind, state ops.BreakState) {
		m.want = append(m.want, fmt.Sprint(tenant, " ", id, " ", kind, " ", state))
	}
	switch kind {
	case 0: // a fee that a third tenant never got
		expect("blue", id, ops.BreakMissingInBooks, ops.BreakOpen)
	case 1:
		provider.rows = provider.rows[:last]
		expect("green", id, ops.BreakMissingInStatement, ops.BreakOpen)
	case 2:
		provider.rows[last].cents++
		expect("green", id, ops.BreakDifferentAmount, ops.BreakOpen)
	case 3:
		provider.rows[last].cents = -row.cents
		expect("green", id, ops.BreakDifferentDirection, ops.BreakOpen)
	case 4:
		provider.rows = append(provider.rows, row)
		expect("green", id, ops.BreakDuplicate, ops.BreakOpen)
	case 5:
		provider.rows = append(provider.rows, providerRow{"X" + row.reference, 700, ""})
		expect("green", "X"+row.reference, ops.BreakMissingInHub, ops.BreakOpen)
	case 6: // the provider reverses it on the next day
		m.tomorrow = append(m.tomorrow, func() { provider.rows = append(provider.rows, providerRow{row.reference, -row.cents, "reversal"}) })
		expect("green", id, ops.BreakDifferentState, ops.BreakOpen)
	case 7: // the provider lists it a day late
		provider.rows = provider.rows[:last]
		m.tomorrow = append(m.tomorrow, func() { provider.rows = append(provider.rows, row) })
		expect("green", id, ops.BreakMissingInStatement, ops.BreakCleared)
	case 8: // in flight at the daily run, and then never credited
		late := m.toBlue(40_00)
		late.lost = model.PayeeLeg
		m.leavePending(late)
		expect("blue", late.Terms.TransactionID, ops.BreakMissingInBooks, ops.BreakOpen)
	case 9: // the books lose the debit, and a teller posts it on the next day
		books := m.books["green"]
		lost := books.postings[len(books.postings)-1]
		books.postings = books.postings[:len(books.postings)-1]
		m.tomorrow = append(m.tomorrow, func() {
			lost.ID, lost.At = "again"+id, time.Now()
			books.postings = append(books.postings, lost)
		})
		expect("green", id, ops.BreakMissingInBooks, ops.BreakCleared)
	case 10:
		expect("green", "rail:mpesa statement of "+date+", line 1", ops.BreakWrongTotal, ops.BreakOpen)
		next := time.Now().UTC().AddDate(0, 0, 1).Format(time.DateOnly) // it does not continue the wrong balance
		expect("green", "rail:mpesa balance of "+next+" in USD", ops.BreakBalanceGap, ops.BreakOpen)
		return 1
	}
	return 0
}

const plantedKinds = 11

func (m *month) reconcile(tenant, date string, options *ops.StatementOptions, content string) *ops.ReconciliationResult {
	m.t.Helper()
	request := ops.Reconciliation{ID: uuid.NewString(), Tenant: tenant, Date: date, Statement: options}
	_, err := m.service.Start(m.t.Context(), request, []byte(content))
	must(m.t, errors.Join(err, m.service.drain(m.t.Context())))
	report, err := m.service.runs.Get(m.t.Context(), request.ID)
	must(m.t, err)
	if report.Result == nil {
		m.t.Fatalf("%s of %s: %s\n%s", date, tenant, report.Error, content)
	}
	return report.Result
}

// sign closes a day of green, and checks that its journal balances.
func (m *month) sign(date string) dayclose.Close {
	days, err := ops.NewDays(m.store).Figures(m.t.Context(), "green")
	must(m.t, err)
	calendar, err := dayclose.NewCalendar("green", days, m.signed)
	must(m.t, err)
	day, _ := calendar.Close(date, 0)
	var balance int64
	for _, l := range day.Journal() {
		balance += parseAmount(l.Debit, l.Currency).Minor - parseAmount(l.Credit, l.Currency).Minor
	}
	if balance != 0 || day.Obstacle != "" || len(day.Unreconciled) > 0 {
		m.t.Fatalf("the journal of %s is off by %d: %+v", date, balance, day)
	}
	if slices.ContainsFunc(day.OpenItems, func(item ops.OpenItem) bool { return item.Reference == "" }) {
		m.t.Errorf("the open items of %s do not add up to its differences: %+v", date, day.OpenItems)
	}
	figures, err := json.Marshal(day.Figures)
	must(m.t, err)
	m.signed = append(m.signed, ops.DaySignature{Date: date, Figures: figures})
	return day
}

// live runs 30 days, with a planted break on each but the last two if faulty is set. It returns the last day's close.
func (m *month) live(faulty bool) (last dayclose.Close) {
	formats := slices.DeleteFunc(slices.Sorted(maps.Keys(statementFormats)), func(name string) bool { return name == "mpesa" })
	kinds := m.random.Perm(plantedKinds)
	time.Sleep(9 * time.Hour)
	for day := range 30 {
		date, format, slip := time.Now().UTC().Format(time.DateOnly), formats[(day+1)%len(formats)], int64(0)
		m.trade(format)
		if faulty && day < 28 {
			slip = m.plant(kinds[day%plantedKinds], date)
		}
		time.Sleep(17 * time.Hour)
		short := strings.ReplaceAll(date, "-", "")[2:]
		dated := strings.NewReplacer(":61:000101", ":61:"+short, "F:C000101", "F:C"+short) // the writer of MT940 has no calendar
		results := []*ops.ReconciliationResult{
			m.reconcile("green", date, &ops.StatementOptions{}, m.rails["mpesa"].statement("mpesa", slip)),
			m.reconcile("green", date, &ops.StatementOptions{}, dated.Replace(m.rails["bank"].statement(format, 0))),
			m.reconcile("blue", date, nil, ""),
		}
		for _, r := range results[:2] {
			if !faulty && (r.Breaks > 0 || r.InFlight != 2 || r.Statement.Matched < 2 || len(r.Warnings) > 0) {
				m.t.Errorf("%s with %s: %+v %+v", date, format, r, r.Statement)
			}
		}
		last = m.sign(date)
		time.Sleep(7 * time.Hour)
	}
	return last
}

func (m *month) breaks() (all []string) {
	cases, err := ops.NewBreakCases(m.store).List(m.t.Context(), ops.BreakFilter{}, ops.Page{Limit: 1000})
	must(m.t, err)
	for _, c := range cases.Items {
		all = append(all, fmt.Sprint(c.Tenant, " ", c.Break.TransactionID, " ", c.Break.Kind, " ", c.State))
	}
	return slices.Sorted(slices.Values(all))
}

func TestEveryPlantedBreakOfAMonthIsFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		m.live(true)
		if diff := cmp.Diff(slices.Sorted(slices.Values(m.want)), m.breaks()); diff != "" {
			t.Errorf("breaks (-planted +found):\n%s", diff)
		}
		cleared := slices.DeleteFunc(m.want, func(b string) bool { return !strings.HasSuffix(b, string(ops.BreakCleared)) })
		if len(m.dismissed) != len(cleared) {
			t.Errorf("%d entries left the exception queue, want %d", len(m.dismissed), len(cleared))
		}
	})
}

// payOutNow makes a payout at the bank, and takes its row.
func (m *month) payOutNow() (id string, row providerRow) {
	time.Sleep(time.Hour)
	p := m.payout("bank", "green/fees")
	m.end(p, model.FoundDone)
	row, m.rails["bank"].rows = m.rails["bank"].rows[0], nil
	return p.Terms.TransactionID, row
}

func TestACorrectedListReplacesTheWrongOneAndItsLayoutIsSaved(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		id, row := m.payOutNow()
		file := func(reference string) string {
			return "Beleg;Soll\n" + reference + ";" + usd(-row.cents).Decimal() + "\n"
		}
		layout := &ops.StatementOptions{
			Columns: map[string]string{"id": "Beleg", "debit": "Soll"}, Currency: "USD", Rail: "bank", SaveAs: "own",
		}
		m.reconcile("green", "2000-01-01", layout, file("other"))
		if again := m.reconcile("green", "2000-01-01", nil, ""); again.Breaks != 2 || again.Cleared != 0 {
			t.Errorf("a run without a statement: %+v", again)
		}
		result := m.reconcile("green", "2000-01-01", &ops.StatementOptions{}, file(row.reference))
		expect(t, fmt.Sprint(result.Breaks, result.Statement.Layout, m.breaks()),
			"0own[green other missing-in-hub CLEARED green "+id+" missing-in-statement CLEARED]")
	})
}

func TestAPaymentBetweenTwoSettlementWindowsIsMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		_, first := m.payOutNow()
		missing, _ := m.payOutNow()
		_, last := m.payOutNow()
		window := func(n int, row providerRow) string {
			content := fmt.Sprintf("Transfer ID,Sent Amount,Currency,Settlement Window ID\n%s,%s,USD,%d\n",
				row.reference, usd(-row.cents).Decimal(), n)
			result := m.reconcile("green", "2000-01-01", &ops.StatementOptions{}, content)
			return fmt.Sprint(result.AtCutoff, m.breaks())
		}
		expect(t, window(7, first), "2 []")
		expect(t, window(8, last), "0 [green "+missing+" missing-in-statement OPEN]")
	})
}

func TestTheRowOfAPaymentInFlightIsComparedWhenThePaymentEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		time.Sleep(time.Hour)
		p := m.payout("bank", "green/fees")
		m.leavePending(p)
		time.Sleep(25 * time.Hour)
		content := "id,debit,currency\n" + p.Terms.TransactionID + ":payout," + p.Terms.Amount.Value + ",USD\n"
		first := m.reconcile("green", "2000-01-01", &ops.StatementOptions{}, content)
		m.end(p, model.FoundRejected)
		time.Sleep(24 * time.Hour)
		second := m.reconcile("green", "2000-01-02", nil, "")
		expect(t, fmt.Sprint(first.Breaks, first.Statement.Carried, second.Carried, second.Breaks, m.breaks()),
			"0 1 1 1 [green "+p.Terms.TransactionID+" different-state OPEN]")
	})
}
