//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The switch's error is 3100, which it also sends for invalid transfers.
func TestATransferThatTheSwitchProcessesAfterItsExpiryIsATimeout(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"expiry": "2s"}, nil)
		s.front.transferDelay.Store(int64(3 * time.Second))
		end, _ := s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
		if end.TransferState != "ABORTED" || end.Code() != "TimeOut" {
			t.Errorf("the payment is %s with %+v", end.TransferState, end.ErrorInformation)
		}
		s.expectTheSwitchsBooks(t, unpaid)
	})
}

func TestTheExpiryOfATransferThatNeverArrivedNeedsNoOperator(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"expiry": "2s"}, nil)
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPost, Resource: "transfers", To: dev.PayeeBank})
		s.AwaitEnd(s.Begin("one", dev.TransferBody("10.50", "USD")))
		const unknown = "b51ec534-ee48-4575-b6a9-ead2955b8069"
		s.inject(t, dev.PayeeBank, "mojaloop.transfers", unknown, "COMMITTED", `{"outcome":"done","state":"COMMITTED"}`)
		time.Sleep(time.Second)
		s.expectExceptions(t, 1) // the commit
		if listed := s.Ask(http.MethodGet, "/api/v1/inbox", "").Body; !strings.Contains(listed, "a transfer that never arrived") {
			t.Errorf("the expiry was not closed: %s", listed)
		}
	})
}
