//go:build slow

package kafka_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	exporter "github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit"
)

// The exporter gets a token by its client credentials and logs in at a real broker with it. With one that has expired it is refused,
// and the error has no secret.
func TestLogInByToken(t *testing.T) {
	address := broker(t).Tokens
	text := []byte(`{"value":{}}`)
	items := []audit.Item{{ValueType: record.JobValue, JSON: text, Link: audit.Next(audit.Head{}, text)}}
	send := func(sink audit.Sink) error {
		if _, err := sink.Open(t.Context(), audit.Stream{Exporter: "kafka", Partition: 1}, audit.Head{}); err != nil {
			return err
		}
		return sink.Deliver(t.Context(), items)
	}
	sink := func(lasts time.Duration) audit.Sink {
		sinks, err := exporter.Sinks(exporter.Settings{Brokers: []string{address}, Topic: "by-token", SASL: &exporter.SASL{
			Mechanism: "OAUTHBEARER", TokenURL: issuer(t, lasts), ClientID: "payhub", ClientSecret: "s3cret-canary", Scopes: []string{"audit"},
		}})
		if err != nil {
			t.Fatal(err)
		}
		one := sinks()
		t.Cleanup(func() { _ = one.Close() })
		return one
	}
	good := sink(time.Hour)
	testkit.Succeeds(t, "a valid token is accepted", func() error { // a broker that has just started refuses some calls
		err := send(good)
		if err != nil {
			_ = good.Close()
		}
		return err
	})
	if err := send(sink(-time.Hour)); err == nil || !strings.Contains(err.Error(), "SASL Authentication failed") || strings.Contains(err.Error(), "canary") {
		t.Errorf("with a token that has expired the error is %v", err)
	}
}

// issuer gives payhub tokens that last so long. Nobody signs them.
func issuer(t *testing.T, lasts time.Duration) (url string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if id, secret, _ := r.BasicAuth(); id != "payhub" || secret != "s3cret-canary" || r.FormValue("scope") != "audit" {
			http.Error(w, "who are you", http.StatusUnauthorized)
			return
		}
		now := time.Now()
		claims := fmt.Sprintf(`{"sub":"payhub","scope":"audit","iat":%d,"exp":%d}`, now.Add(-2*time.Hour).Unix(), now.Add(lasts).Unix())
		part := base64.RawURLEncoding.EncodeToString
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token":"%s.%s.","token_type":"bearer","expires_in":3600}`, part([]byte(`{"alg":"none"}`)), part([]byte(claims)))
	}))
	t.Cleanup(server.Close)
	return server.URL
}
