package signature_test

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/platform/signature"
)

var at = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func file(t testing.TB, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// message is the request that testdata/make.sh signs, without its signature.
func message(t testing.TB, headers ...string) signature.Message {
	m := signature.Message{Method: "POST", Path: "/channel/transfer", Header: http.Header{}, Body: file(t, "body.json")}
	m.Header.Set("Platform-TenantId", "greenbank")
	m.Header.Set("X-CorrelationID", "c-1")
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		m.Header.Set(name, value)
	}
	return m
}

// What openssl signed is verified, and no byte of it may be another.
func TestVectorsOfOpenSSL(t *testing.T) {
	for _, c := range []struct {
		scheme    signature.Scheme
		key, sig  string
		headers   string
		unchanged []string // what this scheme does not protect
	}{
		{signature.PHEE, "rsa.crt", "phee-v1.sig", "X-BatchID: batch-1", []string{"Method", "Path"}},
		{signature.JWS, "rsa.crt", "jws-RS256.sig", "Date: Fri, 02 Jan 2026 03:04:05 GMT", nil},
		{signature.JWS, "ed25519.pub", "jws-EdDSA.sig", "Date: Fri, 02 Jan 2026 03:04:05 GMT", nil},
	} {
		t.Run(c.sig, func(t *testing.T) {
			v, err := signature.NewVerifier(c.scheme, file(t, c.key))
			if err != nil {
				t.Fatal(err)
			}
			m := message(t, c.headers, "X-SIGNATURE: "+string(file(t, c.sig)))
			if err := v.Verify(m, at.Add(time.Minute)); err != nil {
				t.Fatal(err)
			}
			for i := range m.Body {
				changed := m
				changed.Body = slices.Clone(m.Body)
				changed.Body[i] ^= 1
				refused(t, v, changed, "a byte of the body")
			}
			for name := range m.Header {
				changed := m
				changed.Header = m.Header.Clone()
				changed.Header.Set(name, strings.Replace(m.Header.Get(name), m.Header.Get(name)[:1], "Q", 1))
				refused(t, v, changed, "the header "+name)
			}
			if !slices.Contains(c.unchanged, "Path") {
				changed := m
				changed.Path = "/channel/transfer?x=1"
				refused(t, v, changed, "the path")
			}
			if !slices.Contains(c.unchanged, "Method") {
				changed := m
				changed.Method = "PUT"
				refused(t, v, changed, "the method")
			}
		})
	}
}

func refused(t *testing.T, v *signature.Verifier, m signature.Message, what string) {
	t.Helper()
	if err := v.Verify(m, at); !errors.Is(err, signature.ErrInvalid) {
		t.Errorf("with %s changed: %v", what, err)
	}
}

// keys are key pairs of every kind, as PEM.
func keys(t testing.TB) map[string][2][]byte {
	out := map[string][2][]byte{}
	add := func(name string, key crypto.Signer, err error) {
		if err != nil {
			t.Fatal(err)
		}
		private, err := x509.MarshalPKCS8PrivateKey(key)
		if err != nil {
			t.Fatal(err)
		}
		public, err := x509.MarshalPKIXPublicKey(key.Public())
		if err != nil {
			t.Fatal(err)
		}
		out[name] = [2][]byte{
			pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
			pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}),
		}
	}
	r, err := rsa.GenerateKey(rand.Reader, 2048)
	add("RSA", r, err)
	e, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	add("P-256", e, err)
	_, d, err := ed25519.GenerateKey(rand.Reader)
	add("Ed25519", d, err)
	p, err := ecdsa.GenerateKey(elliptic.P384(), rand.Reader)
	add("P-384", p, err)
	return out
}

// Whatever is signed here is verified here with the signer's key, with nobody else's, and only for a while.
func TestSignedAndVerified(t *testing.T) {
	all := keys(t)
	for _, c := range []struct {
		scheme signature.Scheme
		key    string
	}{{signature.PHEE, "RSA"}, {signature.JWS, "RSA"}, {signature.JWS, "P-256"}, {signature.JWS, "Ed25519"}} {
		s, err := signature.NewSigner(c.scheme, all[c.key][0], "2026-01")
		if err != nil {
			t.Fatal(err)
		}
		m := message(t, "X-CallbackURL: https://example.com/x")
		if err := s.Sign(m, at); err != nil {
			t.Fatal(err)
		}
		both := slices.Concat(file(t, "rsa.crt"), all[c.key][1]) // an old key beside the new one
		v, err := signature.NewVerifier(c.scheme, both)
		if err != nil {
			t.Fatal(err)
		}
		if err := v.Verify(m, at.Add(signature.Window)); err != nil {
			t.Errorf("%s with %s: %v", c.scheme, c.key, err)
		}
		stranger, err := signature.NewVerifier(c.scheme, file(t, "rsa.crt"))
		if err != nil {
			t.Fatal(err)
		}
		refused(t, stranger, m, "the key")
		if c.scheme == signature.JWS {
			if err := v.Verify(m, at.Add(signature.Window+time.Second)); !errors.Is(err, signature.ErrInvalid) {
				t.Errorf("%s: an old signature: %v", c.key, err)
			}
			m.Header.Set("X-PayeeDFSP-ID", "mallory") // was not there when it was signed
			refused(t, v, m, "a further header")
			m.Header.Del("X-PayeeDFSP-ID")
			m.Header.Del("X-CallbackURL")
			refused(t, v, m, "a header taken away")
		}
	}
}

func TestSignaturesThatAreNone(t *testing.T) {
	v, err := signature.NewVerifier(signature.JWS, file(t, "rsa.crt"))
	if err != nil {
		t.Fatal(err)
	}
	old, err := signature.NewVerifier(signature.PHEE, file(t, "rsa.crt"))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{
		"", " ", ".", "..", "a.b.c", "eyJhbGciOiJub25lIn0..", "eyJhbGciOiJIUzI1NiJ9..c2ln", // alg none, a MAC
		"eyJhbGciOiJSUzI1NiJ9..c2ln", strings.Repeat("A", 100_000), "%%%", string(file(t, "phee-v1.sig")), string(file(t, "jws-EdDSA.sig")),
	} {
		m := message(t, "Date: Fri, 02 Jan 2026 03:04:05 GMT", "X-SIGNATURE: "+text)
		refused(t, v, m, "the signature to "+text[:min(len(text), 20)])
		refused(t, old, m, "the signature to "+text[:min(len(text), 20)])
	}
	twice := message(t, "Date: Fri, 02 Jan 2026 03:04:05 GMT", "X-SIGNATURE: "+string(file(t, "jws-RS256.sig")))
	twice.Header.Add("Platform-TenantId", "bluebank")
	refused(t, v, twice, "a second tenant")
}

func TestKeysThatAreRefused(t *testing.T) {
	all := keys(t)
	small, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Skip("this Go makes no small RSA keys: ", err)
	}
	weak := pem.EncodeToMemory(&pem.Block{Type: "RSA PUBLIC KEY", Bytes: x509.MarshalPKCS1PublicKey(&small.PublicKey)})
	for name, c := range map[string]struct {
		scheme signature.Scheme
		text   []byte
	}{
		"no PEM": {signature.JWS, []byte("hello")}, "a private key": {signature.JWS, all["RSA"][0]}, "a small key": {signature.JWS, weak},
		"another curve": {signature.JWS, all["P-384"][1]}, "Ed25519 for phee-v1": {signature.PHEE, all["Ed25519"][1]}, "no scheme": {"md5", all["RSA"][1]},
	} {
		if _, err := signature.NewVerifier(c.scheme, c.text); err == nil {
			t.Errorf("%s is taken", name)
		}
	}
	for name, text := range map[string][]byte{"a public key": all["RSA"][1], "no PEM": nil, "another curve": all["P-384"][0]} {
		if _, err := signature.NewSigner(signature.JWS, text, ""); err == nil {
			t.Errorf("%s signs", name)
		}
	}
}

// Any header is refused or proves what it signs; none makes the verifier panic.
func FuzzVerify(f *testing.F) {
	f.Add(string(file(f, "jws-RS256.sig")))
	f.Add(string(file(f, "phee-v1.sig")))
	f.Add("eyJhbGciOiJub25lIn0..")
	jws, err := signature.NewVerifier(signature.JWS, file(f, "rsa.crt"))
	if err != nil {
		f.Fatal(err)
	}
	phee, err := signature.NewVerifier(signature.PHEE, file(f, "rsa.crt"))
	if err != nil {
		f.Fatal(err)
	}
	good := string(file(f, "jws-RS256.sig"))
	f.Fuzz(func(t *testing.T, text string) {
		m := message(t, "Date: Fri, 02 Jan 2026 03:04:05 GMT")
		m.Header["X-Signature"] = []string{text}
		// Base64 has several spellings of its last character, and skips line ends.
		spelled := strings.NewReplacer("\r", "", "\n", "").Replace(text)
		if err := jws.Verify(m, at); err == nil && !strings.HasPrefix(spelled, good[:len(good)-1]) {
			t.Errorf("%q is taken", text)
		}
		if phee.Verify(m, at) == nil {
			t.Errorf("%q", text)
		}
	})
}
