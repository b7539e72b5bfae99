//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestALimitedKeyGetsOnlyItsOwnEventsWhileItIsValid(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		called := make(chan string, 10)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { called <- r.URL.Path }))
		secrets, keys := map[string]string{}, []guard.Key{}
		for name, account := range map[string]string{"payee": "MSISDN/27713803912", "neighbour": "MSISDN/27710000000"} {
			limits := auth.Assignment{Role: auth.PaymentClient, Tenants: []string{"bluebank"}, Accounts: []string{account}}
			secret, key, err := guard.NewKey(name, limits, time.Now().Add(time.Hour))
			h.must(err)
			secrets[name], keys = secret, append(keys, key)
		}
		writeKeys := func() {
			content, _ := json.Marshal(keys)
			h.must(os.WriteFile(h.keyFile(), content, 0o600))
			time.Sleep(2 * time.Second)
		}
		as := func(name, request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body,
				"Authorization", "Bearer "+secrets[name], "Idempotency-Key", "same", "Content-Type", "application/json")
		}
		writeKeys()
		webhooks := map[string]string{}
		for name := range secrets {
			body := fmt.Sprintf(`{"url":"%s/%s","types":["payment.committed"]}`, receiver.URL, name)
			webhooks[name] = h.want(http.StatusCreated, as(name, "POST /v1/webhooks", body)).field("id")
		}

		payment, _ := h.pay("seen")
		if path := testkit.Receive(t, "a webhook", called); path != "/payee" {
			t.Errorf("%s was called", path)
		}
		deliveries := "GET /v1/webhooks/" + webhooks["payee"] + "/deliveries"
		for request, own := range map[string]string{"GET /v1/events": payment, deliveries: payment, "GET /v1/webhooks": webhooks["payee"]} {
			for name := range secrets {
				if got := as(name, request, "").body; strings.Contains(got, own) != (name == "payee") {
					t.Errorf("%s as %s: %s", request, name, got)
				}
			}
		}
		h.want(http.StatusNotFound, as("neighbour", "DELETE /v1/webhooks/"+webhooks["payee"], ""))

		keys[0].Revoked, keys[1].Revoked = true, true
		writeKeys()
		h.pay("unseen")
		if time.Sleep(2 * time.Second); len(called) > 0 {
			t.Errorf("%s was called", <-called)
		}
	})
}

func TestARotationKeepsAKeysWebhookAndARevocationEndsIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		called := make(chan string, 10)
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { called <- r.URL.Path }))
		shop := h.client("shop", "--tenant", "greenbank")
		h.want(http.StatusCreated, shop("POST /v1/webhooks", `{"url":"`+receiver.URL+`","types":["payment.committed"]}`))

		h.run("administrator", "apikey", "rotate", "shop", "--overlap", "0s", "--file", h.keyFile())
		time.Sleep(2 * time.Second)
		h.want(http.StatusUnauthorized, shop("GET /v1/webhooks", ""))
		h.pay("seen")
		testkit.Receive(t, "a delivery after the rotation", called)

		h.run("administrator", "apikey", "revoke", "shop", "--file", h.keyFile())
		time.Sleep(2 * time.Second)
		h.pay("unseen")
		testkit.Contains(t, `"state":"disabled"`, func() string { return h.as("operator", "GET /api/v1/webhooks", "").body })
		h.client("shop", "--tenant", "greenbank")
		if time.Sleep(6 * time.Second); len(called) > 0 {
			t.Error("the revoked key's webhook was called")
		}
	})
}
