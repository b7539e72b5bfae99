package ops

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

func TestMoneyOfAnEarlierReleaseIsRecountedOrUnknown(t *testing.T) {
	checkMoneyOfEarlierRelease(t, earlierStore(t, filepath.Join(t.TempDir(), "ops.db")))
}

// checkMoneyOfEarlierRelease turns the payment 1 into a payout whose volume was counted, and whose money was not.
func checkMoneyOfEarlierRelease(t *testing.T, s *Store) {
	now := time.Date(2026, 5, 4, 13, 7, 0, 0, time.UTC)
	leg := func(id string, side payment.Side, minor int64, at payment.Place) payment.Leg {
		return payment.Leg{ID: id, Side: side, Amount: money.Amount{Minor: minor, Currency: "KES"}, Place: at}
	}
	const large = 9_007_199_254_740_993 // No float64 has this value.
	known, err := json.Marshal(legFacts{Payment: &payment.Payment{Legs: []payment.Leg{
		leg(payment.PayerLeg, payment.Debit, large+30, payment.Place{Tenant: "green"}),
		leg(payment.PayeeLeg, payment.Credit, large, payment.Place{Tenant: "green", Rail: "acme"}),
		leg("fee", payment.Credit, 30, payment.Place{Tenant: "hub"}),
	}}})
	at := now.UnixMilli()
	const update = "UPDATE payments SET facts = ?, started_at = ?, changed_at = ?, ended_at = ? WHERE instance_key = 1"
	// A return has changed it long after its end.
	write := func(tx *transaction) { tx.exec(update, string(known), at, at+9_000_000, at) }
	if err := errors.Join(err, s.update(t.Context(), write)); err != nil {
		t.Fatal(err)
	}
	countVolume := func(endedAt int64) {
		err := s.update(t.Context(), func(tx *transaction) {
			volume := counts{}
			volume.volume(endedAt, contract.Amount{Value: "1.00", Currency: "KES"}, string(contract.Committed), 1)
			tx.count(1, volume)
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	check := func(tenant, want string) {
		t.Helper()
		flow, err := s.ReadMoney(WithTenants(t.Context(), []string{tenant}), "1h", now)
		got := fmt.Sprint(flow.Unknown)
		for _, c := range flow.Currencies {
			got += fmt.Sprintf(" %s in %q out %q, last %s", c.Currency, c.In.Total, c.Out.Total, c.Out.Steps[11])
		}
		if err != nil || got != want {
			t.Errorf("%s has %s, want %s (%v)", tenant, got, want, err)
		}
	}
	countVolume(at)
	check("green", `[] KES in "0.00" out "90071992547410.23", last 90071992547410.23`)
	check("hub", `[] KES in "0.30" out "0.00", last 0.00`)
	check("red", `[]`)
	countVolume(at - 10*60_000) // The retention has deleted this payment.
	check("green", `[9] KES in "" out "", last 90071992547410.23`)
}
