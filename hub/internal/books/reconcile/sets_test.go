package reconcile

import (
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	model "github.com/payhub/payhub/internal/payment"
)

// match books a set, or returns what stands against that.
func (m *month) match(set SetRequest) string {
	matcher, err := NewMatcher(m.t.Context(), m.service, "green")
	must(m.t, err)
	parts, problem, err := matcher.Plan(m.t.Context(), set)
	must(m.t, err)
	for _, c := range set.Breaks {
		if problem == "" && parts[c.ID] != nil {
			time.Sleep(time.Second)
			m.decide(c, parts[c.ID])
		}
	}
	return problem
}

// move makes a deposit, or a payout of negative cents, and returns its id.
func (m *month) move(receipt string, cents int64) string {
	payer, payee := "green/bank", "green/a"
	if cents < 0 {
		payer, payee, cents = payee, payer, -cents
	}
	m.receipts = map[int64]string{m.payments + 1: receipt}
	p := m.begin("", m.leg("payer", payer, -cents), m.leg("payee", payee, cents))
	m.end(p, model.FoundDone)
	return p.Terms.TransactionID
}

const (
	partColumns = "Date,Reference,Details,Amount,Balance\n"
	firstPart   = partColumns + "2000-01-05,BANK0001,First part,20,120\n"
	secondPart  = partColumns + "2000-01-06,BANK0002,Second part,9,129\n"
)

// withSet matches deposits of 10 and 20 to the rows of two days, less a charge of 1.
func withSet(t *testing.T, name string, test func(t *testing.T, m *month, set SetRequest, unmatched string)) {
	withBank(t, name, false, func(t *testing.T, m *month) {
		set := SetRequest{Payments: []string{m.move("RCP0000010", 10_00), m.move("RCP0000020", 20_00)}, Charge: "1"}
		time.Sleep(24 * time.Hour)
		m.upload(upload{day: 5, file: firstPart})
		m.upload(upload{day: 6, file: secondPart})
		unmatched := m.standing()
		set.Breaks = []ops.BreakCase{m.breakOver("20.00"), m.breakOver("9.00")}
		expect(t, m.match(set)+m.standing(), "1: in 30.00, 1: in 30.00, 1: 130.00 of 120.00, 2: charges -1.00, 2: 129.00 of 129.00")
		test(t, m, set, unmatched)
	})
}

func TestASetHoldsOnlyWhileItsRowsAndPaymentsDo(t *testing.T) {
	withSet(t, "each is used once", func(t *testing.T, m *month, set SetRequest, _ string) {
		expect(t, m.match(set), "the payment "+set.Payments[0]+" has its row already, or is written off: leave it out")
		expect(t, m.match(SetRequest{Breaks: set.Breaks}), "the row of 20.00 is matched or booked already")
	})
	withSet(t, "reversed", func(t *testing.T, m *month, set SetRequest, unmatched string) {
		expect(t, m.reverse(set.Breaks[0])+m.standing(), unmatched)
		expect(t, m.reverse(set.Breaks[1])+m.standing(), unmatched)
	})
	withSet(t, "a row is replaced", func(t *testing.T, m *month, _ SetRequest, _ string) {
		matched := m.standing()
		expect(t, m.upload(upload{day: 6, file: secondPart, replace: true})+" "+m.standing(), "CLEAN "+matched)
		m.upload(upload{day: 6, file: partColumns + "2000-01-06,BANK0002,Second part,8,128\n", replace: true})
		for _, amount := range []string{"-10.00", "-20.00", "20.00", "8.00"} {
			m.breakOver(amount)
		}
	})
	withSet(t, "a payment gets its own row too", func(t *testing.T, m *month, _ SetRequest, _ string) {
		time.Sleep(24 * time.Hour)
		m.upload(upload{day: 7, file: partColumns + "2000-01-07,RCP0000010,Deposit,10,139\n"})
		expect(t, string(m.breakOver("10.00").Break.Kind), "duplicate")
	})
}

func TestAFeeThatASettlementStatesIsSuggestedAndCountsOnce(t *testing.T) {
	withBank(t, "net of it", false, func(t *testing.T, m *month) {
		m.move("RCP0000010", 10_00)
		m.move("RCP0000020", 20_00)
		time.Sleep(24 * time.Hour)
		m.upload(upload{day: 5, file: "Date,Reference,Amount,Fee,Balance\n2000-01-05,CH1,-2,0,98\n2000-01-05,BANK0001,29,1,127\n"})
		m.decide(m.breakOver("-2.00"), &contract.Booking{Kind: contract.BookCharge})
		sets, err := SuggestedSets(t.Context(), m.store, m.breakOver("29.00"), 200)
		if err != nil || len(sets) != 1 {
			t.Fatal(sets, err)
		}
		expect(t, m.match(sets[0])+m.standing(), "1: in 30.00, 1: charges -3.00, 1: in 30.00, 1: 127.00 of 127.00")
	})
}

func TestABookedRowKeepsItsBookingWhenItsFileIsReplaced(t *testing.T) {
	withBank(t, "after the hub has got a payment with its reference", false, func(t *testing.T, m *month) {
		const file = partColumns + "2000-01-05,RCP0000010,Payout,-10,90\n2000-01-05,RCP0000010,Payout,-10,80\n"
		m.upload(upload{day: 5, file: file})
		m.decide(m.breakOver("-10.00"), &contract.Booking{Kind: contract.BookWriteOff})
		m.move("RCP0000010", -10_00)
		time.Sleep(time.Hour)
		expect(t, m.upload(upload{day: 5, file: file, replace: true})+" "+m.standing(), "CLEAN 1: write-offs -10.00, 1: 80.00 of 80.00")
	})
}
