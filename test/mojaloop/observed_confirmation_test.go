//go:build integration || slow

package mojaloop

import (
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// deployReleasedPayeeFlow deploys the second release's mojaloop-incoming-transfer, which ends with the job of the fulfilment. edits are
// pairs of old and new text.
func (s *scheme) deployReleasedPayeeFlow(t *testing.T, edits ...string) {
	t.Helper()
	model, err := os.ReadFile("testdata/incoming-transfer-release-2.bpmn")
	if err != nil {
		t.Fatal(err)
	}
	model = []byte(strings.NewReplacer(edits...).Replace(string(model)))
	if _, err := s.client(t).Deploy(t.Context(), sdk.Resource{Name: "incoming-transfer.bpmn", Content: model}); err != nil {
		t.Fatal(err)
	}
}

// HTTP 200 only means that the switch has queued the fulfilment. Here it never processes it.
func TestAQueuedFulfilmentIsNoCommit(t *testing.T) {
	for name, c := range map[string]struct{ restart, copied bool }{
		"the expiry notice arrives":                       {},
		"the expiry notice is lost during a restart":      {restart: true},
		"a copy of the released flow gets the notice":     {copied: true},
		"a copy of the released flow restarts without it": {restart: true, copied: true},
	} {
		hubtest.Run(t, name, func(t *testing.T) {
			s, restart := newSchemeWithoutLegs(t, nil), c.restart
			if c.copied {
				s.deployReleasedPayeeFlow(t)
			}
			s.front.status.Store(http.StatusOK)
			id := s.payFromOutside(t, "20s")
			awaitMoney(t, s, credited)
			s.awaitShown(t, id, "RESERVED")
			if restart {
				s.loseNotices(t, 1)
				s.End(syscall.SIGTERM)
			}
			s.awaitTransfer(t, id, "ABORTED")
			if restart {
				s.restart(t, syscall.SIGTERM)
			}
			s.awaitShown(t, id, "ABORTED")
			awaitMoney(t, s, unpaid)
			s.CheckBooks()
		})
	}
}

func TestALostConfirmationIsQueried(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		s := newSchemeWithoutLegs(t, nil)
		s.loseNotices(t, 1)
		id := s.payFromOutside(t, "10m")
		s.awaitShown(t, id, "RESERVED")
		s.awaitShown(t, id, "COMMITTED")
		awaitMoney(t, s, credited)
	})
}

// The switch rejects a timestamp in its future, and accepts the same message a moment later.
func TestAClockAheadOfTheSwitch(t *testing.T) {
	for name, copied := range map[string]bool{"the last release's flow": false, "a copy of the released flow": true} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			if copied {
				s.deployReleasedPayeeFlow(t)
			}
			s.front.behind.Store(int64(time.Second))
			id := s.payFromOutside(t, "20s")
			s.awaitTransfer(t, id, "COMMITTED")
			s.awaitShown(t, id, "COMMITTED")
			s.awaitEnded(t, "mojaloop-incoming-transfer")
			awaitMoney(t, s, credited)
			s.expectSameFulfilments(t)
		})
	}
}

func TestALastingRejectionOfTheFulfilment(t *testing.T) {
	for name, lost := range map[string]bool{"the expiry notice arrives": false, "the expiry notice is lost": true} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			s.front.status.Store(http.StatusBadRequest)
			if lost {
				s.loseNotices(t, 1)
			}
			id := s.payFromOutside(t, "25s")
			s.awaitShown(t, id, "IN_DOUBT")
			if shown := s.Ask(http.MethodGet, "/api/v1/incidents", "").Body; !strings.Contains(shown, "keeps rejecting the fulfilment") {
				t.Errorf("no incident names the rejection: %s", shown)
			}
			s.awaitShown(t, id, "ABORTED")
			awaitMoney(t, s, unpaid)
			s.expectSameFulfilments(t)
			s.CheckBooks()
		})
	}
}
