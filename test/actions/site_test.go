//go:build integration || slow

package actions

import (
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// The ports of a site's node, on the network in memory.
const (
	firstPort   = "20000"
	grpcAddress = "127.0.0.1:20000"
	httpAddress = "127.0.0.1:20001"
)

var administrator = member("administrator")

// site is what payhub init writes for one node on PostgreSQL, with its TLS, its roles and its approvals. The node runs on the fake
// clock. The server is a real one, and that clock stands still while a query is under way.
type site struct {
	dir, database string
	node          *hubtest.Hub
	// credentials has an API key or the name of a certificate's file, by the first group of a user.
	credentials map[string]string
	clients     map[string]*http.Client
}

// tariff charges every payer and every payee 0.50, so that a preview has fees to get wrong.
const tariff = `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="fees" name="Tariff" namespace="t">
<decision id="tariff" name="Tariff"><decisionTable id="table"><input id="in"><inputExpression id="role" typeRef="string"><text>role</text>
</inputExpression></input><output id="fee" name="fee" typeRef="number"/><rule id="all"><inputEntry id="any"><text>-</text></inputEntry>
<outputEntry id="flat"><text>0.5</text></outputEntry></rule></decisionTable></decision></definitions>`

const greenbankSettings = `suspenseAccounts: {USD: green-suspense}
      fees: {accounts: {USD: green-fees}, maxFlat: {USD: "1.00"}}
      callbacks: {private: true, hosts: [127.0.0.1]}`

const feeHooks = "hooks: {payer: {fees: {decision: tariff}}, payee: {fees: {decision: tariff}}}"

// install starts a site on an empty database, with the customers that payhub dev has.
func install(t *testing.T, cases []actionCase, database string) *hub {
	h := &hub{test: t, site: &site{dir: t.TempDir(), database: database, clients: map[string]*http.Client{}}}
	h.keyFile = h.site.path("node-0/api-keys.json")
	var rails []string
	for _, c := range cases {
		if c.rail == fileRail {
			rails = append(rails, fmt.Sprintf(portalRail, c.name))
		} else if c.rail != "" {
			rails = append(rails, h.railSettings(c.name, c.rail))
		}
	}
	h.flags = []string{"--callbacks.url", hubtest.NewServer(t, http.NotFoundHandler()).URL} // It is only registered.
	time.Sleep(9 * time.Hour)                                                               // A payment near midnight may be on either day.
	t.Cleanup(h.stopNode)
	h.play("the installation", func(s *scene) {
		s.initialise(greenbankSettings, grantsFor(cases), "rails: ["+strings.Join(rails, ", ")+"]")
		if cases[0].hub == sharedHub {
			s.openCustomers()
		} else {
			s.startNode()
			s.openAccount("greenbank", "green-suspense", "ALIAS", "green-suspense")
		}
	})
	if t.Failed() {
		t.FailNow()
	}
	return h
}

func (s *site) path(name string) string { return filepath.Join(s.dir, name) }

func (s *scene) read(name string) string {
	text, err := os.ReadFile(s.hub.site.path(name))
	s.must(err)
	return string(text)
}

// write returns the path of a new file in the site's folder.
func (s *scene) write(name, content string) string {
	s.must(os.WriteFile(s.hub.site.path(name), []byte(content), 0o600))
	return s.hub.site.path(name)
}

// initialise follows the README that payhub init writes, and adds the keys of two programs.
func (s *scene) initialise(greenbank ...string) {
	site := s.hub.site
	s.run("", "init", site.dir, "--nodes", "1", "--tenants", "greenbank,bluebank", "--first-port", firstPort, "--postgres", site.database)
	s.sql(s.read("schemas.sql"))
	s.write("node-0/payhub.yaml", s.settingsWith(greenbank...))
	site.credentials = map[string]string{
		"operator": "users/operator", "approver": "users/approver", "administrator": "users/admin",
		client.groups[0]: regexp.MustCompile(`phk_\w+`).FindString(s.read("tenants/greenbank.env")),
	}
	for _, role := range []string{"hub", "connector"} {
		site.credentials[role] = strings.TrimSpace(s.run("", "apikey", "create", role, "--role", role, "--file", s.hub.keyFile).Out)
	}
}

// settingsWith returns the node's configuration with further lines for greenbank.
func (s *scene) settingsWith(lines ...string) string {
	const indent, next = "\n      ", "accountSystem:"
	return strings.Replace(s.read("node-0/payhub.yaml"), next, strings.Join(append(lines, next), indent), 1)
}

func (s *scene) openCustomers() {
	s.write("node-0/payhub.yaml", s.settingsWith(feeHooks))
	s.startNode()
	engine := s.dial()
	defer engine.Close()
	_, err := engine.Deploy(s.Context(), sdk.Resource{Name: "tariff.dmn", Content: []byte(tariff)})
	s.must(err)
	s.openAccount("greenbank", "green-suspense", "ALIAS", "green-suspense")
	s.openAccount("greenbank", "green-fees", "ALIAS", "green-fees")
	s.openAccount("greenbank", "green-shop", "ACCOUNT_ID", "green-shop")
	s.openAccount("greenbank", "green-1", "MSISDN", dev.Payer)
	s.openAccount("bluebank", "blue-1", "MSISDN", dev.Payee)
	for _, account := range []string{"green-1", "green-shop"} { // A shop refunds more than it has got after its fee.
		s.act(withReason(accounts+"/"+account+"/fund", `"amount":{"amount":"1000","currency":"USD"}`, `"reference":"`+account+`"`))
	}
}

func (s *scene) openAccount(tenant, id, aliasType, alias string) {
	const fields = `"account":%q,"displayName":"A Holder","currency":"USD","aliases":[{"partyIdType":%q,"partyIdentifier":%q}]`
	s.act(withReason("/api/v1/ledgers/"+tenant+"/accounts", fmt.Sprintf(fields, id, aliasType, alias)))
}

func (s *scene) sql(statements string) {
	s.Helper()
	conn, err := pgx.Connect(s.Context(), s.hub.site.database)
	s.must(err)
	defer conn.Close(s.Context())
	_, err = conn.Exec(s.Context(), statements)
	s.must(err)
}

// startNode runs the command of start.sh.
func (s *scene) startNode() {
	site := s.hub.site
	log, err := os.OpenFile(site.path("node.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	s.must(err)
	s.Cleanup(func() { log.Close() })
	site.node = hubtest.Start(append([]string{"server", "--config", site.path("node-0/payhub.yaml")}, s.hub.flags...), log)
	for range 60 {
		time.Sleep(time.Second)
		if s.attempt("users/admin", "health", "--ready").Code == 0 {
			return
		}
	}
	s.Fatalf("the node is not ready; its log:\n%s", s.read("node.log"))
}

func (h *hub) stopNode() {
	if node := h.site.node; node != nil && node.Stop() != 0 {
		h.test.Error("the node has ended with an error")
	}
	h.site.node = nil
	for _, c := range h.site.clients {
		c.CloseIdleConnections()
	}
}

var exported = regexp.MustCompile(`(?m)^export (\w+)='(.*)'$`)

// environment returns the variables of a user's file, which have the node's addresses too.
func (s *scene) environment(credential string) (environ []string) {
	if credential == "" {
		return nil
	}
	for _, match := range exported.FindAllStringSubmatch(s.read(credential+".env"), -1) {
		environ = append(environ, match[1]+"="+match[2])
	}
	return environ
}

// attempt runs a command. Without a credential, it must be one that calls no node.
func (s *scene) attempt(credential string, args ...string) dev.Result {
	return dev.Run(s, s.environment(credential), args...)
}

// run is attempt for a command that must succeed.
func (s *scene) run(credential string, args ...string) dev.Result {
	s.Helper()
	got := s.attempt(credential, args...)
	if got.Code != 0 {
		s.Fatalf("payhub %s: %+v", strings.Join(args, " "), got)
	}
	return got
}

func isCertificate(credential string) bool { return strings.HasPrefix(credential, "users/") }

func (s *scene) tlsOf(credential string) *tls.Config {
	var cert, key string
	if isCertificate(credential) {
		cert, key = s.hub.site.path(credential+".crt"), s.hub.site.path(credential+".key")
	}
	source, err := certificate.Open(cert, key, s.hub.site.path("ca.crt"), nil)
	s.must(err)
	source.Close()
	return source.ClientOf("127.0.0.1")
}

// sendToSite is [scene.send] over TLS.
func (s *scene) sendToSite(credential, key string, r request) response {
	s.Helper()
	method, path, _ := strings.Cut(r.route, " ")
	sent, err := http.NewRequestWithContext(s.Context(), method, "https://"+httpAddress+path, strings.NewReader(r.body))
	s.must(err)
	sent.Header = http.Header{
		"Content-Type": {"application/json"}, "Platform-Tenantid": {"greenbank"}, "X-Correlationid": {key}, "Idempotency-Key": {key},
	}
	if !isCertificate(credential) {
		sent.Header.Set("Authorization", "Bearer "+credential)
	}
	if s.hub.site.clients[credential] == nil {
		transport := hubtest.Transport()
		transport.TLSClientConfig = s.tlsOf(credential)
		s.hub.site.clients[credential] = &http.Client{Transport: transport}
	}
	got, err := s.hub.site.clients[credential].Do(sent)
	s.must(err)
	defer got.Body.Close()
	body, err := io.ReadAll(got.Body)
	s.must(err)
	return response{got.StatusCode, decode(string(body))}
}

// restoreSite takes the steps of restore.sh.
func (s *scene) restoreSite() {
	site := s.hub.site
	s.hub.stopNode()
	withKeys := func(step ...string) {
		keys := []string{"--identity", site.path("offline/backup-key.txt"), "--public-key", site.path("audit.pub")}
		s.run("", append(append([]string{"backup"}, step...), append(keys, "--config", site.path("node-0/payhub.yaml"))...)...)
	}
	withKeys("replay", "--work", site.path("data"))
	withKeys("restore", "--replace", "--members", "0")
	s.startNode()
}

// moveRail leaves a payout open at the case's rail, and gives that rail another address. Only a site has a file to change.
func (s *scene) moveRail() {
	if s.hub.site == nil {
		return
	}
	s.act(s.onRail("pause"))
	s.payOut("RESERVED")
	s.hub.stopNode()
	entry := regexp.MustCompile(`\{id: ` + s.name + `, [^}]*\}`)
	s.write("node-0/payhub.yaml", entry.ReplaceAllLiteralString(s.read("node-0/payhub.yaml"), s.hub.railSettings(s.name, payingRail)))
	s.startNode()
	s.act(s.onRail("resume"))
}

// schedulePayment leaves a waiting payment of a key on a site, whose store has a payment's facts packed.
func (s *scene) schedulePayment(key string) {
	if s.hub.site != nil {
		r := post("/v1/payments", strings.Replace(orderToShop("3"), "{", `{"executeAt":"2000-01-03T00:00:00Z",`, 1))
		s.succeeded(r, s.send(key, s.newKey(), r))
	}
}

// eachLedgerTable runs a statement for each table of greenbank's ledger. %1$I is its name, and %2$I that of its schema.
func (s *scene) eachLedgerTable(statement string) {
	s.sql(`SET session_replication_role = replica; DO $$ DECLARE t record; BEGIN
		FOR t IN SELECT tablename, schemaname FROM pg_tables WHERE schemaname = 'payhub_ledger_greenbank' LOOP
			EXECUTE format('` + statement + `', t.tablename, t.schemaname);
		END LOOP; END $$`)
}

func (s *scene) setSiteLedgerBack(lost func()) {
	s.eachLedgerTable("CREATE TABLE public.%1$I AS TABLE %2$I.%1$I")
	lost()
	s.hub.stopNode()
	s.eachLedgerTable("DELETE FROM %2$I.%1$I; INSERT INTO %2$I.%1$I OVERRIDING SYSTEM VALUE TABLE public.%1$I")
	s.startNode()
}

// A site has no simulated bank, so its file rails are a bank's portal.
const (
	portalRail = "{id: %s, kind: iso20022, portal: true, pgp: {sign: false, verify: false}, calendar: {weekend: []}, " +
		"account: {name: Green, iban: NL41MOCK0000000001, currency: USD}}"
	portalOrder = `{"from":{"type":"MSISDN","id":"` + dev.Payer + `"},` +
		`"to":{"type":"IBAN","id":"NL30MOCK0000000005","name":"Ada","institution":%q},"amount":"10","currency":"USD"}`
	portalResponse = "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>%s</OrgnlMsgId><GrpSts>ACSC</GrpSts>" +
		"</OrgnlGrpInfAndSts></CstmrPmtStsRpt></Document>"
)
