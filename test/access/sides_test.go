//go:build integration || slow

package access

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// keyOf creates an API key of a tenant, and returns a function that sends requests with it.
func (h *hub) keyOf(tenant, name string, flags ...string) func(request, body string, headers ...string) response {
	key := h.apikey(append([]string{"create", name, "--tenant", tenant}, flags...)...)
	return func(request, body string, headers ...string) response {
		h.t.Helper()
		return h.send(http.DefaultClient, h.HTTP, request, body, append(headers, "Authorization", "Bearer "+key)...)
	}
}

func orderToBlue(amount string) string {
	return `{"from":{"type":"MSISDN","id":"` + greenPhone + `"},"to":{"type":"MSISDN","id":"` + bluePhone + `","institution":"bluebank"},` +
		`"amount":"` + amount + `","currency":"USD","reference":"zqreference"}`
}

func TestThePayeesTenantLearnsNothingOfThePayersSide(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		green, blue := h.keyOf("greenbank", "zqcreator"), h.keyOf("bluebank", "blue")
		pay := func(key, amount string) string {
			got := green("POST /v1/payments", orderToBlue(amount), "Idempotency-Key", key, "Prefer", "wait=5")
			return h.want(http.StatusCreated, got).field("id")
		}
		ids := []string{pay("zqpaid", "1"), pay("zqpoor", "99999")}
		h.want(http.StatusOK, h.as("operator", "POST /api/v1/ledgers/greenbank/accounts/green-1/block", `{"reason":"test"}`))
		ids = append(ids, pay("zqblocked", "1"))
		time.Sleep(2 * time.Second)
		payers := regexp.MustCompile(`(?i).{0,80}(zq[a-z]+|green-1|insufficient|frozen)`)
		own := h.as("green-operator", "GET /api/v1/transfers", "").body
		for _, want := range []string{"zqpaid", "zqreference", "zqcreator", "green-1", "INSUFFICIENT_FUNDS", "ACCOUNT_FROZEN"} {
			if !strings.Contains(own, want) {
				t.Errorf("the payer's tenant does not see %s", want)
			}
		}
		seen := map[string]string{}
		for _, request := range append(reads(ids...), "GET /api/v1/transfers?page=0&size=8") {
			if !strings.Contains(request, "errorcode") { // the list of all codes
				seen[request] = h.as("blue-operator", request, "{}", "Platform-TenantId", "bluebank").body
			}
		}
		for _, request := range []string{"GET /v1/payments", "GET /v1/events", "GET /v1/payments/" + ids[2]} {
			seen[request] = h.want(http.StatusOK, blue(request, "")).body
		}
		for request, body := range seen {
			if leak := payers.FindString(body); leak != "" {
				t.Errorf("%s: %s", request, leak)
			}
		}
		if list := seen["GET /api/v1/transfers"]; strings.Count(list, `"code":"PAYER_REJECTED"`) != 2 || !strings.Contains(list, "blue-1") {
			t.Errorf("the payee's tenant lists %s", list)
		}
		for _, request := range []string{"GET /api/v1/transfers?error=INSUFFICIENT_FUNDS", "GET /api/v1/search?q=INSUFFICIENT_FUNDS"} {
			finds := func(user string) bool {
				return strings.Contains(h.want(http.StatusOK, h.as(user, request, "")).body, ids[1])
			}
			if finds("blue-operator") || !finds("green-operator") {
				t.Errorf("%s must find the payment for the payer's tenant alone", request)
			}
		}
	})
}

func TestThePayeeNeverHearsOfAPaymentThatThePayersScreeningStops(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		blue := h.keyOf("bluebank", "blue")
		id := h.begin("first")
		task, _ := h.openTask("")
		h.want(http.StatusNotFound, blue("GET /v1/payments/"+id, ""))
		h.want(http.StatusNoContent, h.complete("green-operator", task, `{"allowed":false}`))
		h.awaitState(id, "ABORTED")
		h.want(http.StatusNotFound, blue("GET /v1/payments/"+id, ""))
		for _, request := range []string{"GET /v1/payments", "GET /v1/events"} {
			if got := h.want(http.StatusOK, blue(request, "")); strings.Contains(got.body, id) {
				t.Errorf("%s: %s", request, got.body)
			}
		}
	})
}

func TestASellersKeyNeitherReadsNorCancelsThePlatformsOrders(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		platform, seller := h.keyOf("greenbank", "platform"), h.keyOf("greenbank", "seller", "--account", "MSISDN/"+greenPhone)
		later := `,"executeAt":"` + time.Now().Add(time.Hour).Format(time.RFC3339) + `"}`
		for name, order := range map[string]string{
			"collection": `{"from":{"type":"MSISDN","id":"254700000009","institution":"simrail"},"to":{"type":"MSISDN","id":"` + greenPhone +
				`"},"amount":"1","currency":"USD","reference":"zqreference"` + later,
			"debit": strings.TrimSuffix(orderToBlue("1"), "}") + later,
		} {
			create := func(caller func(string, string, ...string) response) string {
				return "/v1/payments/" + h.want(http.StatusCreated, caller("POST /v1/payments", order, "Idempotency-Key", name)).field("id")
			}
			platforms, own := create(platform), create(seller)
			if got := h.want(http.StatusOK, seller("GET "+platforms, "")); strings.Contains(got.body, "zqreference") {
				t.Errorf("the seller reads the platform's %s: %s", name, got.body)
			}
			h.want(http.StatusForbidden, seller("POST "+platforms+"/cancel", ""))
			if got := h.want(http.StatusOK, seller("POST "+own+"/cancel", "")); got.field("reference") != "zqreference" {
				t.Errorf("the seller's own %s: %s", name, got.body)
			}
		}
	})
}

func TestAKeyGetsTheEventsOfAnAccountThatWasJustOpened(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		green, seller := h.keyOf("greenbank", "green"), h.keyOf("bluebank", "seller", "--account", "MSISDN/27719990001")
		h.want(http.StatusOK, seller("GET /v1/payments", "")) // finds that the number has no account
		h.want(http.StatusOK, h.as("operator", "POST /api/v1/ledgers/bluebank/accounts", `{"reason":"test","account":"new",
			"displayName":"New","currency":"USD","aliases":[{"partyIdType":"MSISDN","partyIdentifier":"27719990001"},
			{"partyIdType":"ACCOUNT_ID","partyIdentifier":"new"}]}`))
		order := strings.Replace(orderToBlue("1"), `"MSISDN","id":"`+bluePhone, `"ACCOUNT_ID","id":"new`, 1)
		h.want(http.StatusCreated, green("POST /v1/payments", order, "Idempotency-Key", "first"))
		var events, after string
		for range 30 {
			time.Sleep(time.Second)
			page := h.want(http.StatusOK, seller("GET /v1/events"+after, ""))
			events, after = events+page.body, "?after="+page.field("next")
		}
		if strings.Count(events, "payment.committed") != 1 {
			t.Errorf("the key gets %s", events)
		}
	})
}
