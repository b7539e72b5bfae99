package refunds_test

import (
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/phee/reader"
	"github.com/payhub/payhub/hub/internal/phee/refunds"
	"github.com/payhub/payhub/internal/payment/journal"
)

func TestRefundsAreNumberedAndNoneExceedsItsPayment(t *testing.T) {
	paid := sdk.OnceKey{Tenant: "greenbank", API: journal.APITransfer, Key: "paid"}
	l := &log{started: map[sdk.OnceKey]sdk.Once{paid: transfer(nil)}, running: true}
	tenants, err := tenant.New(tenant.Tenant{ID: "greenbank"}, tenant.Tenant{ID: "bluebank"})
	if err != nil {
		t.Fatal(err)
	}
	orders := &intake.Service{Engine: l, Tenants: tenants, Now: time.Now, Reader: reader.Reader{}}
	view, _ := l.Lookup(t.Context(), paid)
	slotOf := func(key, amount string) (intake.RefundSlot, error) {
		o := intake.RefundOrder{Original: journal.Read(view), Amount: &contract.Amount{Value: amount, Currency: "USD"}}
		o.Tenant.ID, o.Key = "bluebank", key
		return refunds.Numbered{Next: intake.BookRefunder{}}.Slot(t.Context(), orders, o, paid.Key, "")
	}

	if _, err := slotOf("a", "10.51"); !errors.As(err, new(*intake.ConflictError)) {
		t.Errorf("a refund of more than was paid gives %v", err)
	}
	first, err := slotOf("a", "10.50")
	if racing, _ := slotOf("b", "1"); err != nil || racing != first || first.Further || !first.IsContended {
		t.Fatalf("two refunds that race get %+v and %+v, with the error %v", first, racing, err)
	}
	started := sdk.OnceKey{Tenant: "bluebank", API: journal.APIRefund, Key: first.ID}
	l.started[started] = sdk.Once{Variables: map[string]string{"clientCorrelationId": "a", "originalTransactionId": paid.Key}}
	if repeat, err := slotOf("a", "10.50"); err != nil || repeat.ID != first.ID || repeat.IsContended {
		t.Errorf("the repeat gets %+v, with the error %v", repeat, err)
	}
	if second, err := slotOf("b", "1"); err != nil || second.ID == first.ID || !second.Further {
		t.Errorf("the second refund gets %+v, with the error %v", second, err)
	}
}
