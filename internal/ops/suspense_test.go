package ops

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/lineage"
)

// deposit returns a COMMITTED payment that has put 5.00 USD into suspense.
func deposit(id string) *payment.Payment {
	amount := money.Amount{Minor: 500, Currency: "USD"}
	return committed(payment.Terms{TransactionID: id, Amount: payment.Wire(amount), Legs: []payment.Leg{
		{ID: payment.PayerLeg, Side: payment.Debit, Amount: amount},
		{ID: payment.PayeeLeg, Side: payment.Credit, Role: payment.RoleSuspense, Amount: amount, Account: "suspense"},
	}})
}

func committed(terms payment.Terms) *payment.Payment {
	return &payment.Payment{Terms: terms, Legs: terms.Legs, Operations: []*payment.Operation{{Kind: payment.Transfer, State: payment.Done}}}
}

func assignment(id string, of *payment.Payment, minor int64) *payment.Payment {
	wanted := lineage.Request{Kind: lineage.Assignment, ID: id, Leg: payment.PayeeLeg, Amount: money.Amount{Minor: minor, Currency: "USD"}}
	reserved, _ := lineage.Unread(of, nil).Plan(wanted, lineage.Policy{})
	return committed(payment.CorrectionTerms(of, reserved, payment.Leg{Account: "ann"}))
}

// The rows are written as an earlier release does, without the columns.
func TestOpenSuspenseOutlivesTheRetention(t *testing.T) {
	s := manyPayments(t, 6)
	partly, wholly := deposit("t-0000002"), deposit("t-0000004")
	for i, p := range []*payment.Payment{partly, assignment("t-0000003", partly, 200), wholly, assignment("t-0000005", wholly, 500)} {
		facts, err := json.Marshal(legFacts{Payment: p})
		const update = "UPDATE payments SET facts = ?, reason = ?, tenant = 'green' WHERE instance_key = ?"
		err = errors.Join(err, errorOf(s.write.ExecContext(t.Context(), update, string(facts), p.Status().Reason, i+2)),
			errorOf(s.write.ExecContext(t.Context(), "INSERT INTO payment_names (name, instance_key) VALUES (?, ?)", p.Terms.RefundOf, i+2)))
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := s.migrateRows(t.Context()); err != nil {
		t.Fatal(err)
	}
	if n, err := s.countUpTo(t.Context(), "SELECT 1 FROM payments WHERE "+maySuspend, nil, 9); n != 1 || err != nil {
		t.Errorf("the query selects %d candidates: %v", n, err)
	}
	if err := s.update(t.Context(), func(t *transaction) { t.exec("UPDATE payments SET reason = 'another sentence'") }); err != nil {
		t.Fatal(err)
	}
	if n, err := s.forget(t.Context(), 1_000_000); n != 4 || err != nil {
		t.Fatalf("%d payments were deleted: %v", n, err)
	}
	open, err := s.OpenSuspense(t.Context(), Period{}, Page{})
	if err != nil || len(open.Items) != 1 || fmt.Sprint(open.Items[0].Details.Suspense[0].Remaining) != "3.00 USD" {
		t.Errorf("the queue is %+v: %v", open.Items, err)
	}
}
