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

	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/signature"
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

// signedServer serves one route to a tenant whose clients sign. sign signs a request with its body.
func signedServer(t *testing.T, route Route) (s Server, sign func(r *http.Request, body string)) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	private := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})
	public := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must(x509.MarshalPKIXPublicKey(key.Public()))})
	now := time.Unix(1_800_000_000, 0)
	s = Server{
		Mux: http.NewServeMux(), Tenants: must(tenant.New(tenant.Tenant{ID: "bank"})),
		Verifiers: map[string]*signature.Verifier{"bank": must(signature.NewVerifier(signature.JWS, public))},
		Now:       func() time.Time { return now }, Log: slog.New(slog.DiscardHandler),
	}
	route.Handle = func(*Request) (Response, error) { return OK(nil), nil }
	s.Add(route)
	return s, func(r *http.Request, body string) {
		message := signature.Message{Method: r.Method, Path: r.URL.RequestURI(), Header: r.Header, Body: []byte(body)}
		if err := must(signature.NewSigner(signature.JWS, private, "")).Sign(message, now); err != nil {
			t.Fatal(err)
		}
	}
}

func TestASignatureCoversAFileAndItsQuery(t *testing.T) {
	s, sign := signedServer(t, Route{Pattern: "POST /v1/files", Query: []string{"program"}, MediaTypes: []string{"text/csv"}})
	for _, c := range []struct {
		query, file, mediaType string
		want                   int
	}{
		{"program=a", "1,2", "text/csv", http.StatusOK},
		{"program=b", "1,2", "text/csv", http.StatusBadRequest},
		{"program=a", "1,3", "text/csv", http.StatusBadRequest},
		{"program=a", "1,2", "text/plain", http.StatusUnsupportedMediaType},
	} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, "/v1/files?program=a", strings.NewReader(c.file))
		r.Header.Set("Content-Type", c.mediaType)
		sign(r, "1,2")
		r.URL.RawQuery = c.query
		if s.Mux.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("%+v: %d %s", c, w.Code, w.Body)
		}
	}
}

func TestASignedRequestCannotBeReplayedUnderAnotherKey(t *testing.T) {
	s, sign := signedServer(t, Route{Pattern: "POST /v1/things"})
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
		sign(r, "{}")
		for _, name := range c.changed {
			r.Header.Set(name, "two")
		}
		if s.Mux.ServeHTTP(w, r); w.Code != c.want {
			t.Errorf("with another %v: %d %s", c.changed, w.Code, w.Body)
		}
	}
}
