package ops

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

func TestOpenSuspenseOutlivesTheRetention(t *testing.T) {
	s := manyPayments(t, 6)
	for _, row := range []struct {
		key      int
		side     payment.Side
		minor    int64
		refundOf string
	}{
		{2, payment.Credit, 500, ""},
		{3, payment.Debit, 200, "t-0000002"},
		{4, payment.Credit, 500, ""},
		{5, payment.Debit, 500, "t-0000004"},
	} {
		amount := money.Amount{Minor: row.minor, Currency: "USD"}
		leg := payment.Leg{ID: payment.PayeeLeg, Side: row.side, Role: payment.RoleSuspense, Amount: amount, Account: "suspense"}
		other := payment.Leg{ID: payment.PayerLeg, Amount: amount}
		p := payment.Payment{Terms: payment.Terms{RefundOf: row.refundOf}, Legs: []payment.Leg{other, leg}}
		facts, err := json.Marshal(legFacts{Payment: &p})
		const update = "UPDATE payments SET facts = ?, amount = ?, reason = iif(?, 'leg payee " + suspenseReason + "', '') WHERE instance_key = ?"
		err = errors.Join(err, errorOf(s.write.ExecContext(t.Context(), update, string(facts), amount.Decimal(), row.refundOf == "", row.key)),
			errorOf(s.write.ExecContext(t.Context(), "INSERT INTO payment_names VALUES (?, ?)", row.refundOf, row.key)))
		if err != nil {
			t.Fatal(err)
		}
	}
	if n, err := s.countUpTo(t.Context(), "SELECT 1 FROM payments WHERE "+leftAtOnce, nil, 9); n != 1 || err != nil {
		t.Errorf("the query recognizes %d settled payments: %v", n, err)
	}
	if n, err := s.forget(t.Context(), 1_000_000); n != 4 || err != nil {
		t.Fatalf("%d payments were deleted: %v", n, err)
	}
	open, err := OpenSuspense(t.Context(), s, Period{}, Page{})
	if err != nil || len(open.Items) != 1 || fmt.Sprint(open.Items[0].Details.Suspense[0].Remaining) != "3.00 USD" {
		t.Errorf("the queue is %+v: %v", open.Items, err)
	}
}
