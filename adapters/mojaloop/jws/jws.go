// Package jws signs and verifies messages of a Mojaloop scheme (API Signature v1.1): a JSON Web Signature whose payload, the body, is
// detached, and whose protected header repeats method, resource, sender and receiver, so that none of them can be changed on the way.
// Every request with a body is signed: POST, PUT and PATCH. What is signed are the bytes of the body as they are sent.
//
// This package is not part of the supported API, and may change in any release.
package jws

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/go-jose/go-jose/v4"
	"github.com/go-jose/go-jose/v4/cryptosigner"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/canonical"
)

// minRSABits is the smallest key that the API allows (PKI best practices).
const minRSABits = 2048

// Error says why a signature was refused. The scheme answers all of them with 3105 and HTTP 400.
type Error struct {
	Reason Reason
	Text   string
}

// Error is the text.
func (e *Error) Error() string { return e.Text }

// Reason is the kind of a refusal, for tests and counters.
type Reason string

// The reasons.
const (
	Incomplete       Reason = "incomplete"        // not all three headers are there
	Malformed        Reason = "malformed"         // a header that cannot be read
	UnknownSource    Reason = "unknown-source"    // no public key of this sender
	InvalidAlgorithm Reason = "invalid-algorithm" // not allowed, or not of this key
	OtherURI         Reason = "other-uri"         // signed for another resource
	OtherMethod      Reason = "other-method"      // signed for another method
	OtherSource      Reason = "other-source"      // signed by another sender
	OtherDestination Reason = "other-destination" // signed for another receiver, or for none
	OtherDate        Reason = "other-date"        // the date was changed
	InvalidSignature Reason = "invalid-signature" // the body was changed, or another key signed
)

func refuse(reason Reason, format string, args ...any) error {
	return &Error{Reason: reason, Text: "JWS: " + fmt.Sprintf(format, args...)}
}

// AsProblem is what to answer a message with whose signature was refused: 3105, and the reason for people.
func AsProblem(err error) *fspiop.Error {
	return fspiop.NewError(fspiop.CodeInvalidSignature, err.Error())
}

// Keys finds the public keys of a sender by its FSP id; more than one while keys are rotated, none when it is unknown.
type Keys interface {
	Keys(fspID string) []crypto.PublicKey
}

// Static are keys that never change.
type Static map[string][]crypto.PublicKey

// Keys are those of a sender.
func (s Static) Keys(fspID string) []crypto.PublicKey { return s[fspID] }

// wire is the value of the header FSPIOP-Signature.
type wire struct {
	Signature       string `json:"signature"`
	ProtectedHeader string `json:"protectedHeader"`
}

// protected is the protected header.
type protected struct {
	Alg         string `json:"alg"`
	URI         string `json:"FSPIOP-URI"`
	Method      string `json:"FSPIOP-HTTP-Method"`
	Source      string `json:"FSPIOP-Source"`
	Destination string `json:"FSPIOP-Destination,omitempty"`
	Date        string `json:"Date,omitempty"`
}

// MustSign tells whether a method's messages are signed: those that have a body.
func MustSign(method string) bool {
	return method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch
}

// Sign adds the three headers of a signature to h. uri begins with the resource (fspiop.ResourceURI); body are the bytes that will be
// sent; the source, and destination and date when they are sent, must stand in h already and not change afterwards. RSA keys of at
// least 2048 bits sign RS256, keys on P-256 ES256; the error says why another key or a header without source cannot.
func Sign(key crypto.Signer, method, uri string, h http.Header, body []byte) error {
	if !strings.HasPrefix(uri, "/") || h.Get(fspiop.HeaderSource) == "" {
		return fmt.Errorf("JWS: to sign, a path from the resource on and the header FSPIOP-Source are needed")
	}
	algorithm, err := signingAlgorithm(key.Public())
	if err != nil {
		return err
	}
	headers := map[jose.HeaderKey]any{"FSPIOP-URI": uri, "FSPIOP-HTTP-Method": method}
	for _, name := range []string{"FSPIOP-Source", "FSPIOP-Destination", "Date"} {
		if value := h.Get(name); value != "" {
			headers[jose.HeaderKey(name)] = value
		}
	}
	compact, err := signDetached(jose.SigningKey{Algorithm: algorithm, Key: cryptosigner.Opaque(key)}, headers, body)
	if err != nil {
		return fmt.Errorf("JWS: %w", err)
	}
	protectedHeader, signature, _ := strings.Cut(compact, "..")
	h.Set(fspiop.HeaderURI, uri)
	h.Set(fspiop.HeaderMethod, method)
	h.Set(fspiop.HeaderSignature, `{"signature":"`+signature+`","protectedHeader":"`+protectedHeader+`"}`)
	return nil
}

func signingAlgorithm(key crypto.PublicKey) (jose.SignatureAlgorithm, error) {
	switch k := key.(type) {
	case *rsa.PublicKey:
		if k.N.BitLen() < minRSABits {
			return "", fmt.Errorf("JWS: the RSA key has %d bits, %d are needed", k.N.BitLen(), minRSABits)
		}
		return jose.RS256, nil
	case *ecdsa.PublicKey:
		if k.Curve != elliptic.P256() {
			return "", errors.New("JWS: keys on curves other than P-256 have no algorithm here")
		}
		return jose.ES256, nil
	}
	return "", fmt.Errorf("JWS: keys of type %T have no algorithm here", key)
}

// signDetached returns the compact serialization without the payload: HEADER..SIGNATURE.
func signDetached(key jose.SigningKey, headers map[jose.HeaderKey]any, payload []byte) (string, error) {
	signer, err := jose.NewSigner(key, &jose.SignerOptions{ExtraHeaders: headers})
	if err != nil {
		return "", err
	}
	signed, err := signer.Sign(payload)
	if err != nil {
		return "", err
	}
	return signed.DetachedCompactSerialize()
}

// Verify checks a message's signature: method and requestURI are those of the request line, requestURI without any prefix of ours
// (fspiop.ResourceURI), body the bytes as they came. A body that a switch wrote again is also taken when its canonical form is what
// was signed. The error is an *Error; AsProblem answers it.
func Verify(keys Keys, method, requestURI string, h http.Header, body []byte) error {
	compact, p, err := read(h)
	if err != nil {
		return err
	}
	if err := compare(p, method, requestURI, h); err != nil {
		return err
	}
	candidates := keys.Keys(p.Source)
	if len(candidates) == 0 {
		return refuse(UnknownSource, "there is no public key of %q", fspiop.Shorten(p.Source, 32))
	}
	if !slices.Contains(algorithms, jose.SignatureAlgorithm(p.Alg)) {
		return refuse(InvalidAlgorithm, "the algorithm %q is not one of RS256, RS384, RS512, ES256", fspiop.Shorten(p.Alg, 16))
	}
	candidates = slices.DeleteFunc(slices.Clone(candidates), func(key crypto.PublicKey) bool { return !fits(p.Alg, key) })
	if len(candidates) == 0 {
		return refuse(InvalidAlgorithm, "the algorithm %s is not that of the key of %q", p.Alg, fspiop.Shorten(p.Source, 32))
	}
	signed, err := jose.ParseSignedCompact(compact, algorithms)
	if err != nil {
		return refuse(Malformed, "the protected header is not that of a JWS")
	}
	verifies := func(payload []byte) bool {
		return slices.ContainsFunc(candidates, func(key crypto.PublicKey) bool { return signed.DetachedVerify(payload, key) == nil })
	}
	if verifies(body) {
		return nil
	}
	if text, err := canonical.JSON(body); err == nil && !bytes.Equal(text, body) && verifies(text) {
		return nil
	}
	return refuse(InvalidSignature, "the signature is not that of this message")
}

// algorithms are those that the API allows and ES256, which the reference library takes too.
var algorithms = []jose.SignatureAlgorithm{jose.RS256, jose.RS384, jose.RS512, jose.ES256}

// fits tells whether a key can have made a signature of this algorithm.
func fits(alg string, key crypto.PublicKey) bool {
	switch k := key.(type) {
	case *rsa.PublicKey:
		return strings.HasPrefix(alg, "RS") && k.N.BitLen() >= minRSABits
	case *ecdsa.PublicKey:
		return alg == "ES256" && k.Curve == elliptic.P256()
	}
	return false
}

// read returns the signature in the compact serialization, without its payload, and its protected header.
func read(h http.Header) (compact string, p protected, err error) {
	value := h.Get(fspiop.HeaderSignature)
	if value == "" || h.Get(fspiop.HeaderURI) == "" || h.Get(fspiop.HeaderMethod) == "" {
		return "", p, refuse(Incomplete, "fspiop-signature, fspiop-uri and fspiop-http-method are needed, all three")
	}
	var w wire
	if err := json.Unmarshal([]byte(value), &w); err != nil {
		return "", p, refuse(Malformed, "fspiop-signature is not {\"signature\":…,\"protectedHeader\":…}")
	}
	head, err := base64.RawURLEncoding.DecodeString(w.ProtectedHeader)
	if err != nil {
		return "", p, refuse(Malformed, "the protected header is not base64url")
	}
	if err := json.Unmarshal([]byte(decodeLatin1(string(head))), &p); err != nil {
		return "", p, refuse(Malformed, "the protected header is not a JSON object of strings")
	}
	signature, err := base64.RawURLEncoding.DecodeString(w.Signature)
	if err != nil || len(signature) == 0 {
		return "", p, refuse(Malformed, "the signature is not base64url")
	}
	return w.ProtectedHeader + ".." + w.Signature, p, nil
}

// decodeLatin1 returns a text that is not UTF-8 as the Latin-1 that it is. The reference library writes the protected header and the
// HTTP headers so, and the lookup service does not escape a party's id in FSPIOP-URI.
func decodeLatin1(text string) string {
	if utf8.ValidString(text) {
		return text
	}
	runes := make([]rune, len(text))
	for i := range runes {
		runes[i] = rune(text[i])
	}
	return string(runes)
}

// compare holds what was signed against what was sent, headers and request line alike.
func compare(p protected, method, requestURI string, h http.Header) error {
	uri, verb := decodeLatin1(h.Get(fspiop.HeaderURI)), h.Get(fspiop.HeaderMethod)
	switch {
	case p.URI == "" || p.URI != uri:
		return refuse(OtherURI, "fspiop-uri is not the one that was signed")
	case !sameURI(uri, requestURI):
		return refuse(OtherURI, "fspiop-uri is not the address of the request")
	case p.Method == "" || p.Method != verb:
		return refuse(OtherMethod, "fspiop-http-method is not the one that was signed")
	case verb != method:
		return refuse(OtherMethod, "fspiop-http-method is not the method of the request")
	case p.Source == "":
		return refuse(OtherSource, "the protected header names no source")
	case p.Source != h.Get(fspiop.HeaderSource):
		return refuse(OtherSource, "fspiop-source is not the one that signed")
	case p.Destination == "" && h.Get(fspiop.HeaderDestination) != "":
		return refuse(OtherDestination, "fspiop-destination was not signed")
	case p.Destination != "" && h.Get(fspiop.HeaderDestination) == "":
		return refuse(OtherDestination, "fspiop-destination was signed and is missing")
	case p.Destination != h.Get(fspiop.HeaderDestination):
		return refuse(OtherDestination, "fspiop-destination is not the one that was signed")
	case p.Date != "" && p.Date != h.Get("Date"):
		return refuse(OtherDate, "the header date is not the one that was signed")
	}
	return nil
}

// sameURI compares paths segment by segment: a switch may escape differently (+ and %2B in a phone number), nothing else.
func sameURI(a, b string) bool {
	if a == b {
		return true
	}
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	if len(x) != len(y) {
		return false
	}
	for i := range x {
		s, err := url.PathUnescape(x[i])
		t, err2 := url.PathUnescape(y[i])
		if errors.Join(err, err2) != nil || s != t {
			return false
		}
	}
	return true
}
