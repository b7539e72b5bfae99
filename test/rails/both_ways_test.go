//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestOneRailPaysSinglyAndInBulk(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		var singles, submissions atomic.Int32
		counting := func(count *atomic.Int32) http.HandlerFunc {
			return func(w http.ResponseWriter, _ *http.Request) {
				count.Add(1)
				fmt.Fprint(w, bankPaid)
			}
		}
		c := startWith(t, `"submissions":{"singlePayouts":true}`, map[string]http.HandlerFunc{
			"PUT /operations/{reference}": counting(&singles), "PUT /submissions/{id}": counting(&submissions),
		})
		c.payment(createPayment, v1Order(greenParty, walletParty, "1", ""))
		time.Sleep(time.Second)
		if singles.Load() != 1 {
			t.Error("a single payout has not left within a second")
		}
		payCents(c, 40, "")
		c.expectBooks("green-1 998.60")
		if singles.Load() != 1 || submissions.Load() != 1 {
			t.Errorf("the rail got %d single payouts and %d submissions, want one of each", singles.Load(), submissions.Load())
		}
	})
}

func TestAGatheredPayoutKeepsItsWayWhenItsRailBeginsToPaySingly(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		b := startFileBank(t, "", "")
		b.bank.respond(bankPaid, bankPaid)
		b.pay()
		b.awaitSubmission("GATHERING")
		b.bank.mu.Lock()
		b.bank.rules = `"singlePayouts":true`
		b.bank.mu.Unlock()
		b.Process = b.Again(syscall.SIGTERM, "--hub.tenants", b.tenants)
		b.expectBooks("green-1 999.00")
		b.expectCopies(1)
	})
}
