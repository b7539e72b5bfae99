//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// run runs a command with the token of a user, who is in the group of that name.
func (h *hub) run(user string, args ...string) string {
	h.t.Helper()
	out, code := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token(user)}, args...)
	if code != 0 {
		h.t.Errorf("%v as %s: %s", args, user, out)
	}
	return out
}

// client sends requests with a new API key, each with an idempotency key of its own.
func (h *hub) client(name string, flags ...string) func(request, body string) response {
	key, code := h.command(nil, append([]string{"apikey", "create", name, "--file", h.keyFile()}, flags...)...)
	if code != 0 {
		h.t.Fatal(key)
	}
	time.Sleep(time.Second)
	sent := 0
	return func(request, body string) response {
		sent++
		return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+key, "Idempotency-Key", fmt.Sprint(name, sent))
	}
}

func with(order, field string) string { return strings.TrimSuffix(order, "}") + "," + field + "}" }

func TestStaffListAndDisableWebhooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		var calls atomic.Int32
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
		shop, other := h.client("shop", "--tenant", "greenbank"), h.client("other", "--tenant", "greenbank")
		id := h.want(http.StatusCreated, shop("POST /v1/webhooks", `{"url":"`+receiver.URL+`/zqtoken"}`)).field("id")
		h.want(http.StatusOK, other("POST /v1/webhooks/"+id+"/rotate", ""))

		if out := h.run("green-operator", "webhook", "list", "--created-by", "key:shop"); !strings.Contains(out, receiver.URL+"/zqtoken") {
			t.Errorf("an operator lists %s", out)
		}
		if out := h.run("viewer", "webhook", "list"); !strings.Contains(out, "key:shop") || strings.Contains(out, "zqtoken") {
			t.Errorf("a viewer lists %s", out)
		}
		if out := h.run("red-operator", "webhook", "list"); strings.Contains(out, id) {
			t.Errorf("another tenant lists %s", out)
		}
		h.want(http.StatusForbidden, h.as("red-operator", "GET /api/v1/webhooks?tenant=greenbank", ""))
		h.want(http.StatusForbidden, h.as("red-operator", "POST /api/v1/webhooks/greenbank/"+id+"/disable", `{"reason":"test"}`))
		h.want(http.StatusNotFound, h.as("red-operator", "POST /api/v1/webhooks/redbank/"+id+"/disable", `{"reason":"test"}`))

		h.run("green-operator", "webhook", "disable", id, "--tenant", "greenbank", "--reason", "unknown receiver")
		h.want(http.StatusConflict, shop("POST /v1/webhooks/"+id+"/rotate", ""))
		h.pay("after")
		time.Sleep(2 * time.Second)
		if listed := shop("GET /v1/webhooks", "").body; calls.Load() > 0 || !strings.Contains(listed, `"disabled":true`) {
			t.Errorf("%d calls to %s", calls.Load(), listed)
		}
	})
}

func TestRevokingAKeyShowsAndStopsWhatItLeavesBehind(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "refund")
		shop, other := h.client("shop", "--tenant", "greenbank"), h.client("shop2", "--tenant", "greenbank")
		create := func(as func(string, string) response, collection, body string) string {
			return h.want(http.StatusCreated, as("POST /v1/"+collection, body)).field("id")
		}
		later := fmt.Sprintf(`"executeAt":%q`, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
		const request = `{"from":{"type":"MSISDN","id":"` + bluePhone + `","institution":"bluebank"},` +
			`"to":{"type":"MSISDN","id":"` + greenPhone + `"},"amount":"5","currency":"USD"}`
		webhook := create(shop, "webhooks", `{"url":"`+hubtest.NewServer(t, http.NotFoundHandler()).URL+`","types":["payment.in_doubt"]}`)
		batch := create(shop, "batches", batchToBlue(","+later))
		payments := []string{
			create(shop, "payments", with(orderToBlue("3"), later)),
			create(shop, "payments", with(orderToBlue("4"), `"confirm":true`)),
			create(shop, "payments", request),
		}
		paid, foreign := create(shop, "payments", orderToBlue("1")), create(other, "payments", with(orderToBlue("6"), later))
		time.Sleep(2 * time.Second)

		if out := h.run("viewer", "apikey", "leftovers", "shop", "--tenant", "greenbank"); !strings.Contains(out, webhook) {
			t.Errorf("before the revocation, the key leaves behind\n%s", out)
		}
		out := h.run("administrator", "apikey", "revoke", "shop", "--file", h.keyFile())
		for _, want := range append([]string{batch, "payhub apikey stop shop --tenant greenbank"}, payments...) {
			if !strings.Contains(out, want) || strings.Contains(out, paid) || strings.Contains(out, foreign) {
				t.Fatalf("for %s, the revocation prints\n%s", want, out)
			}
		}
		const stop = "POST /api/v1/api-keys/greenbank/shop/stop"
		h.approve(h.want(http.StatusAccepted, h.as("green-operator", stop, `{"reason":"leaked"}`)).field("action", "id"))
		testkit.Contains(t, "leaves nothing behind", func() string {
			return h.run("viewer", "apikey", "leftovers", "shop", "--tenant", "greenbank")
		})
		states := map[string]string{"batches/" + batch: "CANCELLED", "payments/" + foreign: "RECEIVED"}
		for _, id := range payments {
			states["payments/"+id] = "ABORTED"
		}
		for path, want := range states {
			testkit.Contains(t, want, func() string { return other("GET /v1/"+path, "").field("state") })
		}
		payee := h.client("blue", "--tenant", "bluebank")
		for _, id := range payments {
			if got := other("GET /v1/payments/"+id, "").body; !strings.Contains(got, "the operator green-operator has cancelled") {
				t.Errorf("the reason does not name the operator: %s", got)
			}
			seen := payee("GET /v1/payments/"+id, "").body + h.as("blue-operator", "GET /api/v1/transfers/"+id, "").body
			if strings.Contains(seen, "the operator green-operator") {
				t.Errorf("the other tenant learns the operator's name: %s", seen)
			}
		}
	})
}

func TestStoredDeliveriesFollowTheKeysPresentAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		var isUp atomic.Bool
		delivered := make(chan string, 10)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !isUp.Load() {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			delivered <- r.Header.Get("Webhook-Id")
		}))
		bank := h.client("bank", "--tenant", "greenbank")
		seller := h.client("seller", "--tenant", "greenbank", "--account", "ACCOUNT_ID/green-1,ACCOUNT_ID/green-shop")
		created := h.want(http.StatusCreated, seller("POST /v1/webhooks", `{"url":"`+receiver.URL+`","types":["payment.committed"]}`))
		log := "/v1/webhooks/" + created.field("id") + "/deliveries"
		var events []string
		for _, order := range []string{
			orderToBlue("1"),
			`{"from":{"type":"MSISDN","id":"` + greenPhone + `"},"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},` +
				`"amount":"2","currency":"USD"}`,
		} {
			id := h.want(http.StatusCreated, bank("POST /v1/payments", order)).field("id")
			testkit.Contains(t, id, func() string { return seller("GET "+log, "").body })
			events = append(events, seller("GET "+log, "").values("id")[0])
		}
		lost, kept := events[0], events[1]

		content, err := os.ReadFile(h.keyFile())
		h.must(err)
		h.must(os.WriteFile(h.keyFile(), []byte(strings.Replace(string(content), `"ACCOUNT_ID/green-1",`, "", 1)), 0o600))
		time.Sleep(time.Second)
		isUp.Store(true)
		if listed := seller("GET "+log, "").body; strings.Contains(listed, lost) || !strings.Contains(listed, kept) ||
			strings.Contains(listed, `"account":"green-1"`) {
			t.Errorf("the log has %s", listed)
		}
		h.want(http.StatusNotFound, seller("POST "+log+"/"+lost+"/resend", ""))
		if got := testkit.Receive(t, "a delivery", delivered); got != kept {
			t.Errorf("%s was delivered, want %s", got, kept)
		}
		testkit.Contains(t, "present accounts", func() string { return bank("GET "+log+"?state=failed", "").body })
		if len(delivered) > 0 {
			t.Errorf("%s was delivered", <-delivered)
		}
	})
}
