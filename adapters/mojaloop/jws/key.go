package jws

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"fmt"

	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// ParsePrivateKey reads the first private key of a PEM text: PKCS #1, PKCS #8 or SEC 1. RSA keys sign in libcrypto where it is installed.
// The error never shows any of the text.
func ParsePrivateKey(text []byte) (crypto.Signer, error) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		var key any
		var err error
		switch block.Type {
		case "RSA PRIVATE KEY":
			key, err = x509.ParsePKCS1PrivateKey(block.Bytes)
		case "EC PRIVATE KEY":
			key, err = x509.ParseECPrivateKey(block.Bytes)
		case "PRIVATE KEY":
			key, err = x509.ParsePKCS8PrivateKey(block.Bytes)
		default:
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("JWS: the private key cannot be read (PEM block %s)", block.Type)
		}
		switch k := key.(type) {
		case *rsa.PrivateKey:
			return libcrypto.Signer(k), nil
		case *ecdsa.PrivateKey:
			return k, nil
		}
		return nil, fmt.Errorf("JWS: keys of type %T sign nothing here (use RSA of 2048 bits or more, or P-256)", key)
	}
	return nil, fmt.Errorf("JWS: there is no private key in the PEM text")
}

// ParsePublicKeys reads all public keys and certificates of a PEM text; several are a rotation. An error when there is none, or one
// cannot be read, or one is too weak.
func ParsePublicKeys(text []byte) ([]crypto.PublicKey, error) {
	var keys []crypto.PublicKey
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		var key any
		var err error
		switch block.Type {
		case "PUBLIC KEY":
			key, err = x509.ParsePKIXPublicKey(block.Bytes)
		case "RSA PUBLIC KEY":
			key, err = x509.ParsePKCS1PublicKey(block.Bytes)
		case "CERTIFICATE":
			var certificate *x509.Certificate
			if certificate, err = x509.ParseCertificate(block.Bytes); err == nil {
				key = certificate.PublicKey
			}
		default:
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("JWS: a public key cannot be read (PEM block %s): %w", block.Type, err)
		}
		if !fits("RS256", key) && !fits("ES256", key) {
			return nil, fmt.Errorf("JWS: a public key is neither RSA of %d bits or more nor on P-256", minRSABits)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, fmt.Errorf("JWS: there is no public key and no certificate in the PEM text")
	}
	return keys, nil
}

// MarshalPublicKey writes a public key as PEM, as it is given to other participants.
func MarshalPublicKey(key crypto.PublicKey) ([]byte, error) {
	der, err := x509.MarshalPKIXPublicKey(key)
	if err != nil {
		return nil, fmt.Errorf("JWS: %w", err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der}), nil
}
