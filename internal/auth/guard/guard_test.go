package guard

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"math/big"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-jose/go-jose/v4"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/authtest"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// direct calls a handler without a network.
type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	return w.Result(), nil
}

func newGuard(tb testing.TB, groupsClaim, crl string) (*Guard, *authtest.Provider) {
	idp := authtest.NewProvider(tb)
	idp.Issuer = "https://idp.test"
	g, err := New(Config{
		Policy: &auth.Policy{Bindings: []auth.Binding{{Assignment: auth.Assignment{Role: auth.Worker}, Groups: []string{"worker"}}}},
		OIDC:   &OIDC{Issuer: idp.Issuer, Audience: authtest.Audience, GroupsClaim: groupsClaim, Client: &http.Client{Transport: direct{idp}}},
		Log:    slog.New(slog.DiscardHandler), CRLFile: crl,
	})
	if err != nil {
		tb.Fatal(err)
	}
	return g, idp
}

func TestSigningKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, idp := newGuard(t, "groups", "")
		accepts := func(token string) bool {
			_, err := g.authenticate(t.Context(), nil, []string{"Bearer " + token})
			return err == nil
		}
		lasting := authtest.Sign(t, jose.ES256, idp.Key(), idp.Claims("worker", map[string]any{"exp": time.Now().Add(24 * time.Hour).Unix()}))
		for range 3 {
			if idp.Rotate(false); !accepts(idp.Token("worker")) {
				t.Error("a new key's first token is rejected")
			}
		}
		before, stranger := idp.Fetches(), authtest.NewProvider(t)
		stranger.Issuer = idp.Issuer
		var group sync.WaitGroup
		for range 50 {
			group.Go(func() {
				if accepts(stranger.Token("worker")) {
					t.Error("an unknown key is accepted")
				}
			})
		}
		group.Wait()
		if n := idp.Fetches() - before; n != 1 {
			t.Errorf("50 tokens of an unknown key caused %d fetches", n)
		}
		idp.SetDown(true)
		for range 3 {
			if time.Sleep(time.Hour); !accepts(lasting) {
				t.Error("known keys do not outlast an outage")
			}
		}
		synctest.Wait()
		idp.SetDown(false)
		idp.Rotate(true)
		time.Sleep(maxKeyAge + time.Second)
		accepts(lasting) // starts the fetch
		if time.Sleep(cacheTime); accepts(lasting) {
			t.Error("a withdrawn key is accepted")
		}
		short := idp.Token("worker")
		if !accepts(short) {
			t.Error("a valid token is rejected")
		}
		if time.Sleep(authtest.TokenLifetime + time.Second); accepts(short) {
			t.Error("the cache outlives a token")
		}
	})
}

func TestGroupsClaim(t *testing.T) {
	for name, claims := range map[string]map[string]any{
		"realm_access.roles":     {"realm_access": map[string]any{"roles": []any{1, "worker"}}},
		"https://bank.test/role": {"https://bank.test/role": "worker"},
	} {
		g, idp := newGuard(t, name, "")
		s, err := g.provider.subject(t.Context(), authtest.Sign(t, jose.ES256, idp.Key(), idp.Claims("ada", claims)))
		if err != nil || !s.May(auth.TakeJobs, auth.Resource{}) {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
	}
}

func TestRevokedCertificateIsRejectedOnAnOpenConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		must := func(der []byte, err error) []byte {
			if err != nil {
				t.Fatal(err)
			}
			return der
		}
		key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
		issue := func(number int64, name string, issuer *x509.Certificate) *x509.Certificate {
			template := &x509.Certificate{SerialNumber: big.NewInt(number), Subject: pkix.Name{CommonName: name}, KeyUsage: x509.KeyUsageCRLSign, SubjectKeyId: []byte{1}}
			if issuer == nil {
				issuer = template
			}
			c, err := x509.ParseCertificate(must(x509.CreateCertificate(rand.Reader, template, issuer, key.Public(), key)))
			must(nil, err)
			return c
		}
		ca, file := issue(1, "clients", nil), filepath.Join(t.TempDir(), "crl.pem")
		revoke := func(number int64) {
			der := must(x509.CreateRevocationList(rand.Reader, &x509.RevocationList{
				Number: big.NewInt(1), RevokedCertificateEntries: []x509.RevocationListEntry{{SerialNumber: big.NewInt(number), RevocationTime: time.Now()}},
			}, ca, key))
			must(nil, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "X509 CRL", Bytes: der}), 0o600))
			time.Sleep(time.Second)
		}
		revoke(9)
		g, _ := newGuard(t, "groups", file)
		accepts := func(c *x509.Certificate) bool {
			_, err := g.authenticate(t.Context(), &tls.ConnectionState{VerifiedChains: [][]*x509.Certificate{{c}}}, nil)
			return err == nil
		}
		old, renewed, foreign := issue(2, "ada", ca), issue(3, "ada", ca), issue(2, "ada", issue(1, "others", nil))
		if !accepts(old) {
			t.Error("a certificate is rejected before its revocation")
		}
		if revoke(2); accepts(old) || !accepts(renewed) || !accepts(foreign) {
			t.Errorf("revoked %v, renewed %v, of another CA %v", accepts(old), accepts(renewed), accepts(foreign))
		}
	})
}

func TestRPCRateIsPerCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g, idp := newGuard(t, "groups", "")
		g.rates = httpguard.NewBuckets(2)
		admitted := func(token string) (n int) {
			for range 5 {
				_, err := g.admit(metadata.NewIncomingContext(t.Context(), metadata.Pairs("authorization", "Bearer "+token)), "")
				if status.Code(err) != codes.ResourceExhausted {
					n++
				}
			}
			return n
		}
		if a, b, own := admitted(idp.Token("a")), admitted(idp.Token("b")), admitted(g.ProcessToken()); a != 2 || b != 2 || own != 5 {
			t.Errorf("admitted %d, %d, and %d of this process", a, b, own)
		}
	})
}
