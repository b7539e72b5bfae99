package signature

import (
	"crypto"
	"crypto/rsa"
	"crypto/sha3"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"strings"
)

// pheeHeaders are the headers of Payment Hub EE's scheme in the order of its default configuration (jws.header.order).
var pheeHeaders = []string{"X-BatchID", "X-CorrelationID", "Platform-TenantId"}

// pheeDigest is what phee-v1 puts its key on: the SHA3-256 digest, in hexadecimal, of the values of the headers that are
// there and the body, joined by ":". Without a body nothing follows the last value.
func pheeDigest(m Message) []byte {
	var parts []string
	for _, name := range pheeHeaders {
		if values := m.Header.Values(name); len(values) > 0 {
			parts = append(parts, values[0])
		}
	}
	if len(m.Body) > 0 {
		parts = append(parts, string(m.Body))
	}
	sum := sha3.Sum256([]byte(strings.Join(parts, ":")))
	return []byte(hex.EncodeToString(sum[:]))
}

// signPHEE uses the private key on the bare digest with PKCS #1 v1.5 padding of type 1 and no DigestInfo around it: what
// Java's Cipher "RSA" does when it encrypts with a private key.
func (s *Signer) signPHEE(m Message) (string, error) {
	value, err := s.key.Sign(nil, pheeDigest(m), crypto.Hash(0))
	if err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(value), nil
}

func (v *Verifier) verifyPHEE(m Message, text string) error {
	if err := unambiguous(m.Header); err != nil {
		return err
	}
	value, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return invalid("%s is not Base64", Header)
	}
	digest := pheeDigest(m)
	for _, key := range v.keys {
		if rsa.VerifyPKCS1v15(key.(*rsa.PublicKey), 0, digest, value) == nil {
			return nil
		}
	}
	return invalid("it is not the sender's signature of these headers (%s) and this body", strings.Join(pheeHeaders, ", "))
}

// unambiguous refuses headers that could have been made of those of another request with the same digest. It has no names, so that a value
// could be moved to its neighbour, and the place of the idempotency key be taken by a spelling that is not signed.
func unambiguous(h http.Header) error {
	for _, name := range pheeHeaders {
		switch {
		case len(h.Values(name)) > 1:
			return invalid("the header %s occurs more than once", name)
		case strings.Contains(h.Get(name), ":"):
			return invalid("the header %s has a colon, which phee-v1 cannot distinguish from those between its values", name)
		}
	}
	if h.Get("Platform-TenantId") == "" {
		return invalid("phee-v1 needs the header Platform-TenantId, in this spelling")
	}
	if h.Get("X-CorrelationID") == "" && h.Get("X-Correlation-ID")+h.Get("X-Client-Correlation-ID") != "" {
		return invalid("phee-v1 needs the header X-CorrelationID in this spelling")
	}
	return nil
}
