package config

import (
	"fmt"
	"reflect"
	"strings"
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
	type custom struct {
		PIN     int               `koanf:"pin"`
		Headers map[string]string `koanf:"headers"`
		SortKey string            `koanf:"sortKey" setting:"public"`
		Live    bool              `koanf:"live"`
	}
	acme := map[string]reflect.Type{"acme": reflect.TypeFor[custom]()}
	for setting, rejected := range map[string]bool{
		`accountSystem: {password: 1234}`:                                   true,
		`AccountSystem: {PASSWORD: 1234}`:                                   true,
		`accountSystems: [{id: b, kind: blnk, password: 1234}]`:             true,
		`accountSystems: [{id: b, kind: http, url: "https://b", match: a}]`: false,
		`accountSystem: {pasword: 1234}`:                                    true,
		`accountSystem: {password: "1234{{secrets.A}}"}`:                    true,
		`accountSystem: {url: "postgres://hub:1234@db/books"}`:              true,
		`accountSystem: {url: "postgres://hub:1234/5@db/books"}`:            true,
		`accountSystem: {url: "postgres://hub:1234@{{secrets.A}}/b"}`:       true,
		`accountSystem: {url: "postgres://db/books?password=1234"}`:         true,
		`accountSystem: {url: "host=db password=1234"}`:                     true,
		`accountSystem: {url: "https://1234@core.example"}`:                 true,
		`accountSystem: {url: "https://core.example?code=1234"}`:            true,
		`accountSystem: {kind: acme, pin: 1234}`:                            true,
		`rails: [{id: a, incomingKeys: [1234]}]`:                            true,
		`rails: [{id: a, kind: acme, headers: {X-Auth: 1234}}]`:             true,
		`rails: [{id: a, kind: unknown, scopes: [1234]}]`:                   true,
		`rails: [{id: a, kind: acme, pin: "{{secrets.A}}"}]`:                false,
		`rails: [{id: a, kind: acme, sortKey: name, live: true}]`:           false,
		`accountSystem: {url: "postgres://hub:{{secrets.A}}@db/b"}`:         false,
		`accountSystem: {url: "postgres://hub@a:1,b:2/b?sslmode=require"}`:  false,
		`accountSystem: {tls: {key: a.pem}, timeout: 5s}`:                   false,
		`accountSystem: {paymentTypes: {turkey: 1}}`:                        false,
		`reconciliation: {accountCodes: {"rail:turkey": "1"}}`:              false,
	} {
		d, _, err := ParseDocument("file", []byte("hub.tenants: [{id: a, "+setting+"}]"))
		if err != nil {
			t.Fatal(err)
		}
		kinds := Kinds{AccountSystems: acme, Rails: acme}
		if err = d.CheckSecrets(kinds); (err != nil) != rejected {
			t.Errorf("%s: %v", setting, err)
		}
		if shown := fmt.Sprint(err, d.Diff(nil, kinds)); strings.Contains(shown, "1234") {
			t.Errorf("%s: the secret is shown in %s", setting, shown)
		}
	}
}
