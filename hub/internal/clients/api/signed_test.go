package api_test

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/internal/platform/signature"
)

// signing is a hub whose greenbank signs, with the key of its callers.
func signing(t *testing.T, scheme signature.Scheme, now time.Time) (*hub, *signature.Signer) {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	signer, err := signature.NewSigner(scheme, pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)}), "")
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := signature.NewVerifier(scheme, pem.EncodeToMemory(&pem.Block{Type: "RSA PUBLIC KEY", Bytes: x509.MarshalPKCS1PublicKey(&key.PublicKey)}))
	if err != nil {
		t.Fatal(err)
	}
	return newHubAt(t, func() time.Time { return now }, api.Signatures(map[string]*signature.Verifier{"greenbank": verifier})), signer
}

// signed are the headers of a signed request.
func signed(t *testing.T, s *signature.Signer, path, body string, at time.Time, headers ...string) []string {
	t.Helper()
	m := signature.Message{Method: "POST", Path: path, Body: []byte(body), Header: http.Header{}}
	for _, text := range append([]string{"Platform-TenantId: greenbank", "X-CorrelationID: c-1"}, headers...) {
		name, value, _ := strings.Cut(text, ": ")
		m.Header.Set(name, value)
	}
	if err := s.Sign(m, at); err != nil {
		t.Fatal(err)
	}
	out := slices.Clone(headers)
	return append(out, "Date: "+m.Header.Get("Date"), "X-SIGNATURE: "+m.Header.Get("X-SIGNATURE"))
}

func TestSignedRequests(t *testing.T) {
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, scheme := range []signature.Scheme{signature.PHEE, signature.JWS} {
		t.Run(string(scheme), func(t *testing.T) {
			h, s := signing(t, scheme, now)
			refused := func(what string, got answer) {
				t.Helper()
				if got.status != 400 || got.json["errorCode"] != "InvalidJsonWebSignature" {
					t.Errorf("%s: %d %s", what, got.status, got.text)
				}
			}
			good := signed(t, s, "/channel/transfer", payment, now)
			refused("without a signature", h.pay())
			refused("with no signature at all", h.pay("X-SIGNATURE: bm8="))
			refused("another body", h.call("POST", "/channel/transfer", strings.Replace(payment, "10.50", "99.50", 1), good...))
			refused("another key", h.pay(append(slices.Clone(good), "X-CorrelationID: c-2")...))
			if scheme == signature.JWS {
				refused("another path", h.call("POST", "/channel/transactionRequest", payment, good...))
				refused("another payee", h.pay(append(slices.Clone(good), "X-PayeeDFSP-ID: oldbank")...))
				refused("a callback put in", h.pay(append(slices.Clone(good), "X-CallbackURL: https://evil.example/")...))
				refused("an old one", h.pay(signed(t, s, "/channel/transfer", payment, now.Add(-time.Hour))...))
			}
			if h.count() != 0 {
				t.Fatal("something was started")
			}
			first := h.pay(good...)
			if first.status != 200 {
				t.Fatalf("%d %s", first.status, first.text)
			}
			if again := h.pay(good...); again.text != first.text || again.header.Get("X-Idempotency-Replayed") != "true" || h.count() != 1 {
				t.Errorf("a replay: %d %s, %d instances", again.status, again.text, h.count())
			}
			if got := h.pay("Platform-TenantId: oldbank"); got.status != 200 {
				t.Errorf("a tenant that does not sign: %d %s", got.status, got.text)
			}
			if got := h.call("GET", "/channel/txnState/c-1", ""); got.status != 200 {
				t.Errorf("questions are not signed: %d %s", got.status, got.text)
			}
		})
	}
}

// phee-v1 signs the values of its headers, joined by ":", and not their names. Whoever has seen a request must not be able to make another
// one with the same signature and another idempotency key.
func TestASignedPaymentCannotBeSentAgainUnderAnotherKey(t *testing.T) {
	now := time.Now()
	h, s := signing(t, signature.PHEE, now)
	for _, c := range []struct{ signed, sent []string }{
		{nil, []string{"X-BatchID: c-1", "-X-CorrelationID", "X-Correlation-ID: fresh"}},
		{nil, []string{"X-BatchID: c-1", "X-CorrelationID: greenbank", "-Platform-TenantId", "X-Platform-TenantId: greenbank"}},
		{[]string{"X-BatchID: b-1"}, []string{"-X-BatchID", "X-CorrelationID: b-1:c-1"}},
	} {
		got := h.pay(append(signed(t, s, "/channel/transfer", payment, now, c.signed...), c.sent...)...)
		if got.status != 400 || got.json["errorCode"] != "InvalidJsonWebSignature" || h.count() != 0 {
			t.Errorf("with %q: %d %s", c.sent, got.status, got.text)
		}
	}
}
