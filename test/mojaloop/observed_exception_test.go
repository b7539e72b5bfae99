//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func (s *scheme) awaitException(t *testing.T) ops.Inbound {
	t.Helper()
	testkit.Eventually(t, "a message is in the exception queue", func() bool { return len(s.exceptions(t)) > 0 })
	return s.exceptions(t)[0]
}

// inject hands the inbox a callback about a transfer that the simulated switch would not send.
func (s *scheme) inject(t *testing.T, tenant, api, id, state, answer string) {
	t.Helper()
	body := fmt.Sprintf(`{"tenant":%q,"channel":"mojaloop","source":"switch","name":"mojaloop.transfers","key":%q,"id":%q,
		"variables":{"answer":%s},"facts":{"state":%q},"aliases":[{"api":%q,"key":%q}]}`, tenant, tenant+"/"+id, state+id, answer, state, api, id)
	if a := s.Ask(http.MethodPost, "/inbox/v1/messages", body, "Content-Type: application/json"); a.Status != http.StatusAccepted {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
}

func TestRefundKeepsACreditThatTheSwitchHasCommitted(t *testing.T) {
	for code, final := range map[string]bool{"3106": false, "3303": true} {
		hubtest.Run(t, code, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			id := s.payFromOutside(t, "30s")
			s.awaitEnded(t, "mojaloop-incoming-transfer")
			time.Sleep(time.Second)
			answer := fmt.Sprintf(`{"outcome":"rejected","schemeCode":%q,"final":%t}`, code, final)
			s.inject(t, dev.PayeeBank, "mojaloop.transfers", id, "ERROR "+code, answer)
			item := s.awaitException(t)
			_, listed, _ := s.Command("inbox", "list", "--open", "true")
			for _, want := range []string{code, "10.5 USD", id} {
				if !strings.Contains(listed, want) {
					t.Errorf("the exception queue does not show %s:\n%s", want, listed)
				}
			}
			if got := s.decideMessage(t, item.Key, "compensate"); !strings.Contains(got, "the payer is at another institution") {
				t.Errorf("compensate: %s", got)
			}
			if got := s.decideMessage(t, item.Key, "refund"); !strings.Contains(got, "the scheme has committed the transfer") {
				t.Errorf("refund: %s", got)
			}
			s.decideMessage(t, item.Key, "dismiss")
			s.expectExceptions(t, 0)
			awaitMoney(t, s, credited)
			s.awaitShown(t, id, "COMMITTED")
		})
	}
}

// This copy of the released flow keeps its credit whatever the job of the fulfilment reports, and ends.
func TestRefundReversesACreditOnlyOnTheSwitchsResponse(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		s.deployReleasedPayeeFlow(t, `else credit' target="credit"`, `else credit' target="unused"`)
		s.front.status.Store(http.StatusOK)
		id := s.payFromOutside(t, "20s")
		item := s.awaitException(t)
		s.awaitShown(t, id, "IN_DOUBT")

		s.loseNotices(t, 1)
		if got := s.decideMessage(t, item.Key, "refund"); !strings.Contains(got, "did not respond") {
			t.Errorf("refund without a response: %s", got)
		}
		awaitMoney(t, s, credited)

		s.decideMessage(t, item.Key, "refund")
		awaitMoney(t, s, unpaid)
		s.awaitShown(t, id, "ABORTED")
		s.expectExceptions(t, 0)
		s.CheckBooks()
	})
}

func TestCompensateDoesNotDebitThePayerOfAnAbortedTransfer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
		s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPost, Resource: "transfers"})
		id := s.Begin("one", dev.TransferBody("10.50", "USD"))
		time.Sleep(2 * time.Minute)
		s.awaitShown(t, id, "ABORTED")
		for _, item := range s.exceptions(t) {
			s.decideMessage(t, item.Key, "dismiss")
		}
		s.expectExceptions(t, 0)
		s.inject(t, dev.PayerBank, "transfer", id, "COMMITTED", `{"outcome":"done","state":"COMMITTED"}`)
		if got := s.decideMessage(t, s.awaitException(t).Key, "compensate"); !strings.Contains(got, "the scheme has aborted the transfer") {
			t.Errorf("compensate: %s", got)
		}
		time.Sleep(time.Minute)
		awaitMoney(t, s, unpaid)
	})
}

func TestLateQuotesAndErrorsOfAnAbortedPaymentCloseThemselves(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, map[string]any{"reserve": true})
		s.fault(t, simhub.Fault{Kind: simhub.Double, Method: http.MethodPut, Resource: "parties", Delay: "20s"})
		s.fault(t, simhub.Fault{Kind: simhub.Late, Method: http.MethodPut, Resource: "quotes", Delay: "40s", Count: 3})
		id := s.Begin("one", dev.TransferBody("10.50", "USD"))
		time.Sleep(time.Minute)
		s.awaitShown(t, id, "ABORTED")
		s.inject(t, dev.PayerBank, "transfer", id, "ERROR 3303", `{"outcome":"rejected","schemeCode":"3303","final":true}`)
		s.expectExceptions(t, 0)
		listed := s.Ask(http.MethodGet, "/api/v1/inbox", "").Body
		for _, reason := range []string{"to a party lookup", "to a quote request", "a failure of a payment that is ABORTED"} {
			if !strings.Contains(listed, reason) {
				t.Errorf("no message was closed with %q: %s", reason, listed)
			}
		}
	})
}
