//go:build slow

package badinput_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/signature"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/payments/dev"
)

// A tenant whose callers sign: what is forged, changed, old or meant for somebody else starts nothing; a replay pays nothing
// twice.
func TestForgedAndReplayedSignatures(t *testing.T) {
	t.Parallel()
	folder := t.TempDir()
	own, stranger := newSigner(t, filepath.Join(folder, "callers.pem")), newSigner(t, filepath.Join(folder, "stranger.pem"))
	settings := fmt.Sprintf("hub:\n  tenants:\n    - {id: greenbank, defaultPayee: bluebank, signature: {mode: jws, key: %s}}\n    - bluebank\n", filepath.Join(folder, "callers.pem"))
	file := filepath.Join(folder, "payhub.yaml")
	if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	p := dev.Start(t, "", "--config", file)

	sign := func(s *signature.Signer, at time.Time, path, id string) (lines []string) {
		m := signature.Message{Method: "POST", Path: path, Body: []byte(good), Header: http.Header{}}
		m.Header.Set("Platform-TenantId", dev.PayerBank)
		m.Header.Set("X-CorrelationID", id)
		if err := s.Sign(m, at); err != nil {
			t.Fatal(err)
		}
		for name := range m.Header {
			lines = append(lines, name+": "+m.Header.Get(name))
		}
		return append(lines, "Content-Type: application/json")
	}
	now := time.Now()
	for name, headers := range map[string][]string{
		"not signed":             headers("signed-1", ""),
		"by a stranger":          sign(stranger, now, "/channel/transfer", "signed-1"),
		"an old one":             sign(own, now.Add(-10*time.Minute), "/channel/transfer", "signed-1"),
		"one from the future":    sign(own, now.Add(10*time.Minute), "/channel/transfer", "signed-1"),
		"for another path":       sign(own, now, "/channel/transactionRequest", "signed-1"),
		"with a header put in":   append(sign(own, now, "/channel/transfer", "signed-1"), "X-PayeeDFSP-ID: bluebank"),
		"with a second callback": append(sign(own, now, "/channel/transfer", "signed-1"), "X-Callback-URL: http://127.0.0.1:1/"),
	} {
		expectProblem(t, name, p.Ask(http.MethodPost, "/channel/transfer", good, headers...), 400, "InvalidJsonWebSignature", "X-SIGNATURE")
	}
	genuine := sign(own, now, "/channel/transfer", "signed-1")
	dearer := strings.Replace(good, "10.50", "99.50", 1)
	expectProblem(t, "another amount", p.Ask(http.MethodPost, "/channel/transfer", dearer, genuine...), 400, "InvalidJsonWebSignature")
	if a := p.Ask(http.MethodGet, "/channel/txnState/signed-1", "", "Platform-TenantId: "+dev.PayerBank); a.Status != http.StatusNotFound {
		t.Errorf("something was started: %d %s", a.Status, a.Body)
	}
	send := func() (a dev.Answer) {
		testkit.Eventually(t, "the transfer is admitted", func() bool {
			a = p.Ask(http.MethodPost, "/channel/transfer", good, genuine...)
			return a.Status != http.StatusTooManyRequests
		})
		return a
	}
	for i := range 5 {
		a := send()
		if a.Status != 200 || (a.Header.Get("X-Idempotency-Replayed") == "true") != (i > 0) {
			t.Errorf("sent %d times: %d %s %v", i+1, a.Status, a.Body, a.Header)
		}
	}
	var created struct{ TransactionID string }
	send().JSON(t, &created)
	if end, _ := p.AwaitEnd(created.TransactionID); end.TransferState != "COMMITTED" {
		t.Errorf("%+v", end)
	}
	if got, want := p.Money(), "green 989.50 (held 0.00), blue 10.50"; got != want {
		t.Errorf("money: %s; expected: %s", got, want)
	}
}

// newSigner makes a key, and puts its public half into a file.
func newSigner(t *testing.T, file string) *signature.Signer {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(public)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	if der, err = x509.MarshalPKCS8PrivateKey(private); err != nil {
		t.Fatal(err)
	}
	signer, err := signature.NewSigner(signature.JWS, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), "k1")
	if err != nil {
		t.Fatal(err)
	}
	return signer
}
