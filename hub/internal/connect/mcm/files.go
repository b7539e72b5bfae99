package mcm

import (
	"crypto"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// keep returns a file of the enrolment's folder, and creates it first if it is missing.
func (e *enrolment) keep(name string, create func() ([]byte, error)) ([]byte, error) {
	text, err := os.ReadFile(filepath.Join(e.Folder, name))
	if !errors.Is(err, fs.ErrNotExist) {
		return text, err
	}
	text, err = create()
	if err != nil {
		return nil, err
	}
	return text, e.write(name, text)
}

func (e *enrolment) write(name string, text []byte) error {
	return writeIfChanged(filepath.Join(e.Folder, name), text)
}

// key returns a private key of the folder. A key that exists is never replaced.
func (e *enrolment) key(name string, bits int) (crypto.Signer, error) {
	text, err := e.keep(name, func() ([]byte, error) {
		key, err := e.NewKey(bits)
		if err != nil {
			return nil, err
		}
		der, err := x509.MarshalPKCS8PrivateKey(key)
		return toPEM("PRIVATE KEY", der), err
	})
	if err != nil {
		return nil, err
	}
	key, _ := x509.ParsePKCS8PrivateKey(fromPEM(text))
	signer, isSigner := key.(crypto.Signer)
	if !isSigner {
		return nil, fmt.Errorf("%s is not a PKCS #8 private key in PEM", name)
	}
	return signer, nil
}

// issue signs a certificate with the DFSP's CA. Without a CA certificate yet, the result is self-signed.
func (e *enrolment) issue(template *x509.Certificate, public crypto.PublicKey, years int) ([]byte, error) {
	template.NotBefore, template.NotAfter = e.Now.Add(-time.Hour), e.Now.AddDate(years, 0, 0)
	issuer := e.ca
	if issuer == nil {
		issuer = template
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer, public, e.caKey)
	return toPEM("CERTIFICATE", der), err
}

func toPEM(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// fromPEM returns the first block's content, or nil.
func fromPEM[Text string | []byte](text Text) []byte {
	if block, _ := pem.Decode([]byte(text)); block != nil {
		return block.Bytes
	}
	return nil
}
