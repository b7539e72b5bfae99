package testkit

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
)

// SigningKey writes a new Ed25519 key, such as audit.key or hub.key, into a data folder, and returns that folder.
func SigningKey(t testing.TB, data, name string) string {
	t.Helper()
	_, key, _ := ed25519.GenerateKey(rand.Reader) // never fails (crypto/rand)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err == nil {
		err = os.MkdirAll(data, 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(data, name), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return data
}
