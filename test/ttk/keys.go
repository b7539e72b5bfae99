package main

import (
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
)

// writeKeys makes the keys of the scheme's participants: NAME.key and NAME.pem of each in dir, and the toolkit's public key in
// dir/trusted under every name that its rules sign with.
func writeKeys(dir string) error {
	trusted := filepath.Join(dir, "trusted")
	if err := os.MkdirAll(trusted, 0o755); err != nil {
		return err
	}
	for _, name := range []string{"testingtoolkitdfsp", "greenbank", "bluebank"} {
		key, err := rsa.GenerateKey(rand.Reader, 2048)
		if err != nil {
			return err
		}
		public, err := x509.MarshalPKIXPublicKey(&key.PublicKey)
		if err != nil {
			return err
		}
		private := pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})
		text := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public})
		if err := os.WriteFile(filepath.Join(dir, name+".key"), private, 0o600); err != nil {
			return err
		}
		if err := os.WriteFile(filepath.Join(dir, name+".pem"), text, 0o644); err != nil {
			return err
		}
		if name != "testingtoolkitdfsp" {
			continue
		}
		for _, source := range []string{name, "switch", "proxyttk", "nonexistentpayeefsp", "ttkpayeefsp"} {
			if err := os.WriteFile(filepath.Join(trusted, source+".pem"), text, 0o644); err != nil {
				return err
			}
		}
	}
	return nil
}
