//go:build integration || slow

package mojaloop

import (
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// HTTP 200 only means that the switch has queued the fulfilment. Here it never processes it.
func TestAnUnconfirmedFulfilmentCreditsNothing(t *testing.T) {
	for name, status := range map[string]int64{"queued": http.StatusOK, "rejected": http.StatusBadRequest} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newScheme(t, map[string]any{"reserve": false}, nil)
			s.front.status.Store(status)
			s.loseNotices(t, 1)
			id := s.payFromOutside(t, "20s")
			s.awaitTransfer(t, id, "ABORTED")
			awaitMoney(t, s, unpaid)
			s.restart(t, syscall.SIGTERM)
			s.awaitShown(t, id, "ABORTED")
			s.expectTheSwitchsBooks(t, unpaid)
			s.expectSameFulfilments(t)
		})
	}
}

// The switch rejects a timestamp in its future, and accepts the same message a moment later.
func TestAFulfilmentOutlastsAClockAheadOfTheSwitch(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, map[string]any{"reserve": false}, nil)
		s.front.behind.Store(int64(time.Second))
		s.awaitShown(t, s.payFromOutside(t, "20s"), "COMMITTED")
		awaitMoney(t, s, credited)
		s.expectSameFulfilments(t)
	})
}

// The payer has heard nothing of its transfer, and an operator gives the payment up. The switch still decides.
func TestTheSwitchOverrulesAnOperator(t *testing.T) {
	for state, books := range map[string]string{"COMMITTED": paid, "ABORTED": unpaid} {
		for _, action := range []string{"cancel", "decide"} {
			hubtest.Run(t, action+" "+state, func(t *testing.T) {
				s := newScheme(t, nil, nil)
				id, silence := s.doubtful(t, state)
				time.Sleep(70 * time.Second)
				s.awaitShown(t, id, "IN_DOUBT")
				path, body := "/transfers/"+id+"/decide", `{"decision":"rejected","reason":"a test"}`
				if action == "cancel" {
					var payment shown
					s.Ask(http.MethodGet, "/api/v1/transfers/"+id, "").JSON(t, &payment)
					path, body = "/instances/"+payment.ProcessInstanceKey+"/cancel", `{"reason":"a test"}`
				}
				s.hub.Faults().Remove(silence)
				a := s.Ask(http.MethodPost, "/api/v1"+path, body, "Content-Type: application/json", "X-Operator: grace")
				if a.Status/100 != 2 {
					t.Fatalf("%d %s", a.Status, a.Body)
				}
				s.expectTheSwitchsBooks(t, books)
				s.awaitShown(t, id, state)
			})
		}
	}
}

func TestARejectedBulkFulfilmentIsResentUnchanged(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newScheme(t, nil, nil)
		s.addOutside(t)
		s.front.status.Store(http.StatusBadRequest)
		if _, err := s.hub.PayBulk("pinkbank", []simhub.PaymentOrder{order(dev.Payee, "10.5")}); err != nil {
			t.Fatal(err)
		}
		testkit.Eventually(t, "the fulfilment is rejected", func() bool { return len(s.front.fulfilments()) > 0 })
		s.front.status.Store(0)
		awaitMoney(t, s, credited)
		s.expectSameFulfilments(t)
	})
}

// loseNotices drops the next callbacks about transfers to the payee.
func (s *scheme) loseNotices(t *testing.T, count int) {
	t.Helper()
	s.fault(t, simhub.Fault{Kind: simhub.Lost, Method: http.MethodPut, Resource: "transfers", To: dev.PayeeBank, Count: count})
}

// expectSameFulfilments checks that the fulfilment was resent, each time unchanged.
func (s *scheme) expectSameFulfilments(t *testing.T) {
	t.Helper()
	if sent := s.front.fulfilments(); len(sent) < 2 || len(slices.Compact(slices.Clone(sent))) != 1 {
		t.Errorf("want one fulfilment, sent several times:\n%s", strings.Join(sent, "\n"))
	}
}
