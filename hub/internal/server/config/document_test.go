package config

import (
	"reflect"
	"testing"
)

func TestADocumentIsStoredAsItWasWritten(t *testing.T) {
	const text = `hub.tenants:
  - greenbank
  - {id: "007", a: 1.10, b: 00123, c: 600000, d: "^L(\\d+)<&>$ é 😀", e: [true, "true", null], f: "x\ny", g: 5s, h: "{{secrets.A}}"}`
	written, _, err := ParseDocument("file", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	if stored, err := DecodeDocument(written.String()); err != nil || !reflect.DeepEqual(stored, written) {
		t.Errorf("got %#v, %v\nwant %#v", stored, err, written)
	}
}

func TestADocumentHoldsNoSecret(t *testing.T) {
	for setting, rejected := range map[string]bool{
		`accountSystem: {password: 1234}`:                            true,
		`accountSystem: {url: "postgres://hub:word@db/books"}`:       true,
		`accountSystem: {url: "postgres://db/books?password=word"}`:  true,
		`rails: [{id: a, incomingKeys: [word]}]`:                     true,
		`rails: [{id: a, passkey: word}]`:                            true,
		`accountSystem: {url: "postgres://hub:{{secrets.A}}@db/b"}`:  false,
		`accountSystem: {tls: {key: a.pem}, oauth: {tokenUrl: url}}`: false,
		`accountSystem: {paymentTypes: {turkey: 1}}`:                 false,
	} {
		if _, _, err := ParseDocument("file", []byte("hub.tenants: [{id: a, "+setting+"}]")); (err != nil) != rejected {
			t.Errorf("%s: %v", setting, err)
		}
	}
}
