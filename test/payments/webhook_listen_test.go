//go:build integration || slow

package payments_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const listenSecret = "whsec_bGlzdGVuLXRlc3Qtc2VjcmV0"

// verifiedReferences returns the address of a receiver, and the reference of each payment whose event it has verified.
func verifiedReferences(t *testing.T) (string, chan string) {
	verifier, err := standardwebhooks.NewWebhook(listenSecret)
	if err != nil {
		t.Fatal(err)
	}
	references := make(chan string, 10)
	return hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // A partial body fails the verification.
		var event struct{ Data struct{ Reference string } }
		if err := verifier.Verify(body, r.Header); err != nil || json.Unmarshal(body, &event) != nil || r.Header.Get("Authorization") != "" {
			t.Errorf("the receiver gets %s: %v", body, err)
		}
		references <- event.Data.Reference
	})).URL, references
}

func TestWebhookListenDeliversOnlyTheEventsOfItsKey(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--keys")
		keyFile := p.Data + "/api-keys.json"
		code, printed, errs := p.Command("apikey", "create", "till", "--tenant", "greenbank", "--file", keyFile,
			"--account", "ACCOUNT_ID/green-shop")
		sandboxKey, err := os.ReadFile(p.Data + "/shop.key")
		if code != 0 || err != nil {
			t.Fatal(printed, errs, err)
		}
		tillKey := strings.TrimSpace(printed)
		time.Sleep(2 * time.Second) // The hub reads the file again.
		collect := func(reference, key, payee string) {
			body := `{"from":{"type":"MSISDN","id":"254708374149","institution":"simrail"},"to":` + payee +
				`,"amount":"1","currency":"USD","reference":"` + reference + `"}`
			a := p.Ask(http.MethodPost, "/v1/payments", body,
				"Authorization: Bearer "+key, "Content-Type: application/json", "Idempotency-Key: "+reference, "Prefer: wait=8")
			if !strings.Contains(a.Body, `"state":"COMMITTED"`) {
				t.Fatal(a.Body)
			}
			time.Sleep(time.Second)
		}
		const shop, customer = `{"type":"ACCOUNT_ID","id":"green-shop"}`, `{"type":"MSISDN","id":"27710101999"}`
		collect("earlier", tillKey, shop)

		receiver, references := verifiedReferences(t)
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		var out, warnings strings.Builder
		ended := make(chan int, 1)
		command := []string{
			"webhook", "listen", receiver, "--http-address", p.Addresses.HTTP, "--secret", listenSecret, "--types", "payment.committed",
		}
		go func() { ended <- hub.Run(ctx, command, []string{"PAYHUB_TOKEN=" + tillKey}, &out, &warnings) }()
		time.Sleep(time.Second)

		collect("hidden", strings.TrimSpace(string(sandboxKey)), customer)
		collect("own", tillKey, shop)
		if got := testkit.Receive(t, "an event", references); got != "own" {
			t.Errorf("the first event is that of the payment %q", got)
		}

		if code, out, errs := p.Command("apikey", "revoke", "till", "--file", keyFile); code != 0 {
			t.Fatal(out, errs)
		}
		code = testkit.Receive(t, "the command's end", ended)
		if code != 1 || len(references) > 0 || strings.Count(out.String(), "200 payment.committed") != 1 {
			t.Errorf("after the key's revocation it ends with %d, and has printed %s%s", code, &out, &warnings)
		}
	})
}
