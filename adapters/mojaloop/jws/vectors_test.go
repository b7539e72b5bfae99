package jws

import (
	"bytes"
	"crypto"
	"crypto/rsa"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/internal/platform/canonical"
	"github.com/payhub/payhub/internal/platform/libcrypto"
)

// vectors are messages signed by Mojaloop's reference library, and what it said of changed ones: a few are kept here, all of them are
// beside the repository. The key is the public sample of RFC 7515 A.2.
type vectors struct {
	JWS struct {
		Key struct {
			JWK    map[string]string
			Public string `json:"public_spki_pem"`
		}
		InsertionOrder generation `json:"insertion_order"`
		SortedKeys     generation `json:"sorted_keys"`
	} `json:"jws"`
}

type generation struct {
	Cases   []message
	Results []struct {
		What   string
		Result any
	} `json:"validator_results"`
}

type message struct {
	Name, Method, URI string
	HeadersIn         map[string]string `json:"headers_in"`
	BodyIn            json.RawMessage   `json:"body_in"`
	BodyOnWire        string            `json:"body_on_wire"`
	HeadersOut        map[string]string `json:"headers_out"`
	Protected         string            `json:"protected_header_json"`
	Signature         string
}

func (m message) headers() http.Header {
	h := http.Header{}
	for name, value := range m.HeadersIn {
		h.Set(name, value)
	}
	return h
}

func (m message) signedHeaders() http.Header {
	h := m.headers()
	for name, value := range m.HeadersOut {
		h.Set(name, value)
	}
	return h
}

func eachVectors(t *testing.T, test func(t *testing.T, v vectors, key *rsa.PrivateKey, keys Static)) {
	for name, path := range map[string]string{
		"kept": filepath.Join("testdata", "vectors.json"),
		"all":  filepath.Join("..", "..", "..", "..", "shared", "reference", "mojaloop-vectors.json"),
	} {
		t.Run(name, func(t *testing.T) {
			text, err := os.ReadFile(path)
			if os.IsNotExist(err) && name == "all" {
				t.Skip("the full vectors are absent: ../shared/reference/mojaloop-vectors.json")
			}
			if err != nil {
				t.Fatal(err)
			}
			var v vectors
			if err := json.Unmarshal(text, &v); err != nil {
				t.Fatal(err)
			}
			key := sampleKey(t, v)
			public, err := ParsePublicKeys([]byte(v.JWS.Key.Public))
			if err != nil || !key.PublicKey.Equal(public[0]) {
				t.Fatalf("the public key: %v", err)
			}
			test(t, v, key, Static{"payerfsp": public, "payeefsp": public})
		})
	}
}

func sampleKey(t testing.TB, v vectors) *rsa.PrivateKey {
	number := func(name string) *big.Int {
		raw, err := base64.RawURLEncoding.DecodeString(v.JWS.Key.JWK[name])
		if err != nil {
			t.Fatal(err)
		}
		return new(big.Int).SetBytes(raw)
	}
	key := &rsa.PrivateKey{
		PublicKey: rsa.PublicKey{N: number("n"), E: int(number("e").Int64())},
		D:         number("d"), Primes: []*big.Int{number("p"), number("q")},
	}
	key.Precompute()
	return key
}

// We sign the same protected header as the reference, with its members in another order. crypto/rsa checks our signature.
func TestMessagesOfTheReferenceLibrary(t *testing.T) {
	eachVectors(t, func(t *testing.T, v vectors, key *rsa.PrivateKey, keys Static) {
		for order, g := range map[string]generation{"insertion order": v.JWS.InsertionOrder, "sorted": v.JWS.SortedKeys} {
			for _, c := range g.Cases {
				t.Run(order+"/"+c.Name, func(t *testing.T) {
					body := []byte(c.BodyOnWire)
					uri := fspiop.ResourceURI(c.URI)
					if uri != c.HeadersOut["fspiop-uri"] {
						t.Errorf("uri %s, want %s", uri, c.HeadersOut["fspiop-uri"])
					}
					if err := Verify(keys, c.Method, uri, c.signedHeaders(), body); err != nil {
						t.Errorf("the reference's signature: %v", err)
					}
					for _, signer := range []crypto.Signer{key, libcrypto.Signer(key)} {
						h := c.headers()
						if err := Sign(signer, c.Method, uri, h, body); err != nil {
							t.Fatal(err)
						}
						var w wire
						if err := json.Unmarshal([]byte(h.Get(fspiop.HeaderSignature)), &w); err != nil {
							t.Fatal(err)
						}
						head, _ := base64.RawURLEncoding.DecodeString(w.ProtectedHeader)
						got, _ := canonical.JSON(head)
						if want, err := canonical.JSON([]byte(c.Protected)); err != nil || string(got) != string(want) {
							t.Errorf("%T signed %s\nwant %s (%v)", signer, got, want, err)
						}
						digest := sha256.Sum256(signingInput(w.ProtectedHeader, body))
						signature, _ := base64.RawURLEncoding.DecodeString(w.Signature)
						if err := rsa.VerifyPKCS1v15(&key.PublicKey, crypto.SHA256, digest[:], signature); err != nil {
							t.Errorf("the signature of %T: %v", signer, err)
						}
					}
					if order == "sorted" {
						if text, err := canonical.JSON(c.BodyIn); err != nil || string(text) != c.BodyOnWire {
							t.Errorf("canonical %s, %v\nwant %s", text, err, c.BodyOnWire)
						}
					}
				})
			}
		}
	})
}

// What a validator of the reference library, which gets the parsed body, says of a changed message is what we say of the bytes, with
// these exceptions. We check what was sent, as the API says, where it writes the body again first; and we take RS512, as the API does.
func TestOutcomesOfTheReferencesValidator(t *testing.T) {
	differently := map[string]string{
		"sorted/signed over compact JSON in INSERTION order (keys not sorted), validator given the parsed object": "the bytes that came are those that were signed",
		"insertion/signed over pretty-printed JSON, validator given the parsed object":                            "the bytes that came are those that were signed",
		"sorted/signed over pretty-printed JSON, validator given the parsed object":                               "the bytes that came are those that were signed",
		"insertion/RS512 (allowed by the specification)":                                                          "the API allows it",
		"sorted/RS512 (allowed by the specification)":                                                             "the API allows it",
	}
	eachVectors(t, func(t *testing.T, v vectors, key *rsa.PrivateKey, keys Static) {
		for order, g := range map[string]generation{"insertion": v.JWS.InsertionOrder, "sorted": v.JWS.SortedKeys} {
			if len(g.Results) != 14 {
				t.Fatalf("%d outcomes", len(g.Results))
			}
			for _, row := range g.Results {
				name := order + "/" + row.What
				h, body, want := change(t, row.What, g.Cases[0], key)
				err := Verify(keys, http.MethodPost, "/quotes", h, body)
				accepted := row.Result == true
				if _, exception := differently[name]; exception {
					accepted = !accepted
				}
				var refused *Error
				if errors.As(err, &refused); accepted != (err == nil) || refused != nil && want != "" && refused.Reason != want {
					t.Errorf("%s: %v; the reference says %v", name, err, row.Result)
				}
			}
		}
	})
}

// change does to a message what a row of the outcomes says, and names the reason of a refusal.
func change(t *testing.T, what string, m message, key *rsa.PrivateKey) (h http.Header, body []byte, reason Reason) {
	h, body = m.signedHeaders(), []byte(m.BodyOnWire)
	sign := func(text []byte) {
		h = m.headers()
		if err := Sign(key, http.MethodPost, "/quotes", h, text); err != nil {
			t.Fatal(err)
		}
		body = text
	}
	switch what {
	case "unchanged, body as parsed object":
	case "body key order changed by the transport (parsed object, other insertion order)":
		sorted, inserted := `{"amount":"100","currency":"USD"}`, `{"currency":"USD","amount":"100"}`
		body = []byte(strings.NewReplacer(sorted, inserted, inserted, sorted).Replace(m.BodyOnWire))
		if bytes.Equal(body, []byte(m.BodyOnWire)) || !json.Valid(body) {
			t.Fatalf("no other order: %s", body)
		}
		reason = InvalidSignature
	case "amount changed":
		body, reason = []byte(strings.Replace(m.BodyOnWire, `"100"`, `"101"`, 1)), InvalidSignature
	case "fspiop-source header changed to an unknown fsp":
		h.Set(fspiop.HeaderSource, "other")
		reason = OtherSource
	case "fspiop-destination header changed":
		h.Set(fspiop.HeaderDestination, "other")
		reason = OtherDestination
	case "fspiop-destination header removed":
		h.Del(fspiop.HeaderDestination)
		reason = OtherDestination
	case "date header changed":
		h.Set("Date", "Tue, 23 May 2017 21:12:32 GMT")
		reason = OtherDate
	case "fspiop-uri header changed":
		h.Set(fspiop.HeaderURI, "/transfers")
		reason = OtherURI
	case "fspiop-http-method header changed":
		h.Set(fspiop.HeaderMethod, "PUT")
		reason = OtherMethod
	case "fspiop-signature missing":
		h.Del(fspiop.HeaderSignature)
		reason = Incomplete
	case "signed over compact JSON in INSERTION order (keys not sorted), validator given the parsed object":
		var compact bytes.Buffer
		if err := json.Compact(&compact, m.BodyIn); err != nil {
			t.Fatal(err)
		}
		sign(compact.Bytes())
	case "signed over compact JSON with keys SORTED, validator given the parsed object":
		text, err := canonical.JSON(m.BodyIn)
		if err != nil {
			t.Fatal(err)
		}
		sign(text)
	case "signed over pretty-printed JSON, validator given the parsed object":
		var pretty bytes.Buffer
		if err := json.Indent(&pretty, m.BodyIn, "", "  "); err != nil {
			t.Fatal(err)
		}
		sign(pretty.Bytes())
	case "RS512 (allowed by the specification)":
		signWith(t, key, crypto.SHA512, strings.Replace(m.Protected, "RS256", "RS512", 1), h, body)
	default:
		t.Fatalf("no such row: %s", what)
	}
	return h, body, reason
}

// signingInput is what a signature covers (RFC 7515 §5.1).
func signingInput(protectedHeader string, body []byte) []byte {
	return []byte(protectedHeader + "." + base64.RawURLEncoding.EncodeToString(body))
}

// signWith signs with any protected header, as another implementation might.
func signWith(t testing.TB, key *rsa.PrivateKey, hash crypto.Hash, head string, h http.Header, body []byte) {
	protectedHeader := base64.RawURLEncoding.EncodeToString([]byte(head))
	digest := hash.New()
	digest.Write(signingInput(protectedHeader, body))
	signature, err := rsa.SignPKCS1v15(nil, key, hash, digest.Sum(nil))
	if err != nil {
		t.Fatal(err)
	}
	h.Set(fspiop.HeaderSignature, `{"protectedHeader":"`+protectedHeader+`","signature":"`+base64.RawURLEncoding.EncodeToString(signature)+`"}`)
}
