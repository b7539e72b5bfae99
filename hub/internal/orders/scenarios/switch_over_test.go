//go:build integration || slow

package scenarios_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// A DFSP moves from site blue to site green under load: from one moment on green gets every new payment and every callback, also
// those of the payments that blue still runs, and blue is restarted in between. No callback is lost, and every payment is settled
// at the site where it lives.
func TestSwitchOverUnderLoad(t *testing.T) { hubtest.Test(t, testSwitchOverUnderLoad) }

func testSwitchOverUnderLoad(t *testing.T) {
	blue, green := two(t)
	const payments = 60
	const perSite = payments / 2
	var begun []*payment
	for n := range payments {
		at := blue
		if n >= perSite {
			at = green
		}
		begun = append(begun, at.pay("PT5M", "release"))
	}
	for _, p := range begun {
		p.has(`"hold"`)
	}
	// The scheme pays all payees, and calls back at green, in any order, some of it twice.
	receipts := make([]received, payments)
	var schemes sync.WaitGroup
	work := make(chan int, 2*payments)
	for _, n := range rand.Perm(payments) {
		work <- n
		if n%5 == 0 {
			work <- n
		}
	}
	close(work)
	var lock sync.Mutex
	for range 4 {
		schemes.Go(func() {
			for n := range work {
				r := green.deliver(begun[n].callback("COMMITTED"))
				lock.Lock()
				if !r.Duplicate {
					receipts[n] = r
				}
				lock.Unlock()
				time.Sleep(10 * time.Millisecond)
			}
		})
	}
	time.Sleep(100 * time.Millisecond)
	blue.End(syscall.SIGKILL)
	schemes.Wait()
	blue.run(blue.args...)
	lost := 0
	for n, p := range begun {
		want := contract.InboxCorrelated
		if n < perSite {
			want = contract.InboxForwarded
		}
		green.becomes(receipts[n].Instance, want)
		if v := p.ends(); !v.Completed {
			lost++
		}
	}
	if lost > 0 {
		t.Errorf("%d callbacks were lost", lost)
	}
	total := fmt.Sprintf("green %d.00 (held 0.00), blue 0.00", 1000-perSite*21/2)
	blue.money(total)
	green.money(total)
	for _, s := range []*site{blue, green} {
		s.eventually("nothing waits", func() (string, bool) {
			body := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body
			return body, body == "{\"items\":[]}\n"
		})
	}
}

// The same on a real protocol, while payments keep coming: the payer's bank moves from site blue to site green, first its callbacks and
// then its new payments. No flow asks twice here, so that a payment ends only if none of its callbacks was lost.
func TestSwitchOverUnderLoadOnMojaloop(t *testing.T) {
	hubtest.Test(t, testSwitchOverUnderLoadOnMojaloop)
}

func testSwitchOverUnderLoadOnMojaloop(t *testing.T) {
	blue, green, scheme := onSchemeWith(t, patient)
	const payments, callbacksMove, paymentsMove, underWay = 40, 15, 20, 8
	route(t, scheme, dev.PayerBank, blue.Addresses.Scheme)
	route(t, scheme, dev.PayeeBank, green.Addresses.Scheme)
	var awaits []func()
	at := blue
	for n := range payments {
		switch n {
		case callbacksMove:
			route(t, scheme, dev.PayerBank, green.Addresses.Scheme)
		case paymentsMove:
			at = green
		}
		home, id := at, at.Begin(strconv.Itoa(n), dev.TransferBody("10.50", "USD"))
		if awaits = append(awaits, func() { home.committed(id) }); n >= underWay {
			awaits[n-underWay]()
		}
	}
	for _, await := range awaits {
		await()
	}
	blue.money("green 790.00 (held 0.00), blue 0.00")
	green.money("green 790.00 (held 0.00), blue 420.00")
	green.eventually("blue's callbacks were handed over", func() (string, bool) {
		all := strings.Join(green.outcomes(), ", ")
		return all, strings.Count(all, "mojaloop.transfers forwarded") >= paymentsMove-callbacksMove
	})
	for _, s := range []*site{blue, green} {
		s.eventually("nothing waits for a person", func() (string, bool) {
			body := s.Ask(http.MethodGet, "/api/v1/inbox?open=true", "").Body
			return body, body == "{\"items\":[]}\n"
		})
	}
}
