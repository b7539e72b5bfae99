//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// lateSuccess tells payhub in a scheme's name that a payment of greenbank was paid, and gives the message's id at the desk.
func lateSuccess(t *testing.T, p *dev.Process, id string) string {
	t.Helper()
	return lateSuccessAt(t, p, dev.PayerBank, id)
}

func lateSuccessAt(t *testing.T, p *dev.Process, tenant, id string) string {
	t.Helper()
	return lateSuccessOver(t, p, "mojaloop", tenant, id)
}

func lateSuccessOver(t *testing.T, p *dev.Process, channel, tenant, id string) string {
	t.Helper()
	a := p.Ask(http.MethodPost, "/inbox/v1/messages?wait=10s", fmt.Sprintf(`{"tenant":%q,"channel":%q,"source":"hub","name":"mojaloop.transfers",`+
		`"key":"%s/%s","id":"PUT transfers %s COMMITTED","variables":{},"facts":{"state":"COMMITTED"},"aliases":[{"api":"transfer","key":%q}],"patienceSeconds":0}`, tenant, channel, tenant, id, id, id),
		"Content-Type: application/json")
	var receipt struct{ Key string }
	if a.JSON(t, &receipt); a.Status != http.StatusAccepted {
		t.Fatalf("%d %s", a.Status, a.Body)
	}
	return receipt.Key
}

// A payment that was given up and then succeeded all the same is not ABORTED: it is in doubt until the books agree, and COMMITTED or
// ABORTED by what they say then.
func TestALateSuccessIsShown(t *testing.T) { hubtest.Test(t, testALateSuccessIsShown) }

func testALateSuccessIsShown(t *testing.T) {
	p := dev.StartWithoutLegs(t, "")
	nobody := strings.Replace(dev.TransferBody("10.50", "USD"), dev.Payee, "27719999999", 1)
	shows := func(id, state, code string) {
		t.Helper()
		p.Await(id, func(now dev.Transfer) bool {
			return now.TransferState == state && now.Code() == code && (now.CompletedTimestamp == nil) == (state == "RESERVED")
		})
	}
	given := func(name string) (id, message string) {
		id = p.Begin(name, nobody)
		shows(id, "ABORTED", "PayeeNotFound")
		message = lateSuccess(t, p, id)
		shows(id, "RESERVED", "IN_DOUBT")
		return id, message
	}

	booked, message := given("booked after all")
	atDesk(t, p, message, "compensate")
	shows(booked, "COMMITTED", "")
	expectMoney(t, p, "green 989.50 (held 0.00), blue 0.00")

	settled, message := given("settled outside")
	atDesk(t, p, message, "dismiss")
	shows(settled, "ABORTED", "PayeeNotFound")
	expectMoney(t, p, "green 989.50 (held 0.00), blue 0.00")
}

// atDesk has a person decide about a message at the desk.
func atDesk(t *testing.T, p *dev.Process, message, action string) {
	t.Helper()
	a := p.Ask(http.MethodPost, "/api/v1/inbox/"+message+"/"+action, `{"reason":"asked the scheme"}`, "Content-Type: application/json")
	if a.Status != http.StatusOK {
		t.Fatalf("%s: %d %s", action, a.Status, a.Body)
	}
}
