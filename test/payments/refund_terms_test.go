//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func postRefund(p *dev.Process, original, callerID, body string) dev.Answer {
	return p.Ask(http.MethodPost, "/channel/transfer/"+original+"/refund", body,
		"Platform-TenantId: "+dev.PayeeBank, "X-CorrelationID: "+callerID, "Content-Type: application/json")
}

// paid makes a payment of 10.00 and waits for its end.
func paid(p *dev.Process, callerID string) string {
	id := p.Begin(callerID, dev.TransferBody("10.00", "USD"))
	p.AwaitEnd(id)
	return id
}

func TestAMisnamedAmountRefundsNothing(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		id := paid(p, "original")
		if a := postRefund(p, id, "back", `{"refundAmount":1.00}`); a.Status != http.StatusBadRequest ||
			!strings.Contains(a.Body, "refundAmount") {
			t.Errorf("%d %s", a.Status, a.Body)
		}
		misspelt := `{"amount":{"amount":"1.00","currency":"USD"},"returnFee":true}`
		if a := postRefund(p, id, "back", misspelt); a.Status != http.StatusBadRequest {
			t.Errorf("a misspelt returnFees: %d %s", a.Status, a.Body)
		}
		if a := postRefund(p, id, "back", `{"amount":{"amount":"1.00","currency":"USD"},"ticket":7}`); a.Status != http.StatusOK {
			t.Errorf("an unknown field beside an amount: %d %s", a.Status, a.Body)
		}
	})
}

func TestOneCorrelationIDNamesOneRefund(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		ids := []string{paid(p, "a"), paid(p, "b"), paid(p, "c"), paid(p, "d")}
		statuses := make([]int, len(ids))
		var concurrent sync.WaitGroup
		for i, id := range ids[:3] {
			concurrent.Go(func() { statuses[i] = postRefund(p, id, "back", `{}`).Status })
		}
		concurrent.Wait()
		statuses[3] = postRefund(p, ids[3], "back", `{}`).Status
		if all := fmt.Sprint(statuses); strings.Count(all, "200") != 1 || strings.Count(all, "409") != 3 {
			t.Errorf("four refunds under one id: %s", all)
		}
		time.Sleep(5 * time.Second)
		expectMoney(t, p, money(3000))
		for _, query := range []string{"", "?requestType=refunds"} {
			a := p.Ask(http.MethodGet, "/channel/txnState/back"+query, "", "Platform-TenantId: "+dev.PayeeBank)
			if !strings.Contains(a.Body, `"transferState":"COMMITTED"`) {
				t.Errorf("txnState%s: %d %s", query, a.Status, a.Body)
			}
		}
	})
}
