package config

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const (
	bankRail  = `rails: [{id: r, kind: iso20022, %s}]`
	paybill   = `rails: [{id: r, kind: mpesa, url: "https://m.example", c2b: true, %s}]`
	inAScheme = `scheme: mojaloop, mojaloop: {hub: "%s", %s}`
)

// unsafeTenants have the line that each lacks. It is empty for a safe one.
var unsafeTenants = map[string]string{
	fmt.Sprintf(inAScheme, "https://s.example", "verifyKeys: k"):                                          "add signKey: FILE",
	fmt.Sprintf(inAScheme, "http://127.0.0.1:1", "signKey: k"):                                            "add verifyKeys: FOLDER",
	fmt.Sprintf(inAScheme, "https://s.example", "signKey: k, verifyKeys: k"):                              "",
	fmt.Sprintf(inAScheme, "https://s.example", `signKey: k, connectionManager: {url: "https://m.test"}`): "",
	fmt.Sprintf(inAScheme, "https://s.example", "unsigned: true"):                                         "",
	fmt.Sprintf(inAScheme, "http://s.example", "unsigned: true"):                                          "mojaloop.hub is not encrypted",

	fmt.Sprintf(bankRail, "portal: true"):                                    "add pgp: {sign: true, verify: true",
	fmt.Sprintf(bankRail, "portal: true, pgp: {sign: true, bankKeys: [k]}"):  "pgp.verify are required",
	fmt.Sprintf(bankRail, "portal: true, pgp: {verify: true}"):               "pgp.verify are required",
	fmt.Sprintf(bankRail, "portal: true, pgp: {sign: false, verify: false}"): "",

	fmt.Sprintf(paybill, "passkey: p"):                            "add initiator and securityCredential, or sources:",
	fmt.Sprintf(paybill, "sources: []"):                           "add initiator",
	fmt.Sprintf(paybill, "passkey: p, initiator: i"):              "add pullFrom",
	fmt.Sprintf(paybill, "passkey: p, initiator: i, pullFrom: t"): "",
	fmt.Sprintf(paybill, "initiator: i"):                          "",
	fmt.Sprintf(paybill, "sources: [192.0.2.0/24]"):               "",

	`signature: {key: k.pem}`:                           "add mode: jws",
	`callbacks: {private: true}`:                        "add hosts: [HOST]",
	`callbacks: {private: true, hosts: [shop.example]}`: "",

	`accountSystem: {kind: fineract, url: "HTTP://core.example"}`:                   "a.accountSystem.url is not encrypted",
	`accountSystems: [{id: b, kind: http, url: "http://core.example"}]`:             "a.accountSystems.b.url is not encrypted",
	`directory: {url: "https://d.example", oauth: {tokenUrl: "http://d.example"}}`:  "oauth.tokenUrl is not encrypted",
	`rails: [{id: r, kind: mtn, url: "http://m.example/?@localhost"}]`:              "a.rails.r.url is not encrypted",
	`rails: [{id: r, kind: http, url: "{{secrets.ADDRESS}}"}]`:                      `plaintextHosts: ["HOST"]`,
	`rails: [{id: r, kind: http, url: "http://Listed.example:81"}]`:                 "",
	`rails: [{id: r, kind: http, url: "http://[::1]:81"}]`:                          "",
	`accountSystem: {url: "postgres://hub@localhost:1,db.example:2/books"}`:         "add sslmode=verify-full",
	`accountSystem: {url: "postgres://hub@localhost/books?host=db.example"}`:        "add sslmode=verify-full",
	`accountSystem: {url: "postgres://hub@postgres:5432/books?sslmode=disable"}`:    "",
	`accountSystem: {url: "postgres:///books?host=/run/postgresql&search_path=ab"}`: "",
}

func loadTenant(tenant string, isDev bool) (*Loaded, error) {
	return Load(Sources{Simulators: isDev, Environ: []string{
		"PAYHUB_SCHEME_LISTEN=127.0.0.1:0", "PAYHUB_CONNECTORS_PLAINTEXT_HOSTS=[listed.example]",
		"PAYHUB_HUB_TENANTS=[{id: a, " + tenant + "}]",
	}})
}

func expectLine(t *testing.T, settings string, err error, want string) {
	t.Helper()
	if text := fmt.Sprint(err); (err == nil) != (want == "") || !strings.Contains(text, want) || strings.Contains(text, "canary") {
		t.Errorf("%s: %v, want %q", settings, err, want)
	}
}

func TestAnUnsafeCounterpartStopsAFileAndOnlyItsTenantIfItIsStored(t *testing.T) {
	t.Setenv(EnvSecrets+"ADDRESS", "http://canary.example")
	node, err := loadTenant("scheme: local", false)
	if err != nil {
		t.Fatal(err)
	}
	for tenant, want := range unsafeTenants {
		_, err := loadTenant(tenant, false)
		expectLine(t, tenant, err, want)

		stored, err := DecodeDocument("hub: {tenants: [{id: a, " + tenant + "}, other]}")
		if err != nil {
			t.Fatal(err)
		}
		upgraded, err := node.WithDocument(stored)
		if err != nil || upgraded.Outdated["other"] != nil {
			t.Fatalf("%s stops the node, or another tenant: %v", tenant, err)
		}
		expectLine(t, "stored "+tenant, upgraded.CheckUpToDate(), want)
	}
}

func TestDevSkipsSignaturesOnlyOnLoopback(t *testing.T) {
	for tenant, want := range map[string]string{
		`scheme: mojaloop`: "",
		fmt.Sprintf(inAScheme, "http://127.0.0.1:1", "fspId: a"):      "",
		fmt.Sprintf(inAScheme, "https://s.example", "fspId: a"):       "add signKey",
		fmt.Sprintf(bankRail, "portal: true"):                         "",
		fmt.Sprintf(bankRail, `sftp: {address: "[::1]:22"}`):          "",
		fmt.Sprintf(bankRail, `sftp: {address: "bank.example:22"}`):   "add pgp",
		fmt.Sprintf(bankRail, `https: {url: "https://bank.example"}`): "add pgp",
		`gsma: {url: "http://wallets.example"}`:                       `connectors: {plaintextHosts: ["wallets.example"]}`,
	} {
		_, err := loadTenant(tenant, true)
		expectLine(t, tenant, err, want)
	}
}

func TestTheCounterpartsOfANodeNeedTLSAndNames(t *testing.T) {
	const listed = "\nconnectors: {plaintextHosts: [far.example]}"
	for _, file := range []string{
		`callbacks: {url: "http://far.example"}`,
		`hub: {peers: [{name: b, url: "http://far.example"}]}`,
		`tracing: {endpoint: "http://far.example:4318"}`,
		`backup: {store: "s3://backups/hub?endpoint=http://far.example:9000"}`,
		`exporters: [{kind: elasticsearch, url: "http://127.0.0.1:1, http://far.example"}]`,
		`exporters: [{kind: kafka, brokers: ["localhost:1", "far.example:9092"]}]`,
		`exporters: [{kind: kafka, brokers: ["other.example:9092"], tls: {}, registry: {url: "http://far.example"}}]`,
	} {
		_, err := load(t, file, nil, nil)
		expectLine(t, file, err, `plaintextHosts: ["far.example"]`)
		_, err = load(t, file+listed, nil, nil)
		expectLine(t, file+listed, err, "")
	}
	for file, want := range map[string]string{
		`operations: {store: "postgres://hub:canary@far.example/hub"}`:  "add sslmode=verify-full",
		`scheme: {security: {cert: c, key: k, ca: a}}`:                  "add names: [",
		`scheme: {security: {cert: c, key: k, ca: a, names: [switch]}}`: "",
	} {
		_, err := load(t, file, nil, nil)
		expectLine(t, file, err, want)
	}
}

func TestASecretStaysWithItsHosts(t *testing.T) {
	document := func(tenant string) Document {
		d, err := DecodeDocument("hub: {tenants: [{id: a, " + tenant + "}]}")
		if err != nil {
			t.Fatal(err)
		}
		return d
	}
	const core = `accountSystem: {url: "https://core.example/v1", password: "{{secrets.CORE}}"}`
	for next, host := range map[string]string{
		strings.Replace(core, "v1", "v2", 1):                                               "",
		`accountSystem: {url: "https://new.example", password: "{{secrets.NEW}}"}`:         "",
		core + `, directory: {url: "https://d.example"}`:                                   "",
		strings.Replace(core, "core.", "new.", 1):                                          "new.example",
		strings.Replace(core, "url:", `oauth: {tokenUrl: "https://t.example"}, url:`, 1):   "t.example",
		core + `, rails: [{id: r, kind: http, url: "https://u:{{secrets.CORE}}@r.test/"}]`: "r.test",
		`accountSystem: {url: "postgres://u:{{secrets.CORE}}@core.example/b?host=db"}`:     "core.example,db",
	} {
		var want []string
		if host != "" {
			want = []string{"the secret CORE would be used with " + host}
		}
		if got := document(core).MovedSecrets(document(next), Kinds{}); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", next, got, want)
		}
	}
}
