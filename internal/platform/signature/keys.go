package signature

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
)

// minRSA is the least size of an RSA key in bits (RFC 7518 §3.3).
const minRSA = 2048

// publicKeys reads every certificate and public key of a PEM text. A certificate's dates and issuer are not looked at: the
// file names the keys that are trusted, as an operator put them there.
func publicKeys(text []byte) (keys []any, err error) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		var key any
		switch block.Type {
		case "CERTIFICATE":
			var c *x509.Certificate
			if c, err = x509.ParseCertificate(block.Bytes); err == nil {
				key = c.PublicKey
			}
		case "PUBLIC KEY":
			key, err = x509.ParsePKIXPublicKey(block.Bytes)
		case "RSA PUBLIC KEY":
			key, err = x509.ParsePKCS1PublicKey(block.Bytes)
		default:
			return nil, fmt.Errorf("signature: the file holds a %q (put certificates or public keys there, no private key)", block.Type)
		}
		if err != nil {
			return nil, fmt.Errorf("signature: a %s cannot be read: %w", block.Type, err)
		}
		keys = append(keys, key)
	}
	if len(keys) == 0 {
		return nil, errors.New("signature: the file holds no certificate and no public key in PEM form")
	}
	return keys, nil
}

func privateKey(text []byte) (crypto.Signer, error) {
	block, _ := pem.Decode(text)
	if block == nil {
		return nil, errors.New("signature: the file holds no private key in PEM form")
	}
	var key any
	var err error
	switch block.Type {
	case "RSA PRIVATE KEY":
		key, err = x509.ParsePKCS1PrivateKey(block.Bytes)
	case "EC PRIVATE KEY":
		key, err = x509.ParseECPrivateKey(block.Bytes)
	default:
		key, err = x509.ParsePKCS8PrivateKey(block.Bytes)
	}
	if err != nil {
		return nil, fmt.Errorf("signature: the private key (%s) cannot be read: %w", block.Type, err)
	}
	signer, ok := key.(crypto.Signer)
	if !ok {
		return nil, fmt.Errorf("signature: a %T signs nothing", key)
	}
	return signer, nil
}

// fits says whether keys of this kind are used by a scheme.
func fits(scheme Scheme, public any) error {
	switch key := public.(type) {
	case *rsa.PublicKey:
		if bits := key.N.BitLen(); bits < minRSA {
			return fmt.Errorf("signature: the RSA key has %d bits, at least %d are needed", bits, minRSA)
		}
		return nil
	case *ecdsa.PublicKey:
		if scheme == JWS && key.Curve == elliptic.P256() {
			return nil
		}
	case ed25519.PublicKey:
		if scheme == JWS {
			return nil
		}
	}
	return fmt.Errorf("signature: scheme %s does not support %T (phee-v1: RSA; jws: RSA, P-256 or Ed25519)", scheme, public)
}
