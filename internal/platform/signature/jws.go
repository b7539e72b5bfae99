package signature

import (
	"crypto/ecdsa"
	"crypto/ed25519"
	"net/http"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/cryptosigner"
)

// Parameters of the protected header beside those of RFC 7515 and RFC 7797.
const (
	paramMethod  = "method"
	paramPath    = "path"
	paramHeaders = "headers" // an object: names in small letters, values as sent
)

var algorithms = []jose.SignatureAlgorithm{jose.RS256, jose.ES256, jose.EdDSA}

// coveredValues are the covered headers of a message, by names in small letters. A header that is there twice has two
// meanings, so it is refused.
func coveredValues(h http.Header) (map[string]string, error) {
	out := map[string]string{}
	for _, name := range Covered() {
		switch values := h.Values(name); len(values) {
		case 0:
		case 1:
			out[strings.ToLower(name)] = values[0]
		default:
			return nil, invalid("the header %s occurs more than once", name)
		}
	}
	return out, nil
}

func (s *Signer) signJWS(m Message) (string, error) {
	headers, err := coveredValues(m.Header)
	if err != nil {
		return "", err
	}
	algorithm := jose.RS256
	switch s.key.Public().(type) {
	case *ecdsa.PublicKey:
		algorithm = jose.ES256
	case ed25519.PublicKey:
		algorithm = jose.EdDSA
	}
	options := (&jose.SignerOptions{}).WithBase64(false).
		WithHeader(paramMethod, m.Method).WithHeader(paramPath, m.Path).WithHeader(paramHeaders, headers)
	if s.id != "" {
		options.WithHeader("kid", s.id)
	}
	signer, err := jose.NewSigner(jose.SigningKey{Algorithm: algorithm, Key: cryptosigner.Opaque(s.key)}, options)
	if err != nil {
		return "", err
	}
	object, err := signer.Sign(m.Body)
	if err != nil {
		return "", err
	}
	return object.DetachedCompactSerialize()
}

func (v *Verifier) verifyJWS(m Message, text string, now time.Time) error {
	object, err := jose.ParseDetached(text, m.Body, algorithms)
	if err != nil || len(object.Signatures) != 1 {
		return invalid("%s is not a detached JWS in compact form signed with RS256, ES256 or EdDSA", Header)
	}
	protected := object.Signatures[0].Protected.ExtraHeaders
	if b64, ok := protected["b64"].(bool); !ok || b64 {
		return invalid("its payload must be unencoded (RFC 7797: b64 false)")
	}
	if !v.madeBy(object, m.Body) {
		return invalid("it is not the sender's signature of this body")
	}
	if protected[paramMethod] != m.Method || protected[paramPath] != m.Path {
		return invalid("it is for another method or path")
	}
	signed, ok := protected[paramHeaders].(map[string]any)
	if !ok {
		return invalid("its protected header has no %s", paramHeaders)
	}
	there, err := coveredValues(m.Header)
	if err != nil {
		return err
	}
	for name, value := range there {
		if signed[name] != value {
			return invalid("the header %s is not as signed", name)
		}
	}
	if len(signed) != len(there) {
		return invalid("it covers a header that is missing, or one that is not signable")
	}
	return inWindow(there["date"], now)
}

// madeBy says whether one of the keys made the signature.
func (v *Verifier) madeBy(object *jose.JSONWebSignature, body []byte) bool {
	for _, key := range v.keys {
		if object.DetachedVerify(body, key) == nil {
			return true
		}
	}
	return false
}

// inWindow checks the signed date: a signature that was caught is worth nothing for long.
func inWindow(date string, now time.Time) error {
	if date == "" {
		return invalid("the header Date is missing, and it must be signed")
	}
	at, err := http.ParseTime(date)
	if err != nil {
		return invalid("the header Date is not an HTTP date")
	}
	if d := now.Sub(at); d > Window || d < -Window {
		return invalid("it was made at another time: Date is more than %s from the clock here", Window)
	}
	return nil
}
