package payments_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func expectRefunds(t *testing.T, p *dev.Process, original, want string) {
	t.Helper()
	var shown struct {
		Refunds []struct {
			Amount        struct{ Amount string }
			TransferState string
		}
	}
	p.Ask(http.MethodGet, "/channel/transfer/"+original, "", "Platform-TenantId: "+dev.PayerBank).JSON(t, &shown)
	var refunds []string
	for _, r := range shown.Refunds {
		refunds = append(refunds, r.Amount.Amount+" "+r.TransferState)
	}
	if got := strings.Join(refunds, ", "); got != want {
		t.Errorf("the payment lists the refunds %q, want %q", got, want)
	}
}

func expectRefund(t *testing.T, p *dev.Process, original, key, amount, want string) {
	t.Helper()
	if got := refund(t, p, original, key, amount); !strings.HasPrefix(got, want) {
		t.Errorf("the refund %q of %s is %s, want %s", key, amount, got, want)
	}
}

// payWithLegs makes a payment that must commit.
func payWithLegs(t *testing.T, p *dev.Process, key, amount string) string {
	t.Helper()
	id := p.Begin(key, dev.TransferBody(amount, "USD"))
	if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
		t.Fatalf("the payment %q is %s: %+v", key, end.TransferState, end.ErrorInformation)
	}
	return id
}

func TestConcurrentRefundsOfLegsUnderOneKeyPayOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		// The refunding tenant's own flow has no money tasks.
		p := dev.Start(t, "", "--hub.tenants", "[{id: greenbank}, {id: bluebank, flows: {payment-transfer: local-transfer}}]")
		p.DeployRetiredFlows()
		id := payWithLegs(t, p, "original", "10.00")
		expectRefund(t, p, id, "too much", "10.01", "ABORTED")
		states := make([]string, 6)
		var refunds sync.WaitGroup
		for i := range states {
			refunds.Go(func() { states[i] = refund(t, p, id, "part", "1.00") })
		}
		refunds.Wait()
		if all := strings.Join(states, " "); strings.Count(all, "COMMITTED") != len(states) {
			t.Errorf("six refunds under one key: %s", all)
		}
		expectMoney(t, p, money(900))
		expectRefunds(t, p, id, "1.00 COMMITTED")
	})
}
