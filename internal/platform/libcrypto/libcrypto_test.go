package libcrypto_test

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/sha512"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/platform/libcrypto"
)

func newSigner(t testing.TB, bits int) (ours crypto.Signer, key *rsa.PrivateKey) {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, bits)
	if err != nil {
		t.Fatal(err)
	}
	ours = libcrypto.Signer(key)
	if ours == crypto.Signer(key) {
		t.Fatalf("crypto/rsa signs: libcrypto.so.3 is missing or signs otherwise (version %q); install OpenSSL 3 (.ci/setup does)", libcrypto.Version())
	}
	return ours, key
}

// PKCS #1 v1.5 has one signature for a digest, so both must make the same bytes, from whatever goroutine.
func TestSignaturesAreThoseOfGo(t *testing.T) {
	for _, bits := range []int{2048, 3072} {
		ours, key := newSigner(t, bits)
		if !key.PublicKey.Equal(ours.Public()) {
			t.Errorf("%d bits: another public key", bits)
		}
		var all sync.WaitGroup
		for i := range 8 {
			all.Go(func() {
				for j := range 4 {
					digest := sha256.Sum256([]byte{byte(i), byte(j)})
					got, err := ours.Sign(rand.Reader, digest[:], crypto.SHA256)
					want, err2 := key.Sign(rand.Reader, digest[:], crypto.SHA256)
					if err != nil || err2 != nil || !bytes.Equal(got, want) {
						t.Errorf("%d bits: %x, %v\nwant %x, %v", bits, got, err, want, err2)
					}
				}
			})
		}
		all.Wait()
	}
}

func TestOtherAlgorithmsAreLeftToGo(t *testing.T) {
	ours, key := newSigner(t, 2048)
	long, short := sha512.Sum512([]byte("x")), sha256.Sum256([]byte("x"))
	signature, err := ours.Sign(rand.Reader, long[:], crypto.SHA512)
	if err != nil || rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA512, long[:], signature) != nil {
		t.Errorf("SHA-512: %v", err)
	}
	signature, err = ours.Sign(rand.Reader, short[:], &rsa.PSSOptions{Hash: crypto.SHA256})
	if err != nil || rsa.VerifyPSS(&key.PublicKey, crypto.SHA256, short[:], signature, nil) != nil {
		t.Errorf("PSS: %v", err)
	}
	if _, err := ours.Sign(rand.Reader, short[:31], crypto.SHA256); err == nil {
		t.Error("half a digest was signed")
	}
	other, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if libcrypto.Signer(other) != crypto.Signer(other) {
		t.Error("a key on P-256 is not left as it is")
	}
}

func BenchmarkSign(b *testing.B) {
	ours, key := newSigner(b, 2048)
	digest := sha256.Sum256([]byte("message"))
	for name, signer := range map[string]crypto.Signer{"libcrypto": ours, "crypto-rsa": key} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := signer.Sign(rand.Reader, digest[:], crypto.SHA256); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
