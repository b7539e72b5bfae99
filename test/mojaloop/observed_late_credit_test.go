//go:build integration || slow

package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/sim/simhub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The payee's ledger takes so long that the scheme has given the transfer up when it credits, and the payer has the money back.
// Whatever the scheme then says, and whenever, the money is not in two places in the end: the credit is reversed, or a person decides.
func TestACreditThatLandsAfterTheExpiry(t *testing.T) {
	refusal := simhub.Fault{Method: http.MethodPut, Resource: "transfers", To: dev.PayeeBank, Error: new(true)}
	with := func(kind, delay string) *simhub.Fault {
		f := refusal
		f.Kind, f.Delay = kind, delay
		f.Count = 2 // the expiry notice, and the response to the late fulfilment
		return &f
	}
	for _, c := range []struct {
		name    string
		fault   *simhub.Fault // of the scheme's error to the payee
		forget  bool          // the scheme knows nothing of the transfer any more
		decided string        // what a person decides
		money   string
		state   string
	}{
		{"the scheme says so", nil, false, "", unpaid, "ABORTED"},
		{"it says so after it was asked", with(simhub.Late, "12s"), false, "", unpaid, "ABORTED"},
		{"it never says so, and is asked", with(simhub.Lost, ""), false, "", unpaid, "ABORTED"},
		{"it knows nothing of the transfer, and a person rules it out", with(simhub.Lost, ""), true, "rejected", unpaid, "ABORTED"},
		{"it knows nothing of the transfer, and a person finds that it counts", with(simhub.Lost, ""), true, "done", credited, "COMMITTED"},
	} {
		hubtest.Run(t, c.name, func(t *testing.T) {
			s := newSchemeWithoutLegs(t, nil)
			if c.fault != nil {
				s.fault(t, *c.fault)
			}
			s.Ask(http.MethodPost, "/sim/faults", `{"kind":"stall","target":"bluebank/credit","count":1,"delay":"9s"}`)
			id := s.payFromOutside(t, "8s")
			s.awaitTransfer(t, id, "ABORTED")
			if c.forget {
				s.hub.Forget(id)
			}
			awaitMoney(t, s, credited)
			if c.decided != "" {
				s.awaitShown(t, id, "IN_DOUBT")
				if a := s.Ask(http.MethodPost, "/api/v1/transfers/"+id+"/decide", fmt.Sprintf(`{"decision":%q,"reason":"asked the scheme by phone"}`, c.decided),
					"Content-Type: application/json", "X-Operator: grace"); a.Status/100 != 2 {
					t.Fatalf("the decision: %d %s", a.Status, a.Body)
				}
			}
			awaitMoney(t, s, c.money)
			s.awaitShown(t, id, c.state)
			s.CheckBooks()
		})
	}
}

// A transfer that is answered shortly before its expiry counts when the scheme says so, and is not touched.
func TestACreditJustBeforeTheExpiry(t *testing.T) { hubtest.Test(t, testACreditJustBeforeTheExpiry) }

func testACreditJustBeforeTheExpiry(t *testing.T) {
	s := newSchemeWithoutLegs(t, nil)
	id := s.payFromOutside(t, "4s")
	s.awaitTransfer(t, id, "COMMITTED")
	s.awaitShown(t, id, "COMMITTED")
	awaitMoney(t, s, credited)
}

// decideMessage has a person decide about a message, once it waits for one, and gives what came of it.
func (s *scheme) decideMessage(t *testing.T, key, action string) string {
	t.Helper()
	var a dev.Answer
	for range 300 {
		a = s.Ask(http.MethodPost, "/api/v1/inbox/"+key+"/"+action, `{"reason":"the scheme confirms it"}`, "Content-Type: application/json")
		if a.Status == http.StatusOK && !strings.Contains(a.Body, "is not in the exception queue") {
			return a.Body
		}
		sleep()
	}
	t.Fatalf("%s: %d %s", action, a.Status, a.Body)
	return ""
}
