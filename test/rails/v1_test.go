//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	createPayment = "POST /payments"
	isReceived    = `"state":"RECEIVED"`
	isCommitted   = `"state":"COMMITTED"`
	isAborted     = `"state":"ABORTED"`
	isCancelled   = `"code":"CANCELLED"`
)

func inSeconds(field string, seconds time.Duration) string {
	return fmt.Sprintf(`,%q:%q`, field, time.Now().Add(seconds*time.Second).UTC().Format(time.RFC3339))
}

func TestV1MakesEachKindOfPaymentOnce(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(start(t, setup{}))
		const labels = `"reference":"r-17","metadata":{"order":"17"}`
		for _, c := range []struct{ kind, from, to string }{
			{"transfer", greenParty, blueParty},
			{"payout", greenParty, walletParty},
			{"collection", walletParty, greenParty},
		} {
			caller, body := green.withKey(c.kind), v1Order(c.from, c.to, "10", ","+labels)
			first := caller.payment(createPayment, body, `"kind":"`+c.kind, isCommitted, labels)
			caller.payment(createPayment, body, first.ID)
			caller.problem(createPayment, strings.Replace(body, `"17"`, `"18"`, 1), "idempotency_key_reused")
			if c.to != blueParty {
				blue.problem("GET /payments/"+first.ID, "", "not_found")
			} else if seen := blue.payment("GET /payments/"+first.ID, ""); seen.Metadata != nil || seen.Reference != "" {
				t.Errorf("the payee sees the payer's labels: %+v", seen)
			}
		}
		poor := green.payment(createPayment, v1Order(greenParty, blueParty, "5000", ""), isAborted, "INSUFFICIENT_FUNDS")
		blue.payment("GET /payments/"+poor.ID, "", "PAYER_REJECTED")
		green.call("GET /parties/MSISDN/27713803912", "", "Party", nil, `"institution":"bluebank"`, `"name":"`)
		green.expectSends(2)
		green.expectBooks("green-1 990.00")
	})
}

func TestV1NamesWhatIsWrongWithARequest(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{}))
		with := func(more string) string { return v1Order(greenParty, blueParty, "1", more) }
		misspelt := strings.Replace(walletParty, "acme", "acne", 1)
		for _, c := range []struct{ request, body, want string }{
			{createPayment, with(`,"dryRun":true`), "dryRun is not a field"},
			{createPayment, with(`,"amount":"2"`), "duplicate"},
			{createPayment, with(`,"executeAt":"tomorrow"`), `"field":"executeAt"`},
			{createPayment, with(`,"executeAt":"2999-01-01T00:00:00Z"`), "days ahead"},
			{createPayment, with(inSeconds("expiresAt", -1)), "expiresAt has passed"},
			{createPayment, v1Order(greenParty, blueParty, "1.001", ""), "more decimal places"},
			{createPayment, v1Order(greenParty, blueParty, "0", ""), "above zero"},
			{createPayment, v1Order(greenParty, greenParty, "1", ""), "to is the payer"},
			{createPayment, v1Order(greenParty, misspelt, "1", ""), `"field":"to.institution"`},
			{createPayment, v1Order(misspelt, greenParty, "1", ""), "one of the rails [acme simrail]"},
			{createPayment, v1Order(blueParty, walletParty, "1", ""), "must be the caller's tenant"},
			{createPayment + "?dryRun=true", with(""), "not a query parameter"},
			{"POST /batches", `{"payments":[` + v1Order(greenParty, misspelt, "1", "") + `]}`, `"field":"payments.0.to.institution"`},
			{"GET /payments?state=PAID", "", `"field":"state"`},
			{"GET /payments?after=x", "", `"field":"after"`},
			{"GET /parties/MSISDN/27700000000", "", "not_found"},
			{"DELETE /payments/1", "", "method_not_allowed"},
		} {
			green.problem(c.request, c.body, `"status":4`, c.want)
		}
		green.expectBooks("green-1 1000.00")
	})
}

func TestV1PaymentsWaitForTheirCallerOrTheirDate(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(start(t, setup{}))
		began := time.Now()
		quoted := "/payments/" + green.payment(createPayment, v1Order(greenParty, blueParty, "1", `,"confirm":true`), `"type":"confirm"`).ID
		if waited := time.Since(began); waited >= 2*time.Second {
			t.Errorf("the quote came after the whole wait of %s", waited)
		}
		blue.problem("POST "+quoted+"/confirm", "", "forbidden")
		blue.problem("POST "+quoted+"/cancel", "", "forbidden")
		green.problem("POST "+quoted+"/confirm", `{"quoteVersion":7}`, "invalid_state")
		green.payment("POST "+quoted+"/confirm", `{"quoteVersion":0}`, isCommitted)
		green.payment("POST "+quoted+"/confirm", "", isCommitted)
		green.problem("POST "+quoted+"/cancel", "", "invalid_state")

		for _, body := range []string{
			v1Order(walletParty, greenParty, "2", `,"confirm":true`),
			v1Order(greenParty, walletParty, "4", inSeconds("executeAt", 40)),
		} {
			path := "POST /payments/" + green.payment(createPayment, body, isReceived).ID
			green.payment(path+"/cancel", "", isAborted, isCancelled)
			green.payment(path+"/cancel", "", isAborted)
			green.problem(path+"/confirm", "", "invalid_state")
		}

		later := green.payment(createPayment, v1Order(greenParty, blueParty, "8", inSeconds("executeAt", 40)), isReceived)
		var kept, dropped struct{ ID string }
		batch := func(amount string) string {
			return `{"payments":[` + v1Order(greenParty, blueParty, amount, "") + "]" + inSeconds("executeAt", 40) + "}"
		}
		green.call("POST /batches", batch("16"), "Batch", &kept, "SCHEDULED")
		green.call("POST /batches", batch("32"), "Batch", &dropped)
		green.call("POST /batches/"+dropped.ID+"/cancel", "", "Batch", nil, "CANCELLED", `"cancelled":1`)
		blue.problem("GET /batches/"+kept.ID, "", "not_found")
		time.Sleep(35 * time.Second)
		green.expectBooks("green-1 999.00")
		time.Sleep(15 * time.Second)
		green.payment("GET /payments/"+later.ID, "", isCommitted)
		green.call("GET /batches/"+kept.ID, "", "Batch", nil, "COMPLETED", `"committed":"16.00"`)
		green.expectBooks("green-1 975.00")
		green.expectSends(0)
	})
}

func TestV1CancelsAPayoutOnlyWhileItIsUnsent(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{}))
		green.adapter.respond(pending, pending)
		sent := green.payment(createPayment, v1Order(greenParty, walletParty, "1", ""), "RESERVED")
		green.problem("POST /payments/"+sent.ID+"/cancel", "", "invalid_state")
		green.adapter.respond(`{"state":"notSent"}`, pending)
		unsent := green.payment(createPayment, v1Order(greenParty, walletParty, "2", ""), "RESERVED")
		time.Sleep(10 * time.Millisecond) // The wait ends at the instant of a retry.
		green.payment("POST /payments/"+unsent.ID+"/cancel", "", isAborted, isCancelled)
		green.expectBooks("green-1 1000.00 (held 1.00)")
	})
}

func TestV1RequestsAndRefundsHaveOneID(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, blue := v1Clients(start(t, setup{args: []string{"--engine.idempotency.retention", "1m"}}))
		request := func() string {
			return blue.payment(createPayment, v1Order(greenParty, blueParty, "10", `,"reference":"bill"`), `"kind":"request"`, isReceived).ID
		}
		declined, withdrawn, id := request(), request(), request()
		green.expectList("&state=RECEIVED", id, withdrawn, declined)
		green.payment("POST /payments/"+declined+"/cancel", "", "PAYER_REJECTED")
		blue.payment("POST /payments/"+withdrawn+"/cancel", "", isCancelled)
		green.problem("POST /payments/"+withdrawn+"/confirm", "", "invalid_state")

		path := "/payments/" + id
		asked := green.payment("GET "+path, "", `"type":"confirm"`)
		blue.problem("POST "+path+"/confirm", "", "forbidden")
		blue.problem("POST "+path+"/refunds", "", "not_refundable")
		paid := green.payment("POST "+path+"/confirm", "", isCommitted)
		if paid.ID != id || paid.Version <= asked.Version {
			t.Errorf("the request %+v became %+v", asked, paid)
		}
		time.Sleep(time.Second)
		rejected := blue.accepted(blue.Ask(http.MethodPost, "/channel/transfer/"+id+"/refund", `{"amount":{"amount":"11","currency":"USD"}}`,
			asJSON, "Platform-TenantId: bluebank", "X-CorrelationID: too-much"))
		time.Sleep(time.Second)
		green.problem("POST "+path+"/refunds", "", "not_refundable")
		blue.problem("POST "+path+"/refunds", `{"amount":"11"}`, "not_refundable", "exceeds")
		const order = `{"amount":"4","metadata":{"case":"7"}}`
		refund := blue.withKey("r").payment("POST "+path+"/refunds", order, isCommitted, `"original":"`+id, `"case":"7"`)
		blue.withKey("r").payment("POST "+path+"/refunds", order, refund.ID)
		blue.problem("POST "+path+"/refunds", `{"amount":"7"}`, "not_refundable", "6.00 USD is left")
		blue.expectList("&original="+id, refund.ID, rejected)
		green.expectBooks("green-1 994.00")

		for _, age := range []time.Duration{0, 150 * time.Second} { // The engine has them, and then only the store.
			time.Sleep(age)
			blue.expectList("", refund.ID, rejected, id, withdrawn, declined)
			blue.expectList("&reference=bill", id, withdrawn, declined)
			for name, want := range map[string]string{id: id, paid.Links.Transfer: id, refund.ID: refund.ID, rejected: rejected} {
				blue.payment("GET /payments/"+name, "", `{"id":"`+want)
			}
		}
	})
}

func TestV1ServesAFlowWithoutLegsAndNeverPaysEarly(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{tenant: ", flows: {payment-transfer: local-transfer}"})
		h.DeployRetiredFlows()
		green, blue := v1Clients(h)
		green.problem(createPayment, v1Order(greenParty, blueParty, "1", inSeconds("executeAt", 60)), "not_supported")
		paid := green.payment(createPayment, v1Order(greenParty, blueParty, "10", `,"metadata":{"a":"b"}`), isCommitted, `"a":"b"`)
		time.Sleep(time.Second)
		blue.problem("POST /payments/"+paid.ID+"/refunds", `{"amount":"11"}`, "not_refundable")
		refund := blue.payment("POST /payments/"+paid.ID+"/refunds", `{"amount":"4"}`, isCommitted, `"kind":"refund"`)
		green.expectList("", refund.ID, paid.ID)
		green.expectBooks("green-1 994.00")
	})
}

func TestV1PassesOnThePayersPassword(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(start(t, setup{onPost: map[string]string{"right": pending}}))
		green.adapter.respond(`{"state":"pending","providerReference":"R-1","otpRequired":true}`, pending)
		path := "POST /payments/" + green.payment(createPayment, v1Order(walletParty, greenParty, "7", ""), `"type":"otp"`).ID
		green.problem(path+"/cancel", "", "invalid_state")
		green.problem(path+"/confirm", "", "invalid_state")
		if p := green.payment(path+"/confirm", `{"otp":"right"}`); p.NextAction != nil {
			t.Errorf("the payment still needs %+v", p.NextAction)
		}
		green.adapter.respond(pending, done)
		green.expectBooks("green-1 1007.00")
	})
}

func TestV1QuoteEndsWhenItsPaymentExpires(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		green, _ := v1Clients(startDev(t))
		p := green.payment(createPayment, v1Order(greenParty, blueParty, "1", `,"confirm":true`+inSeconds("expiresAt", 4)))
		if p.NextAction == nil || !p.NextAction.ExpiresAt.Equal(p.ExpiresAt) {
			t.Errorf("the payment expires at %s, and its next action is %+v", p.ExpiresAt, p.NextAction)
		}
		time.Sleep(5 * time.Second)
		green.payment("GET /payments/"+p.ID, "", isAborted, "not confirmed in time")
		green.problem("POST /payments/"+p.ID+"/confirm", "", "invalid_state")
	})
}
