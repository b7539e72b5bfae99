package rest

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/hub/signature"
	"github.com/payhub/payhub/hub/tenant"
)

func TestTheOpenAPIFileListsEveryCode(t *testing.T) {
	listed := schemas()["Problem"].Properties["code"].Enum.Values
	for _, code := range listed {
		if statuses[Code(code.(string))] == 0 {
			t.Errorf("%s has no status", code)
		}
	}
	if len(listed) != len(statuses) {
		t.Errorf("the file lists %d of %d codes", len(listed), len(statuses))
	}
}

func TestASignedRequestCannotBeReplayedUnderAnotherKey(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	private := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})
	public := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must(x509.MarshalPKIXPublicKey(key.Public()))})
	now := time.Unix(1_800_000_000, 0)
	s := Server{
		Mux: http.NewServeMux(), Tenants: must(tenant.New(tenant.Tenant{ID: "bank", Flow: "pay", Scheme: "local", AccountSystem: "ledger"})),
		Verifiers: map[string]*signature.Verifier{"bank": must(signature.NewVerifier(signature.JWS, public))},
		Now:       func() time.Time { return now }, Log: slog.New(slog.DiscardHandler),
	}
	s.Add(Route{Pattern: "POST /v1/things", Handle: func(*Request) (Response, error) { return OK(nil), nil }})
	for _, c := range []struct {
		changed []string
		want    int
	}{
		{nil, http.StatusOK},
		{[]string{headerKey}, http.StatusBadRequest},
		{[]string{headerKey, headerSignedKey}, http.StatusBadRequest},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/v1/things", strings.NewReader("{}"))
		r.Header.Set("Content-Type", "application/json")
		r.Header.Set(headerKey, "one")
		r.Header.Set(headerSignedKey, "one")
		message := signature.Message{Method: r.Method, Path: r.URL.Path, Header: r.Header, Body: []byte("{}")}
		if err := must(signature.NewSigner(signature.JWS, private, "")).Sign(message, now); err != nil {
			t.Fatal(err)
		}
		for _, name := range c.changed {
			r.Header.Set(name, "two")
		}
		if s.Mux.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("with another %v: %d %s", c.changed, w.Code, w.Body)
		}
	}
}
