//go:build integration || slow

package payments_test

import (
	"fmt"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// hangingCore is an account system that takes connections and never answers.
func hangingCore(t *testing.T) (address string) {
	t.Helper()
	l := hubtest.Listen(t)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		var taken []net.Conn
		for {
			c, err := l.Accept()
			if err != nil {
				break
			}
			taken = append(taken, c)
		}
		for _, c := range taken {
			c.Close()
		}
	}()
	t.Cleanup(func() {
		l.Close()
		<-ended
	})
	return l.Addr().String()
}

// A bank whose account system hangs keeps nobody else's payments from being made: they are taken, and committed while it hangs. Payments to that
// bank are taken until its jobs pile up, and refused then.
func TestABankThatHangsStopsNobodyElse(t *testing.T) {
	hubtest.Test(t, testABankThatHangsStopsNobodyElse)
}

func testABankThatHangsStopsNobodyElse(t *testing.T) {
	p := dev.Start(t, "", "--hub.tenants", fmt.Sprintf("[{id: greenbank, defaultPayee: bluebank}, bluebank, "+
		"{id: redbank, accountSystem: {kind: fineract, url: 'http://%s', tenant: default, user: hub, password: hub}}]", hangingCore(t)))
	plain := dev.TransferBody("0.10", "USD")
	var taken, refused, others int // payments to the bank that hangs, and of others those that were not taken at once
	var payments []string
	for end := time.Now().Add(60 * time.Second); refused < 100 && time.Now().Before(end); {
		for range 8 {
			a := p.Ask(http.MethodPost, "/channel/transfer", plain, "Platform-TenantId: "+dev.PayerBank, "Content-Type: application/json",
				"X-CorrelationID: "+fmt.Sprintf("red-%d-%d", taken, refused), "X-PayeeDFSP-ID: redbank")
			switch a.Status {
			case http.StatusOK:
				taken++
			case http.StatusTooManyRequests:
				refused++
			default:
				t.Fatalf("a payment to the bank that hangs is answered with %d %s", a.Status, a.Body)
			}
		}
		id := fmt.Sprint("healthy-", len(payments))
		if p.Post(id, plain).Status == http.StatusTooManyRequests { // a machine that is busy otherwise may do that now and then
			others++
		}
		payments = append(payments, p.Begin(id, plain))
		time.Sleep(50 * time.Millisecond) // a caller's pace
	}
	t.Logf("to the bank that hangs %d payments were taken and %d refused; of %d others %d were not taken at once", taken, refused, len(payments), others)
	if taken < 32 || refused < 100 {
		t.Errorf("of the payments to the bank that hangs %d were taken and %d refused, want as many taken as it has places, and then hardly any", taken, refused)
	}
	if others > len(payments)/4 {
		t.Errorf("of %d payments between banks that answer %d were not taken at once", len(payments), others)
	}
	for _, id := range payments {
		if end, _ := p.AwaitEnd(id); end.TransferState != "COMMITTED" {
			t.Errorf("a payment between banks that answer ended %s %+v", end.TransferState, end.ErrorInformation)
		}
	}
}
