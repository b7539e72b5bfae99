package reconcile

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// settle completes a payment, and returns its id.
func (m *month) settle(p *journaled) string {
	m.end(p, model.FoundDone)
	time.Sleep(time.Hour)
	return p.Terms.TransactionID
}

func (m *month) payTen() string {
	return m.settle(m.begin("", m.leg("payer", "green/a", -10_00), m.leg("payee", "green/bank", 10_00)))
}

const paidTen = "Date,Reference,Details,Amount,Balance\n2000-01-05,RCP0000001,Payout,-10,90\n"

func TestARowCountsOnceAfterItsBookingHasMadeAPayment(t *testing.T) {
	for kind, row := range map[contract.BookingKind]string{
		contract.BookReturn: "2000-01-05,RCP0000002,Unpaid RCP0000001,9,99\n",
		contract.BookCredit: "2000-01-05,BANK0001,Paybill RCP0000002,9,99\n",
	} {
		withBank(t, string(kind), false, func(t *testing.T, m *month) {
			original := m.payTen()
			if kind == contract.BookCredit {
				original = ""
			}
			m.upload(upload{day: 5, file: paidTen + row})
			m.settle(m.begin(original, m.leg("payer", "green/bank", -9_00), m.leg("payee", "green/a", 9_00)))
			m.decide(m.openBreaks()[0], &contract.Booking{Kind: kind, Reference: "RCP0000002"})
			booked := m.standing()
			expect(t, m.upload(upload{day: 5, file: paidTen + row})+" "+m.standing(), "CLEAN "+booked)
			time.Sleep(24 * time.Hour)
			expect(t, m.upload(upload{day: 6, file: paidTen + row})+" "+m.standing(), "CLEAN "+booked+", 2: 99.00 of 99.00")
		})
	}
}

func TestABookingThatALaterStatementContradictsCanBeCancelled(t *testing.T) {
	const stray = "01/01/2000,X1,,7,93\n"
	corrected := func(rows string) upload { return upload{day: 1, file: heading + rows, replace: true} }
	for _, c := range []struct {
		name       string
		before     []upload
		later      upload
		open, want string
	}{
		{"a withdrawn row", []upload{on(1, stray)}, corrected(sweep1), "[7.00]", swept1},
		{"a kept row", []upload{on(1, stray)}, corrected(stray), "[]", "1: transfers -7.00, 1: 93.00 of 93.00"},
		{"a filled gap", []upload{on(1, sweep1), on(3, sweep3)}, on(2, sweep2), "[10.00]", swept2 + ", 3: transfers -10.00, 3: 70.00 of 70.00"},
	} {
		withBank(t, c.name, false, func(t *testing.T, m *month) {
			for _, u := range c.before {
				m.upload(u)
			}
			m.decide(m.openBreaks()[0], &contract.Booking{Kind: contract.BookTransfer})
			time.Sleep(time.Minute)
			m.upload(c.later)
			var open []string
			for _, found := range m.openBreaks() {
				item := found.Break.Item
				b := contract.Booking{Kind: item.Bookings[0], Row: item.Row, Key: item.Key}
				b.Amount = contract.Amount{Value: item.Amount, Currency: item.Currency}
				problem, err := m.service.CheckBooking(t.Context(), "green", b)
				must(t, err)
				open = append(open, item.Amount+problem)
				m.decide(found, &b)
			}
			expect(t, fmt.Sprint(open), c.open)
			expect(t, m.standing(), c.want)
		})
	}
}

func TestASecondSpellingOfAnAccountFailsTheRun(t *testing.T) {
	withBank(t, "an IBAN", false, func(t *testing.T, m *month) {
		m.payTen()
		m.upload(upload{day: 5, file: "Account:,600\n" + paidTen})
		const respelled = "Account:,KE00600\n" + paidTen
		expect(t, m.upload(upload{day: 5, file: respelled}),
			"FAILED the file has a new account, but another account has the payment of line 3: "+
				"give --account with the earlier spelling if they are the same, or with the new one if not")
		expect(t, m.upload(upload{day: 5, file: respelled, account: "600"})+" "+m.standing(), "CLEAN 1: 90.00 of 90.00")
		expect(t, m.upload(upload{day: 5, file: respelled, account: "KE00600"}), "BREAKS")
	})
}

func TestMoneyInCanBeCreditedAfterAWrongMatch(t *testing.T) {
	withBank(t, "to a payout", false, func(t *testing.T, m *month) {
		payout := m.payTen()
		m.upload(upload{day: 5, file: paidTen + "2000-01-05,LOST0001,Paybill,7,97\n"})
		m.decide(m.openBreaks()[0], &contract.Booking{Kind: contract.BookMatch, Reference: payout})
		item := m.openBreaks()[0].Break.Item
		expect(t, fmt.Sprint(item.Amount, " ", slices.Contains(item.Bookings, contract.BookCredit)), "7.00 true")
	})
}

func TestMatchedRowsAreAPayoutIfTheyAddUp(t *testing.T) {
	for second, want := range map[string]string{"-4,90": "CLEAN", "-3,91": "BREAKS", "-5,89": "BREAKS"} {
		withBank(t, second, false, func(t *testing.T, m *month) {
			payout := m.payTen()
			file := strings.Replace(paidTen, "-10,90", "-6,94", 1) + "2000-01-05,LOST0001,Payout," + second + "\n"
			m.upload(upload{day: 5, file: file})
			for _, open := range m.openBreaks() {
				if open.Break.Kind == ops.BreakMissingInHub {
					m.decide(open, &contract.Booking{Kind: contract.BookMatch, Reference: payout})
				}
			}
			expect(t, m.upload(upload{day: 5, file: file}), want)
		})
	}
}

func TestARowIsNotCreditedIfThatMayPayItTwice(t *testing.T) {
	const receipt = "LOST0001"
	for _, c := range []struct {
		name            string
		cents           int64
		committed       bool
		reference, want string
	}{
		{"unfinished", 7_00, false, receipt, "the row may be the unfinished collection prompt: match it to that, or decide that first"},
		{"unfinished, another amount", 8_00, false, receipt, ""},
		{
			"committed without its receipt", 7_00, true, receipt,
			"the row may be the payment prompt, which no statement has: match it to that, or book that payment's own break first",
		},
		{"committed, another amount", 8_00, true, receipt, ""},
		{"a typo", 8_00, false, "LOST001", `the row has no reference "LOST001", so a late notification would credit it again`},
	} {
		withBank(t, c.name, false, func(t *testing.T, m *month) {
			p, legs := &journaled{key: 1}, []model.Leg{m.leg("payer", "green/bank", -c.cents), m.leg("payee", "green/a", c.cents)}
			p.append(record.JournalClient, model.EntryTerms, model.Terms{
				TransactionID: "prompt", Tenant: "green", PayeeTenant: "green", Amount: model.Wire(usd(c.cents)), Legs: legs,
			})
			m.step(p, contract.StepPrepare, model.FoundDone)
			if c.committed {
				m.step(p, contract.StepReserve, model.FoundDone)
				m.step(p, contract.StepDeliver, model.FoundDone)
				m.step(p, contract.StepBook, model.FoundDone)
			} else {
				m.step(p, contract.StepReserve, model.FoundPending)
			}
			m.save(p)
			m.upload(upload{day: 5, file: "Date,Reference,Credit,Balance\n2000-01-05,LOST0001,7,97\n"})
			open := m.openBreaks()
			item := open[slices.IndexFunc(open, func(c ops.BreakCase) bool { return c.Break.InstanceKey == 0 })].Break.Item
			for _, other := range open {
				if other.Break.InstanceKey != 0 {
					m.decide(other, nil) // a dismissal needs no approval, and so must not allow the credit
				}
			}
			problem, err := NewCredit(m.service, contract.ActionTarget{Tenant: "green", Booking: &contract.Booking{
				Kind: contract.BookCredit, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day, Amount: model.Wire(usd(7_00)),
				Reference: c.reference,
			}}).Check(t.Context())
			must(t, err)
			expect(t, problem, c.want)
		})
	}
}

func TestTheBreakOfAPartialReturnShowsWhatStaysPaid(t *testing.T) {
	withBank(t, "under the payout's reference", false, func(t *testing.T, m *month) {
		m.payTen()
		m.upload(upload{day: 5, file: paidTen + "2000-01-05,RCP0000001,Unpaid,4,94\n"})
		expect(t, m.openBreaks()[0].Break.FoundAmount, "6.00")
	})
}

func TestARowThatIsCorrectedToAnotherReferenceIsNotCreditedAgain(t *testing.T) {
	withBank(t, "a deposit", false, func(t *testing.T, m *month) {
		deposit := func(reference string) upload {
			return upload{day: 5, file: "Date,Reference,Debit,Credit\n2000-01-05," + reference + ",,13.00\n", replace: true}
		}
		openOf := func(hasPayment bool) ops.BreakCase {
			open := m.openBreaks()
			return open[slices.IndexFunc(open, func(c ops.BreakCase) bool { return (c.Break.InstanceKey != 0) == hasPayment })]
		}
		check := func() string {
			item := openOf(false).Break.Item
			problem, err := NewCredit(m.service, contract.ActionTarget{Tenant: "green", Booking: &contract.Booking{
				Kind: contract.BookCredit, Row: item.Row, Key: item.Key, Place: item.Place, Day: item.Day, Amount: model.Wire(usd(13_00)),
				Reference: item.Receipt,
			}}).Check(t.Context())
			must(t, err)
			return problem
		}
		m.upload(deposit("FT003AAA"))
		expect(t, check(), "")
		p := &journaled{key: 1, receipt: "FT003AAA"}
		p.append(record.JournalClient, model.EntryTerms, model.Terms{
			TransactionID: "first", PayeeTenant: "green", Amount: model.Wire(usd(13_00)), PayerRail: "bank", Received: "FT003AAA",
			Legs: []model.Leg{m.leg("payer", "green/bank", -13_00), m.leg("payee", "green/a", 13_00)},
		})
		m.step(p, contract.StepPrepare, model.FoundDone)
		m.step(p, contract.StepReserve, model.FoundDone)
		m.settle(p)
		m.decide(openOf(false), &contract.Booking{Kind: contract.BookCredit, Reference: "FT003AAA"})

		m.upload(deposit("FT003BBB"))
		expect(t, check(), "the payment first has credited this amount for the row FT003AAA, whose statement was replaced or withdrawn: "+
			"if it is the same money, match this row to that payment, and otherwise book that payment's own break first")
		m.decide(openOf(true), &contract.Booking{Kind: contract.BookWriteOff})
		expect(t, check(), "")
	})
}

func TestARowThatIsBackAfterItsBookingWasCancelledIsOpenAgain(t *testing.T) {
	withBank(t, "twice", false, func(t *testing.T, m *month) {
		const stray = "01/01/2000,X1,,7,93\n"
		for _, rows := range []string{stray, sweep1, stray, sweep1, stray} {
			m.upload(upload{day: 1, file: heading + rows, replace: true})
			open := m.openBreaks()
			if len(open) != 1 {
				t.Fatalf("after %q, the open breaks are %+v, want one", rows, open)
			}
			m.decide(open[0], &contract.Booking{Kind: contract.BookTransfer})
			time.Sleep(time.Minute)
		}
		expect(t, m.standing(), "1: transfers -7.00, 1: 93.00 of 93.00")
	})
}

func TestRowsThatAddUpToNothingMustContinueTheBalance(t *testing.T) {
	const columns = "Date,Reference,Type,Amount,Balance\n"
	for name, c := range map[string]struct{ rows, want string }{
		"oldest first": {"02/01/2000,,Sweep,25,115\n02/01/2000,,Sweep,-25,90\n", "CLEAN"},
		"newest first": {"02/01/2000,,Sweep,-25,90\n02/01/2000,,Sweep,25,115\n", "CLEAN"},
		"a gap":        {"02/01/2000,,Sweep,25,525\n02/01/2000,,Sweep,-25,500\n", "BREAKS"},
	} {
		withBank(t, name, false, func(t *testing.T, m *month) {
			m.upload(on(1, sweep1))
			expect(t, m.upload(upload{day: 2, file: columns + c.rows}), c.want)
		})
	}
}
