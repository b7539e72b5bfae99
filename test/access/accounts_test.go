//go:build integration || slow

package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestAKeyKeepsToItsAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		caller := func(name string, flags ...string) func(request, body string) response {
			key, code := h.command(nil, append([]string{"apikey", "create", name, "--tenant", "greenbank", "--file", h.keyFile()}, flags...)...)
			if code != 0 {
				t.Fatal(key)
			}
			time.Sleep(time.Second)
			return func(request, body string) response {
				return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+key, "Idempotency-Key", "one")
			}
		}
		bank, shop, other := caller("bank"), caller("shop", "--account", "MSISDN/27710101999"), caller("other", "--account", "ACCOUNT_ID/7")
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":"27713803912","institution":"bluebank"},` +
			`"amount":"1","currency":"USD"}`
		const batchOrder = `{"payments":[` + order + `]}`
		id := h.want(http.StatusCreated, shop("POST /v1/payments", order)).field("id")
		if h.want(http.StatusCreated, bank("POST /v1/payments", order)).field("id") == id {
			t.Error("a limited key shares its idempotency keys with its tenant")
		}
		batch := h.want(http.StatusCreated, shop("POST /v1/batches", batchOrder)).field("id")
		time.Sleep(2 * time.Second)
		for _, c := range []struct {
			request, body string
			want          int
		}{
			{"POST /v1/payments", order, http.StatusForbidden},
			{"POST /v1/batches", batchOrder, http.StatusForbidden},
			{"GET /v1/payments/" + id, "", http.StatusNotFound},
			{"POST /v1/payments/" + id + "/cancel", "", http.StatusNotFound},
			{"POST /v1/payments/" + id + "/refunds", "", http.StatusNotFound},
			{"POST /v1/batches/" + batch + "/cancel", "", http.StatusNotFound},
			{"POST /channel/transfer", transferBody, http.StatusForbidden},
			{"GET /api/v1/transfers", "", http.StatusForbidden},
		} {
			h.want(c.want, other(c.request, c.body))
		}
		own, others := shop("GET /v1/payments", ""), h.want(http.StatusOK, other("GET /v1/payments", ""))
		if !strings.Contains(own.body, id) || strings.Contains(others.body, id) {
			t.Errorf("the key lists %s, and another one %s", own.body, others.body)
		}
		for request, part := range map[string]string{"GET /v1/batches": batch, "GET /v1/events?include=batches": "batch.completed"} {
			own, others, all := shop(request, "").body, h.want(http.StatusOK, other(request, "")).body, bank(request, "").body
			if !strings.Contains(own, part) || strings.Contains(others, batch) || !strings.Contains(all, part) {
				t.Errorf("%s gives the key %s, another one %s, and the tenant %s", request, own, others, all)
			}
		}
	})
}

func TestAnAliasCannotTakeTheIDOfAnotherAccount(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "open-account")
		open := func(account, alias string) response {
			return h.as("operator", "POST /api/v1/ledgers/greenbank/accounts", `{"reason":"test","account":"`+account+
				`","displayName":"Holder","currency":"USD","aliases":[{"partyIdType":"ACCOUNT_ID","partyIdentifier":"`+alias+`"}]}`)
		}
		approve := func(request response) string {
			id := h.want(http.StatusAccepted, request).field("action", "id")
			h.as("approver", "POST /api/v1/actions/"+id+"/approve", `{"reason":"test"}`)
			time.Sleep(2 * time.Second)
			return h.as("approver", "GET /api/v1/actions/"+id, "").field("state")
		}
		h.want(http.StatusConflict, open("other", "green-1"))
		// Each of these is valid while it waits for its approval, so only the ledger can reject the later ones.
		first, takesID, hasTakenID := open("first", "second"), open("third", "first"), open("second", "fourth")
		if states := approve(first) + " " + approve(takesID) + " " + approve(hasTakenID); states != "DONE FAILED FAILED" {
			t.Errorf("the openings are %s", states)
		}
	})
}
