package reconcile

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/iso20022"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/testkit/bankmodel"
)

// payday is a hub whose payroll has ended at the rail bank.
type payday struct {
	*month
	bankmodel.Payroll
	habits Habits
	// mailbox has the files that the rail reads, and warnings are those of all runs.
	mailbox, warnings []string
	// template is that of the references in its tables, and tariff is the charge that its accountant expects of a settlement.
	template, tariff string
}

// Days of January 2000.
const (
	saturday = 1
	monday   = 3
)

// withPayday sends a payroll at ten o'clock of a day, and runs a test a week later. Negative cents stand for a rejected wage.
func withPayday(t *testing.T, name string, day int, cents []int64, test func(*testing.T, *payday)) {
	withRail(t, name, day, func(p *payday) {
		for _, wage := range cents {
			p.submit(max(wage, -wage), wage < 0)
		}
	}, test)
}

func withRail(t *testing.T, name string, day int, pay func(*payday), test func(*testing.T, *payday)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Duration(24*(day-1)+10) * time.Hour)
			p := &payday{month: newMonth(t)}
			p.Payroll = bankmodel.Payroll{ID: time.Now().UTC().Format("S060102") + "AAAAAAAAAAAAAA", Account: "NL84MOCK0000000100"}
			p.Day = time.Now().UTC()
			p.habits = Habits{Submits: true, Account: p.Account, Calendar: rail.Calendar{Weekend: []time.Weekday{time.Saturday, time.Sunday}}}
			tenant := p.service.Tenants["green"]
			tenant.Habits = func(context.Context) map[string]Habits { return map[string]Habits{"rail:bank": p.habits} }
			tenant.Statements = map[string]StatementRail{"bank": p}
			p.service.Tenants["green"] = tenant
			pay(p)
			time.Sleep(7 * 24 * time.Hour)
			test(t, p)
		})
	})
}

func (p *payday) submit(cents int64, isRejected bool) {
	p.payments++
	id, j := uuid.NewSHA1(uuid.Nil, fmt.Append(nil, p.payments)).String(), &journaled{key: p.payments}
	legs := []model.Leg{p.leg("payer", "green/a", -cents), p.leg("payee", "green/bank", cents)}
	j.append(record.JournalClient, model.EntryTerms,
		model.Terms{TransactionID: id, Tenant: "green", Amount: model.Wire(usd(cents)), Legs: legs, Rules: model.ThirdRules})
	j.append(record.JournalStep, string(contract.StepPrepare), struct{}{})
	found := &model.Lookup{Version: j.Draft.Version, Legs: map[string]model.LookedUpLeg{"payer": {Account: "a"}, "payee": {Submits: true}}}
	j.append(record.JournalReport, "", model.Report{Step: j.History.Length, Lookup: found})
	p.step(j, contract.StepReserve, model.FoundDone)
	j.append(record.JournalStep, string(contract.StepDeliver), struct{}{})
	j.append(record.JournalClient, model.EntrySealed,
		model.Signal{Reference: id + ":payout", Submission: &model.SubmissionUpdate{Submission: p.ID}})
	p.end(j, map[bool]model.Finding{false: model.FoundDone, true: model.FoundRejected}[isRejected])
	p.Wages = append(p.Wages, bankmodel.Wage{Reference: rail.ShortReference(id + ":payout"), Cents: cents, IsRejected: isRejected})
}

func (*payday) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Statement: true}, nil
}

func (p *payday) ListFiles(context.Context) ([]string, error) { return p.mailbox, nil }

func (*payday) FetchFile(_ context.Context, content string) (rail.File, error) {
	return rail.File{Content: []byte(content)}, nil
}

// Statement has the real rail read the mailbox. That sends no request.
func (p *payday) Statement(ctx context.Context, from, to time.Time) (rail.Statement, error) {
	settings := iso20022.Settings{HTTPS: iso20022.HTTPS{URL: "https://bank.invalid", UploadPath: "/", ListPath: "/", FetchPath: "/{id}"}}
	settings.Account.Name, settings.Account.IBAN, settings.Account.Currency = "Green", p.Account, "USD"
	bank, err := iso20022.New(settings, iso20022.Options{})
	must(p.t, err)
	return bank.(rail.StatementFinder).FindStatement(ctx, p, from, to)
}

// give reconciles a day of January with a file, or without one with the rail's statement.
func (p *payday) give(day int, file string) ops.Reconciliation {
	return p.runDay(day, &ops.StatementOptions{Rail: "bank", Currency: "USD", Reference: p.template}, file)
}

func (p *payday) runDay(day int, options *ops.StatementOptions, file string) ops.Reconciliation {
	time.Sleep(time.Minute)
	request := ops.Reconciliation{ID: uuid.NewString(), Tenant: "green", Date: january(day), Statement: options}
	_, err := p.service.Start(p.t.Context(), request, []byte(file))
	must(p.t, errors.Join(err, p.service.drain(p.t.Context())))
	report, err := p.service.runs.Get(p.t.Context(), request.ID)
	must(p.t, err)
	if report.Result == nil {
		p.warnings = append(p.warnings, report.Error)
		return report
	}
	isOffer := func(warning string) bool { return strings.Contains(warning, "is suggested") }
	p.warnings = append(p.warnings, slices.DeleteFunc(report.Result.Warnings, isOffer)...)
	return report
}

// approveSuggestions returns how many it has booked.
func (p *payday) approveSuggestions() (count int) {
	for _, c := range p.openBreaks() {
		if c.Break.Item == nil || c.Break.Item.Row == "" {
			continue
		}
		sets, err := SuggestedSets(p.t.Context(), p.store, c, 200)
		must(p.t, err)
		for _, set := range sets {
			if set.Charge = cmp.Or(set.Charge, p.tariff); p.match(set) == "" {
				return len(set.Breaks) + p.approveSuggestions()
			}
		}
		suggestions, err := Suggestions(p.t.Context(), p.store, c, 200)
		must(p.t, err)
		for _, s := range suggestions {
			time.Sleep(time.Second)
			p.decide(s.BreakCase, &contract.Booking{Kind: contract.BookMatch, Reference: s.To})
		}
		if len(suggestions) > 0 {
			return len(suggestions) + p.approveSuggestions()
		}
	}
	return 0
}

// findings describes the open breaks and the warnings.
func (p *payday) findings() string {
	var all []string
	for _, c := range p.openBreaks() {
		all = append(all, fmt.Sprint(c.Break.Kind, " ", cmp.Or(c.Break.FoundAmount, c.Break.Amount)))
	}
	slices.Sort(all)
	return strings.Join(append(all, p.warnings...), "; ")
}

var threeWages = []int64{100_00, 200_00, 300_00}

func TestTheSamplesGiveTheirResults(t *testing.T) {
	twoRejected := []int64{-100_00, -200_00, 300_00}
	for _, c := range []struct {
		file                         string
		wages                        []int64
		later, declared, suggestions int
		want                         string
	}{
		{file: "capitals.sta", wages: threeWages},
		{file: "decimal-point.sta", wages: threeWages},
		{file: "zero-entry.xml", wages: threeWages},
		{file: "summary-below.csv", wages: threeWages},
		{file: "two-sums.xml", wages: threeWages},
		{file: "cut-to-16.sta", wages: threeWages, suggestions: 3},
		{file: "cut-to-16.sta", wages: threeWages, declared: 16},
		{file: "credited-as-one-sum.xml", wages: twoRejected},
		{file: "credited-under-bank-references.xml", wages: twoRejected, suggestions: 2},
		{file: "two-days-one-wage-missing.sta", wages: threeWages, later: 1, want: "missing-in-statement 300.00"},
		{file: "closing-balance-heading.csv", wages: threeWages, want: "wrong-total 3900.00"},
		{file: "other-account-last-june.xml", want: "the file's closing balance is that of 2026-06-30, so it proves nothing about 2000-01-01; " +
			"the file is about another account than the rail's, so it proves nothing about the rail's account"},
	} {
		withPayday(t, c.file, saturday, c.wages, func(t *testing.T, p *payday) {
			p.habits.ReferenceLength = c.declared
			p.give(saturday+c.later, p.Sample(c.file))
			expect(t, fmt.Sprint(p.approveSuggestions()), fmt.Sprint(c.suggestions))
			expect(t, p.findings(), c.want)
		})
	}
}

func TestAPayoutIsInTransitUntilItsRowIsDue(t *testing.T) {
	for late := range 2 {
		withPayday(t, fmt.Sprint(late, " days late"), saturday, []int64{100_00}, func(t *testing.T, p *payday) {
			p.habits.WithinDays = late
			for day := saturday; day <= monday+late; day++ {
				expect(t, p.findings(), "")
				p.give(day, p.MT940([]bankmodel.Page{{Day: day - saturday, IsFirst: true, IsLast: true}}))
			}
			expect(t, p.findings(), "missing-in-statement 100.00")
		})
	}
}

func TestAFirstFileOfSeveralDaysHasThePayoutsThatWereInTransitBeforeIt(t *testing.T) {
	for rows, want := range map[int]string{2: "", 1: "missing-in-statement 200.00"} {
		withPayday(t, want, saturday, []int64{100_00, 200_00}, func(t *testing.T, p *payday) {
			p.Day, p.habits.ReferenceLength = p.Day.AddDate(0, 0, monday-saturday), bankmodel.CutLength
			entries := []bankmodel.Entry{{ID: "B0", Day: 1, Cents: -7, IsCharge: true}}
			for _, w := range p.Wages[:rows] {
				entries = append(entries, bankmodel.Entry{ID: fmt.Sprint("B", w.Cents), Reference: w.Reference[:bankmodel.CutLength], Cents: -w.Cents})
			}
			p.give(monday+1, p.Camt(bankmodel.Paginate(entries, 9)))
			expect(t, p.findings(), want)
		})
	}
}

func TestWhatMayHaveAnotherReadingIsOnlySuggested(t *testing.T) {
	withPayday(t, "a credit's text", monday, []int64{-100_00}, func(t *testing.T, p *payday) {
		entries := []bankmodel.Entry{{ID: "B1", Reference: p.Wages[0].Reference, Cents: -100_00}}
		entries = append(entries, bankmodel.Entry{ID: "B2", Text: p.Wages[0].Reference, Cents: 100_00})
		p.give(monday, p.Camt(bankmodel.Paginate(entries, 9)))
		expect(t, p.findings(), "different-state 100.00; missing-in-hub 100.00")
		expect(t, fmt.Sprint(p.approveSuggestions())+p.findings(), "1")
	})
	withPayday(t, "a credit without its count", monday, []int64{-100_00, -200_00, 300_00}, func(t *testing.T, p *payday) {
		p.give(monday, strings.Replace(p.Sample("credited-as-one-sum.xml"), "<NbOfTxs>2</NbOfTxs>", "", 1))
		expect(t, fmt.Sprint(p.approveSuggestions())+p.findings(), "1")
	})
}

func TestABalanceThatWasNotCheckedIsNamed(t *testing.T) {
	const table = "Date,Reference,Type,Debit,Status,%s\n2000-01-03,A1,Sweep,10,Completed,90\n2000-01-03,A2,Sweep,20,%s,%d\n"
	for file, want := range map[string]string{
		fmt.Sprintf(table, "Balance", "Failed", 90): "",
		fmt.Sprintf(table, "Balance", "Failed", 70): "wrong-total 70.00",
		fmt.Sprintf(table, "Salio", "Completed", 70): `the column "Salio" looks like a balance, and was not checked: ` +
			"name it with --column balance=…",
		":20:S\n:25:1\n:60F:C000103USD1,\n:62M:C000103USD1,\n": "the file ends with an interim balance in line 4, " +
			"so it lacks a later page or the rest of the day",
	} {
		withPayday(t, "", monday, nil, func(t *testing.T, p *payday) {
			p.give(monday, file)
			expect(t, p.findings(), want)
		})
	}
}
