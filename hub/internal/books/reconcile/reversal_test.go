package reconcile

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

// reverse reverses the booking of a break, or returns what stands against that.
func (m *month) reverse(c ops.BreakCase) string {
	reversal, problem, err := PlanReversal(m.t.Context(), m.service, "green", c.ID)
	must(m.t, err)
	if problem == "" {
		m.decide(c, &reversal)
	}
	return problem
}

func (m *month) breakOver(amount string) ops.BreakCase {
	open := m.openBreaks()
	i := slices.IndexFunc(open, func(c ops.BreakCase) bool { return c.Break.Item.Amount == amount })
	if i < 0 {
		m.t.Fatalf("no break is over %s: %s", amount, m.standing())
	}
	return open[i]
}

func TestAReversalRestoresTheBreaksAndFigures(t *testing.T) {
	const columns = "Date,Reference,Details,Amount,Balance\n"
	for _, c := range []struct {
		name, amount string
		booking      contract.Booking
	}{
		{"a charge", "-2.00", contract.Booking{Kind: contract.BookCharge}},
		{"a rule", "-2.00", contract.Booking{Kind: contract.BookCharge, Rule: &contract.BookingRule{Text: "duty", Limit: "5"}}},
		{"another amount", "-0.50", contract.Booking{Kind: contract.BookWriteOff}},
		{"a missing row", "40.00", contract.Booking{Kind: contract.BookWriteOff}},
		{"a gap", "100.00", contract.Booking{Kind: contract.BookTransfer}},
		{"a match to another day's payment", "-40.00", contract.Booking{Kind: contract.BookMatch, Reference: "4417002931"}},
	} {
		withBank(t, c.name, true, func(t *testing.T, m *month) {
			m.upload(upload{day: 1, file: columns + "2000-01-01,FT26AAA001,,-11,989\n2000-01-01,FT26AAA002,,-234,755\n2000-01-01,,Duty,-2,753\n"})
			m.upload(upload{day: 2, file: columns + "2000-01-02,,Duty,-3,850\n2000-01-02,X1,Unnamed,-40,810\n"})
			before := m.standing()
			for range 2 {
				wrong := m.breakOver(c.amount)
				m.decide(wrong, &c.booking)
				m.reconcile("green", january(2), nil, "")
				if m.standing() == before {
					t.Fatal("the booking has changed nothing")
				}
				expect(t, m.reverse(wrong)+m.standing(), before)
				expect(t, m.reverse(wrong), "its booking is reversed already")
			}
		})
	}
}

func TestTheBookingsOfARowAreReversedLastFirst(t *testing.T) {
	withBank(t, "a match and a write-off", false, func(t *testing.T, m *month) {
		payout := m.payTen()
		m.upload(upload{day: 5, file: "Date,Reference,Amount,Balance\n2000-01-05,X1,-11,89\n"})
		before, matched := m.standing(), m.breakOver("-11.00")
		m.decide(matched, &contract.Booking{Kind: contract.BookMatch, Reference: payout})
		rest, writeOff := m.breakOver("-1.00"), contract.Booking{Kind: contract.BookWriteOff}
		m.decide(rest, &writeOff)
		expect(t, m.reverse(matched), "the later booking of the break "+rest.ID+" builds on it, so reverse that first")
		expect(t, m.reverse(rest)+m.reverse(matched)+m.standing(), before)

		problem, err := m.service.CheckBooking(t.Context(), "green", writeOff)
		must(t, err)
		expect(t, problem, "a reversal has replaced the break with a new one")
	})
}
