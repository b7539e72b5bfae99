// Package signature signs and verifies requests and callbacks of the payment API: the header X-SIGNATURE, in the scheme of
// Payment Hub EE (phee-v1) or as a detached JSON Web Signature (jws).
//
// A JWS covers everything that decides what a request does: method, path, every header of Covered and the exact bytes of
// the body. phee-v1 covers the values of three headers and the body, as Payment Hub EE does; neither the path nor the time
// is protected by it, so that it is for compatibility alone.
package signature

import (
	"crypto"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// Header is the header that carries a signature.
const Header = "X-SIGNATURE"

// Window is how far the signed Date of a request may be from the receiver's clock, either way. Within it the idempotency
// key makes a replay harmless: it gets the first answer again.
const Window = 5 * time.Minute

// Scheme is how something is signed.
type Scheme string

// The schemes.
const (
	Off  Scheme = "off"     // nothing is signed; the empty Scheme is the same
	PHEE Scheme = "phee-v1" // as Payment Hub EE signs
	JWS  Scheme = "jws"     // RFC 7515 detached, with the unencoded payload of RFC 7797
)

// Message is what a signature is about.
type Message struct {
	Method string
	Path   string // path and query, as in the request line
	Header http.Header
	Body   []byte // the exact bytes on the wire
}

// ErrInvalid is wrapped by every error of Verify: the signature does not prove what it should. Its text says why, for the
// signer to mend it, and quotes nothing of the message.
var ErrInvalid = errors.New("the signature is not valid")

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

// Covered lists the headers that a JWS covers when they are there: those that name the sender, make a repeat safe, or
// change what is done.
func Covered() []string {
	return []string{
		"Date", "Platform-TenantId", "X-Platform-TenantId", "X-CorrelationID", "X-Correlation-ID", "X-Client-Correlation-ID",
		"X-CallbackURL", "X-Callback-URL", "X-PayeeDFSP-ID", "X-BatchID", "X-Registering-Institution-ID", "X-Program-ID",
		"X-Payment-Scheme", "amsName", "accountHoldingInstitutionId", "requestType", "Payer-FSP-Id", "X-PayerFSP-Id",
		"X-Biller-Id", "X-Event-ID",
	}
}

// Verifier checks the signatures of one signer. It is safe for use by many goroutines.
type Verifier struct {
	scheme Scheme
	keys   []any // *rsa.PublicKey, *ecdsa.PublicKey, ed25519.PublicKey
}

// NewVerifier makes a verifier from PEM text: certificates or public keys, of which any may have signed, so that keys can
// be replaced without a gap. phee-v1 takes RSA keys only.
func NewVerifier(scheme Scheme, text []byte) (*Verifier, error) {
	if err := scheme.check(); err != nil {
		return nil, err
	}
	keys, err := publicKeys(text)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if err := fits(scheme, key); err != nil {
			return nil, err
		}
	}
	return &Verifier{scheme, keys}, nil
}

// Scheme is how the signer signs.
func (v *Verifier) Scheme() Scheme { return v.scheme }

// Verify checks a message. Every error wraps ErrInvalid.
func (v *Verifier) Verify(m Message, now time.Time) error {
	values := m.Header.Values(Header)
	switch {
	case len(values) == 0 || values[0] == "":
		return invalid("the header %s is missing (scheme %s)", Header, v.scheme)
	case len(values) > 1:
		return invalid("the header %s occurs more than once", Header)
	case v.scheme == PHEE:
		return v.verifyPHEE(m, values[0])
	default:
		return v.verifyJWS(m, values[0], now)
	}
}

// Signer makes signatures with one key. It is safe for use by many goroutines.
type Signer struct {
	scheme Scheme
	key    crypto.Signer
	id     string
}

// NewSigner makes a signer from a private key as PEM text (PKCS #8, PKCS #1 or SEC 1). The key id, when there is one, is
// told to the verifier (kid).
func NewSigner(scheme Scheme, text []byte, keyID string) (*Signer, error) {
	if err := scheme.check(); err != nil {
		return nil, err
	}
	key, err := privateKey(text)
	if err != nil {
		return nil, err
	}
	if err := fits(scheme, key.Public()); err != nil {
		return nil, err
	}
	return &Signer{scheme, libcrypto.Signer(key), keyID}, nil
}

// Sign sets X-SIGNATURE, and Date to now, on the message's headers, which must be final but for these two.
func (s *Signer) Sign(m Message, now time.Time) error {
	m.Header.Set("Date", now.UTC().Format(http.TimeFormat))
	m.Header.Del(Header)
	var value string
	var err error
	if s.scheme == PHEE {
		value, err = s.signPHEE(m)
	} else {
		value, err = s.signJWS(m)
	}
	if err != nil {
		return fmt.Errorf("signature: %w", err)
	}
	m.Header.Set(Header, value)
	return nil
}

func (s Scheme) check() error {
	if s != PHEE && s != JWS {
		return fmt.Errorf("signature: there is no scheme %q (use %s or %s)", string(s), PHEE, JWS)
	}
	return nil
}
