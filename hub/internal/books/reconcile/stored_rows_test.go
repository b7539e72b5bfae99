package reconcile

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/books/dayclose"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// upload is a statement of the rail bank for a day of January 2000. file is its content, or its name in testdata.
type upload struct {
	day     int
	file    string
	account string
	replace bool
}

func january(day int) string { return fmt.Sprintf("2000-01-%02d", day) }

// upload returns the state of the run, or its error.
func (m *month) upload(u upload) string {
	content := []byte(u.file)
	if !strings.Contains(u.file, "\n") {
		var err error
		content, err = os.ReadFile("testdata/" + u.file)
		must(m.t, err)
	}
	options := &ops.StatementOptions{Rail: "bank", Currency: "USD", Account: u.account, Replace: u.replace}
	request := ops.Reconciliation{ID: uuid.NewString(), Tenant: "green", Date: january(u.day), Statement: options}
	_, err := m.service.Start(m.t.Context(), request, content)
	must(m.t, errors.Join(err, m.service.drain(m.t.Context())))
	report, err := m.service.runs.Get(m.t.Context(), request.ID)
	must(m.t, err)
	return strings.TrimSpace(string(report.State) + " " + report.Error)
}

func (m *month) openBreaks() []ops.BreakCase {
	cases, err := ops.NewBreakCases(m.store).List(m.t.Context(), ops.BreakFilter{State: "OPEN"}, ops.Page{})
	must(m.t, err)
	return cases.Items
}

// standing describes the open breaks, and each day's own movements and balance at the bank.
func (m *month) standing() string {
	var parts []string
	for _, c := range m.openBreaks() {
		parts = append(parts, fmt.Sprint(c.Break.Kind, " ", c.Break.Item.Amount))
	}
	slices.Sort(parts)
	days, err := ops.NewDays(m.store).Figures(m.t.Context(), "green")
	calendar, err2 := dayclose.NewCalendar("green", days, nil)
	must(m.t, errors.Join(err, err2))
	for i, day := range days {
		c, _ := calendar.Close(day.Date, 0)
		for _, e := range c.Entries {
			if e.Category != ops.CategoryOut {
				parts = append(parts, fmt.Sprint(i+1, ": ", e.Category, " ", e.Amount))
			}
		}
		for _, p := range c.Positions {
			if p.Statement != "" {
				parts = append(parts, fmt.Sprint(i+1, ": ", p.Closing, " of ", p.Statement))
			}
		}
		if slices.ContainsFunc(c.OpenItems, func(item ops.OpenItem) bool { return item.Reference == "" }) {
			parts = append(parts, "not itemised")
		}
	}
	return strings.Join(parts, ", ")
}

// withBank runs a test on 5 January. With payouts, the first day has the three that the files in testdata name.
func withBank(t *testing.T, name string, payouts bool, test func(*testing.T, *month)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			m := newMonth(t)
			time.Sleep(time.Hour)
			for receipt, cents := range map[string]int64{"FT26AAA001": 10_50, "FT26AAA002": 234_00, "4417002931": 40_00} {
				if payouts {
					p := m.begin("", m.leg("payer", "green/a", -cents), m.leg("payee", "green/bank", cents))
					p.receipt = receipt
					m.end(p, model.FoundDone)
				}
			}
			time.Sleep(4 * 24 * time.Hour)
			test(t, m)
		})
	})
}

func TestBanksFilesGiveTheirBreaksAndFigures(t *testing.T) {
	const stray = "missing-in-hub "
	for files, want := range map[string]string{
		"053-unknown.xml 054-after.xml": "BREAKS " + stray + "-500.00, 1: 715.50 of 215.50",
		"054-after.xml 053-unknown.xml": "BREAKS " + stray + "-500.00, 1: 715.50 of 215.50",
		"eref-shared.sta":               "BREAKS " + stray + "-500.00, " + stray + "500.00, 1: 715.50 of 715.50",
		"eref-digits.sta":               "CLEAN 1: 715.50 of 715.50",
		"space.sta zero.csv":            "CLEAN 1: 715.50 of 715.50",
		"final-balance.csv":             "BREAKS " + stray + "5000.00",
		"twice-fees.csv":                "BREAKS duplicate -234.00",
		"debit-returned-negative.csv":   "CLEAN ",
		"no-reference-column.csv":       "CLEAN ",
		"batch-with-charge.xml":         "CLEAN 1: charges -2.00, 1: 713.50 of 713.50",
		"charge-booked-apart.xml":       "CLEAN 1: charges -2.00, 1: 713.50 of 713.50",

		"two-accounts.xml": "FAILED the file has the accounts 0011223344, 9988776655: select the rail's with --account, once for each ",
	} {
		withBank(t, files, true, func(t *testing.T, m *month) {
			var state string
			for file := range strings.FieldsSeq(files) {
				state = m.upload(upload{day: 1, file: file})
			}
			expect(t, state+" "+m.standing(), want)
		})
	}
	withBank(t, "one of two accounts", true, func(t *testing.T, m *month) {
		expect(t, m.upload(upload{day: 1, file: "two-accounts.xml", account: "0011223344"})+" "+m.standing(), "CLEAN 1: 715.50 of 715.50")
	})
	withBank(t, "an account in groups of four", true, func(t *testing.T, m *month) {
		for _, account := range []string{"0011 2233 44", "0011223344"} {
			expect(t, m.upload(upload{day: 1, file: "two-accounts.xml", account: account})+" "+m.standing(), "CLEAN 1: 715.50 of 715.50")
		}
	})
}

const (
	heading = "Date,Reference,Type,Debit,Balance\n"
	sweep1  = "01/01/2000,,Sweep,10,90\n"
	sweep2  = "02/01/2000,,Sweep,10,80\n"
	sweep3  = "03/01/2000,,Sweep,10,70\n"
	swept1  = "1: transfers -10.00, 1: 90.00 of 90.00"
	swept2  = swept1 + ", 2: transfers -10.00, 2: 80.00 of 80.00"
)

func on(day int, rows string) upload { return upload{day: day, file: heading + rows} }

func notification(entry, reference string) upload {
	return upload{day: 1, file: `<Document><Ntfctn><Ntry><Amt Ccy="USD">5</Amt><CdtDbtInd>DBIT</CdtDbtInd><Sts>BOOK</Sts><AcctSvcrRef>` +
		entry + "</AcctSvcrRef><NtryDtls><TxDtls><Refs><TxId>" + reference + "</TxId></Refs></TxDtls></NtryDtls></Ntry></Ntfctn></Document>\n"}
}

func TestEachRowCountsOnceUnderItsAccount(t *testing.T) {
	twice := on(1, sweep1+"01/01/2000,,Sweep,10,80\n")
	account := func(name string) upload { return upload{day: 1, file: "Account:," + name + "\n" + heading + sweep1} }
	for _, c := range []struct {
		name    string
		uploads []upload
		want    string
	}{
		{"overlapping files", []upload{on(1, sweep1), on(2, sweep1+sweep2)}, swept2},
		{"the later file first", []upload{on(2, sweep1+sweep2), on(1, sweep1)}, swept2},
		{"two equal rows", []upload{on(1, sweep1), twice, twice, on(1, sweep1)}, "1: transfers -20.00, 1: 80.00 of 80.00"},
		{"two accounts", []upload{account("Utility"), account("Working"), account("Utility")}, "1: transfers -20.00, 1: 180.00 of 180.00"},
		{"a missing day", []upload{on(1, sweep1), on(2, sweep3)}, "balance-gap -10.00, " + swept1 + ", 2: transfers -10.00, 2: 80.00 of 70.00"},
		{"a late day", []upload{on(1, sweep1), on(3, sweep3), on(2, sweep2)}, swept2 + ", 3: transfers -10.00, 3: 70.00 of 70.00"},
		{"a correction", []upload{on(1, "01/01/2000,x,,7,93\n"), {day: 1, file: heading + sweep1, replace: true}}, swept1},
		{"one entry id", []upload{notification("E1", ""), notification("E1", "T1")}, "missing-in-hub -5.00"},
		{"two entry ids", []upload{notification("E1", "T1"), notification("E2", "T1")}, "missing-in-hub -5.00, missing-in-hub -5.00"},
	} {
		withBank(t, c.name, false, func(t *testing.T, m *month) {
			for _, u := range c.uploads {
				m.upload(u)
			}
			expect(t, m.standing(), c.want)
		})
	}
}

func TestAFileThatSkipsAStoredRowIsRejected(t *testing.T) {
	// Each letter is a row. A file opens at 100, and has its newest row first after a "<".
	debits := map[rune]int{'a': 1, 'b': 2, 'c': 4, 'd': 8, 'r': -1}
	file := func(letters string) upload {
		letters, isNewestFirst := strings.CutPrefix(letters, "<")
		var rows []string
		balance := 100
		for _, letter := range letters {
			balance -= debits[letter]
			rows = append(rows, fmt.Sprintf("2000-01-01,REF%d,Sweep,%d,%d\n", letter, -debits[letter], balance))
		}
		if isNewestFirst {
			slices.Reverse(rows)
		}
		return upload{day: 1, file: "Date,Reference,Type,Amount,Balance\n" + strings.Join(rows, "")}
	}
	for _, files := range []string{
		"abcd ab", "ab abcd ab abc abcd", "<abcd <ab <a", "<abcd ab", "abcd <ab", "acd abcd", "ac abc ab", "<abcb <ab", "abcb ab", "arbc bcd",
	} {
		withBank(t, files, false, func(t *testing.T, m *month) {
			for letters := range strings.FieldsSeq(files) {
				expect(t, m.upload(file(letters)), "CLEAN")
			}
		})
	}
	for files, skipping := range map[string]string{
		"abc": "ac", "abcd": "bcd", "<abcd": "<abd", "<abc": "bc", "ab abcd": "acd", "<ab <abc": "<bc", "barc": "bc", "abbc": "abc", "acd": "adb",
	} {
		withBank(t, files+" "+skipping, false, func(t *testing.T, m *month) {
			for letters := range strings.FieldsSeq(files) {
				m.upload(file(letters))
			}
			before, u := m.standing(), file(skipping)
			if got := m.upload(u); !strings.HasPrefix(got, "FAILED the file contradicts") || !strings.Contains(got, "--replace") {
				t.Errorf("the run is %s", got)
			}
			expect(t, m.standing(), before)
			u.replace = true
			expect(t, m.upload(u), "CLEAN")
		})
	}
}

// decide exports an action that is done. Without a booking it is a dismissal.
func (m *month) decide(c ops.BreakCase, b *contract.Booking) {
	action := contract.OperatorAction{ID: uuid.NewString(), Kind: contract.ActionSettle}
	action.Settle = contract.InboxDismiss
	if item := c.Break.Item; b != nil {
		action.Kind, b.Amount = contract.ActionBook, contract.Amount{Value: item.Amount, Currency: item.Currency}
		b.Row, b.Key, b.Place, b.Day = item.Row, item.Key, item.Place, item.Day
	}
	done := contract.ActionItem{ActionTarget: contract.ActionTarget{Tenant: "green", Break: c.ID, Booking: b}, Done: true}
	record, err := json.Marshal(contract.ActionRecord{Action: action, Result: &contract.ActionResult{Items: []contract.ActionItem{done}}})
	change := &ops.ActionChange{ChangedAt: time.Now().UnixMilli()}
	must(m.t, errors.Join(err, json.Unmarshal(record, &change.Variables)))
	m.apply(m.t, func(changes *ops.Changes) { changes.Actions[m.position] = change })
	time.Sleep(time.Second)
	must(m.t, errors.Join(m.service.scheduleBookedDays(m.t.Context()), m.service.Schedule(m.t.Context()), m.service.drain(m.t.Context())))
}

func TestADecisionIsAboutOneRow(t *testing.T) {
	withBank(t, "a dismissal", false, func(t *testing.T, m *month) {
		m.upload(on(1, "01/01/2000,X1,,20,\n"))
		m.decide(m.openBreaks()[0], nil)
		m.upload(on(2, "01/01/2000,X1,,20,\n02/01/2000,X1,,9000,\n"))
		expect(t, m.standing(), "missing-in-hub -9000.00")
	})
	withBank(t, "another amount, a missing row and a gap", true, func(t *testing.T, m *month) {
		m.upload(on(1, "01/01/2000,FT26AAA001,,11,989\n01/01/2000,FT26AAA002,,234,755\n"))
		m.upload(on(2, sweep2))
		for _, c := range m.openBreaks() {
			m.decide(c, &contract.Booking{Kind: contract.BookWriteOff})
		}
		const booked = "1: write-offs 39.50, 1: 755.00 of 755.00, 2: transfers -10.00, 2: write-offs -665.00, 2: 80.00 of 80.00"
		expect(t, m.standing(), booked)
		m.upload(on(3, "03/01/2000,4417002931,,40,\n"))
		expect(t, m.standing(), "duplicate -40.00, "+booked)
	})
	withBank(t, "a rule", true, func(t *testing.T, m *month) {
		m.upload(upload{day: 1, file: "real-charges.csv"})
		var duty ops.BreakCase
		for _, c := range m.openBreaks() {
			b := &contract.Booking{Kind: contract.BookCharge}
			if c.Break.Item.Text == "Stamp Duty" {
				duty, b.Rule = c, &contract.BookingRule{Text: "stamp duty", Limit: "2"}
			}
			m.decide(c, b)
		}
		const columns = "Date,Details,Debit,Credit\n"
		m.upload(upload{day: 2, file: columns + "2000-01-02,STAMP DUTY Jan,2,\n2000-01-02,Stamp duty,2.01,\n2000-01-02,Stamp duty,,1\n"})
		m.decide(duty, &contract.Booking{Kind: contract.BookEndRule})
		m.upload(upload{day: 2, file: columns + "2000-01-02,Stamp duty,1.50,\n"})
		expect(t, m.standing(), "missing-in-hub -1.50, missing-in-hub -2.01, missing-in-hub 1.00, 1: charges -8.00, 2: charges -2.00")
	})
}

func TestARebuiltStoreMayReadADecisionBeforeItsBreak(t *testing.T) {
	withBank(t, "a dismissal", false, func(t *testing.T, m *month) {
		m.upload(on(1, sweep1+"01/01/2000,X1,,5,85\n01/01/2000,X2,,5,80\n"))
		must(t, m.service.archive(t.Context()))
		rebuilt := newMonth(t)
		rebuilt.decide(m.openBreaks()[0], nil)
		rebuilt.apply(t, func(changes *ops.Changes) { changes.Archive = slices.Concat(m.archive, m.archive) })
		const want = "missing-in-hub -5.00, 1: transfers -10.00, 1: 90.00 of 80.00"
		expect(t, rebuilt.standing(), want)
		expect(t, rebuilt.upload(on(1, sweep1))+" "+rebuilt.standing(), "BREAKS "+want)
	})
}

func TestTheRowsAndBreaksOfFormat3AreKept(t *testing.T) {
	withBank(t, "an open break", false, func(t *testing.T, m *month) {
		ctx, runs := t.Context(), m.service.runs
		run, err := m.service.Start(ctx, ops.Reconciliation{ID: "old", Tenant: "green", Date: january(1)}, nil)
		lease, _, err2 := runs.Claim(ctx, []string{"green"}, time.Now(), time.Now())
		const record = `{"line":2,"amount":{"amount":"-5.00","currency":"USD"},"directed":true,"date":"01/01/2000","Number":1}`
		row := ops.StatementRow{Number: 1, Key: "X1", Record: []byte(record)}
		found := ops.Break{Number: 1, Kind: ops.BreakMissingInHub, Source: sourceStatement, TransactionID: "X1"}
		found.Fingerprint = "d59ed940e1118780de59743567b253fd"
		stored := &ops.StoredStatement{Run: "old", Date: run.Date, Summary: ops.StatementSummary{
			Format: "table", Places: []string{"rail:bank"}, Balances: []ops.StatementBalance{{Currency: "USD", Opening: "95.00", Closing: "90.00"}},
		}}
		run.State = ops.ReconciliationBreaks
		outcome := ops.RunOutcome{Statement: stored, Figures: ops.DayFigures{Date: run.Date, Statements: []ops.StoredStatement{*stored}}}
		must(t, errors.Join(err, err2, ops.NewStatements(m.store).AddRows(ctx, lease, []ops.StatementRow{row}),
			runs.Finish(ctx, lease, run, []ops.Break{found}, outcome)))

		m.upload(on(2, "01/01/2000,X1,,5,90\n"+sweep2))
		open := m.openBreaks()
		expect(t, fmt.Sprint(len(open), " ", open[0].ID), "1 "+found.Fingerprint)
		m.decide(open[0], &contract.Booking{Kind: contract.BookTransfer})
		expect(t, m.standing(), strings.Replace(swept2, "-10", "-5", 1))
	})
}
