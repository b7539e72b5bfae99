package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
)

func TestWebhookListenSignsTheFeedUntilItsKeyIsRejected(t *testing.T) {
	const secret = "whsec_bGlzdGVuLXRlc3Qtc2VjcmV0"
	pages := map[string]string{
		"":    `{"items":[{"id":"a","type":"payment.received"},{"id":"b","type":"payment.committed"}],"next":"one","hasMore":true}`,
		"one": `{"items":[{"id":"c","type":"batch.completed"}],"next":"two","hasMore":true}`,
	}
	hub := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		page, exists := pages[r.FormValue("after")]
		if !exists || r.Header.Get("Authorization") != "Bearer shop" || r.FormValue("include") != "batches" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, page)
	}))
	defer hub.Close()
	verifier, err := standardwebhooks.NewWebhook(secret)
	if err != nil {
		t.Fatal(err)
	}
	receiver := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // A partial body fails the verification.
		if verifier.Verify(body, r.Header) != nil || r.Header.Get("Authorization") != "" {
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	defer receiver.Close()
	r := payhub([]string{"PAYHUB_TOKEN=shop"}, "webhook", "listen", receiver.URL, "--http-address", hub.URL, "--secret", secret,
		"--types", "payment.committed,batch.completed")
	if r.code != 1 || r.out != "200 payment.committed b\n200 batch.completed c\n" || !strings.Contains(r.err, "HTTP 401") {
		t.Errorf("it ends with %+v", r)
	}
}
