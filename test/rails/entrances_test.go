//go:build integration || slow

package rails

import (
	"cmp"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// entrance is a request with every field that its route has.
type entrance struct {
	name, path, header, body string
	// atRail are the values that the rail must get, and kept those that /v1 must show besides.
	atRail, kept string
}

var entrances = func() []entrance {
	const (
		own      = `{"type":"MSISDN","id":"` + dev.Payer + `","attributes":{"k":"OwnAttribute"}}`
		outside  = `{"type":"MSISDN","id":"` + wallet + `","subId":"SubID","institution":"acme","name":"TheName","bankCode":"BankCode"`
		v1Fields = `,"description":"TheNote","purpose":"SALA","attributes":{"k":"TheAttribute"},"reference":"TheReference",` +
			`"metadata":{"TheKey":"v"},"expiresAt":"2100-01-01T00:00:00Z"`
		channel = `"amount":{"amount":"1","currency":"USD"},"note":"TheNote","purpose":"SALA","clientRefId":"TheReference",` +
			`"extensionList":{"extension":[{"key":"k","value":"TheAttribute"}]},"expiresAt":"2100-01-01T00:00:00Z"}`
		gsma = `{"amount":"1","currency":"USD","type":"transfer","subType":"p2p","descriptionText":"TheNote",` +
			`"requestingOrganisationTransactionReference":"TheReference",`
		gsmaParties = `"debitParty":[{"key":"msisdn","value":%q}],"creditParty":[{"key":"msisdn","value":%q}]}`
		all         = "TheName BankCode TheNote SALA TheAttribute"
		ofV1        = all + " SubID PartyAttribute OwnAttribute"
		kept        = "TheReference 2100-01-01"
	)
	stranger := outside + `,"attributes":{"k":"PartyAttribute"}}`
	return []entrance{
		{"v1 payout", "/v1/payments", "", v1Order(own, stranger, "1", v1Fields), ofV1, kept + " TheKey"},
		{"v1 collection", "/v1/payments", "", v1Order(stranger, own, "1", v1Fields), ofV1, kept + " TheKey"},
		{
			"v1 batch", "/v1/batches", "", `{"purpose":"SALA","payments":[` + v1Order(`{"type":"MSISDN","id":"`+dev.Payer+`"}`,
				strings.Replace(outside, `"subId":"SubID",`, "", 1)+"}", "1", `,"description":"TheNote","reference":"TheReference"`) + `]}`,
			"TheName BankCode TheNote SALA", "TheReference",
		},
		{
			"channel transfer", "/channel/transfer", "",
			`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + dev.Payer + `"}},` +
				`"payee":{"name":"TheName","bankCode":"BankCode","partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":"` + wallet + `",` +
				`"partySubIdOrType":"SubID","fspId":"acme","extensionList":{"extension":[{"key":"k","value":"PartyAttribute"}]}}},` + channel,
			all + " SubID PartyAttribute", kept,
		},
		{
			"channel collection", "/channel/collection", "X-Payment-Scheme: acme",
			`{"payer":[{"key":"MSISDN","value":"` + wallet + `"},{"key":"ACCOUNTID","value":"green-shop"}],` +
				`"payerDetails":{"name":"TheName","bankCode":"BankCode"},` + channel,
			all, kept,
		},
		{
			"gsma transfer", "/channel/gsma/transfer", "X-PayeeDFSP-ID: acme",
			gsma + fmt.Sprintf(gsmaParties, dev.Payer, wallet), "TheNote", "TheReference",
		},
		{
			"gsma deposit", "/channel/gsma/deposit", "X-Payment-Scheme: acme",
			gsma + fmt.Sprintf(gsmaParties, wallet, dev.Payer), "TheNote", "TheReference",
		},
		{
			"gsma transaction", "/channel/gsma/transaction", "X-PayeeDFSP-ID: acme",
			gsma + `"payer":[{"partyIdType":"MSISDN","partyIdIdentifier":"` + dev.Payer + `"}],` +
				`"payee":[{"partyIdType":"MSISDN","partyIdIdentifier":"` + wallet + `"}]}`,
			"TheNote", "TheReference",
		},
	}
}()

func TestEveryEntranceDeliversEveryField(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		operations := make(chan [2]string, len(entrances))
		provider := hubtest.NewServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			switch {
			case r.URL.Path == "/capabilities":
				fmt.Fprint(w, `{"operations":["payout","collect"],"idempotent":true,"bankCodes":"ANY"}`)
			case r.Method == http.MethodPut:
				id, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/operations/"), ":")
				operations <- [2]string{id, string(body)}
				fmt.Fprint(w, `{"state":"done"}`)
			default:
				fmt.Fprint(w, none)
			}
		}))
		h := startDev(t, "--hub.tenants", fmt.Sprintf(
			"[{id: greenbank, rails: [{id: acme, kind: http, url: %q}], flows: {gsma-transfer: payment-payout}}, bluebank]", provider.URL))
		for _, e := range entrances {
			key := h.nextID()
			header := cmp.Or(e.header, "Accept: application/json")
			a := h.Ask(http.MethodPost, e.path, e.body, asJSON, asGreenbank, "X-CorrelationID: "+key, "Idempotency-Key: "+key, header)
			if a.Status/100 != 2 {
				t.Fatalf("%s: %d %s", e.name, a.Status, a.Body)
			}
			got := testkit.Receive(t, e.name, operations)
			for value := range strings.FieldsSeq(e.atRail) {
				if !strings.Contains(got[1], value) {
					t.Errorf("%s: the rail lacks %s in %s", e.name, value, got[1])
				}
			}
			h.expectAt("/v1/payments/"+got[0], strings.Fields(e.kept)...)
		}
	})
}

func TestACallersOwnFieldsOnlyReachTheFlow(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{})
		transfer := func(payee, more string) string {
			return fmt.Sprintf(`{"payer":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}},`+
				`"payee":{"partyIdInfo":{"partyIdType":"MSISDN","partyIdentifier":%q}%s},"amount":{"amount":"1","currency":"USD"}%s}`,
				dev.Payer, dev.Payee, payee, more)
		}
		collection := `{"payer":[{"key":"MSISDN","value":"` + wallet + `"},{"key":"ACCOUNTID","value":"green-shop"}],` +
			`"amount":{"amount":"1","currency":"USD"},`
		for _, c := range []struct{ path, body, warning, state string }{
			{"transfer", transfer("", `,"expiresAt":4000000000`), "expiresAt", "COMMITTED"},
			{"transfer", transfer("", `,"expiresAt":"tomorrow"`), "expiresAt", "COMMITTED"},
			{"transfer", transfer(`,"bankCode":"058"`, ""), "", "COMMITTED"},
			{"transfer", transfer(`,"bankCode":58`, `,"purpose":7`), "payee.bankCode", "COMMITTED"},
			{"collection", collection + `"confirm":"sms"}`, "confirm", "COMMITTED"},
			{"collection", collection + `"Confirm":1,"payerDetails":{"bankCode":{}}}`, "Confirm, payerDetails.bankCode", "COMMITTED"},
			{"collection", collection + `"confirm":true}`, "the collection waits", "RECEIVED"},
		} {
			key := h.nextID()
			h.adapter.respond(`{"state":"done","providerReference":"`+key+`"}`, none)
			a := h.Ask(http.MethodPost, "/channel/"+c.path, c.body, asJSON, asGreenbank, "X-CorrelationID: "+key, "X-Payment-Scheme: acme")
			h.await(h.accepted(a), c.state)
			if warning := a.Header.Get("Warning"); !strings.Contains(warning, c.warning) {
				t.Errorf("%s: the warning is %q", c.body, warning)
			}
		}
	})
}

func TestARepeatPassesARuleThatWasTightened(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const tenants = "[{id: greenbank, defaultPayee: bluebank, callbacks: %s}, {id: bluebank, callbacks: %[1]s}]"
		h := startDev(t, "--hub.tenants", fmt.Sprintf(tenants, "{private: true}"))
		callback := "X-CallbackURL: " + hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})).URL
		post := func(tenant, path, key, body string) dev.Answer {
			return h.Ask(http.MethodPost, path, body, asJSON, "Platform-TenantId: "+tenant, "X-CorrelationID: "+key, callback)
		}
		paid := h.accepted(post("greenbank", "/channel/transfer", "first", dev.TransferBody("10", "USD")))
		h.await(paid, "COMMITTED")
		refund := "/channel/transfer/" + paid + "/refund"
		refunded := h.accepted(post("bluebank", refund, "first", "{}"))
		h.End(syscall.SIGTERM)
		h.Process = dev.StartCommand(t, h.Data, "dev", "--data", h.Data, "--hub.tenants", fmt.Sprintf(tenants, "{hosts: [shop.example]}"))
		for _, c := range []struct{ tenant, path, body, id string }{
			{"greenbank", "/channel/transfer", dev.TransferBody("10", "USD"), paid},
			{"bluebank", refund, "{}", refunded},
		} {
			if id := h.accepted(post(c.tenant, c.path, "first", c.body)); id != c.id {
				t.Errorf("%s: the repeat gets %s, want %s", c.path, id, c.id)
			}
			if a := post(c.tenant, c.path, "new", c.body); a.Status != http.StatusBadRequest {
				t.Errorf("%s: a new request gets %d %s", c.path, a.Status, a.Body)
			}
		}
	})
}

func TestAnOrderIsCheckedWithoutBeingStarted(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, setup{can: `,"rules":{"payout":{"parties":[{"partyIdType":"MSISDN","pattern":"254[0-9]{9}","hint":"a Kenyan number"}],` +
			`"amounts":[{"currency":"USD","unit":"1","max":"100"}]}}`})
		green, _ := v1Clients(h)
		foreign := strings.Replace(walletParty, wallet, "27799900111", 1)
		for _, c := range []struct{ from, to, amount, more, want string }{
			{greenParty, walletParty, "10", "", `{"kind":"payout","rail":"acme"}`},
			{walletParty, greenParty, "10.50", "", `{"kind":"collection","rail":"acme"}`},
			{greenParty, blueParty, "10.50", "", `{"kind":"transfer","institution":"bluebank"}`},
			{blueParty, greenParty, "10.50", "", `{"kind":"request","institution":"bluebank"}`},
			{greenParty, walletParty, "10.50", "", "amount must be a multiple of 1.00 USD on the rail acme"},
			{greenParty, walletParty, "101", "", "amount must be at most 100.00 USD"},
			{greenParty, foreign, "10", "", "to.id must be a Kenyan number"},
			{greenParty, greenParty, "10", "", "to is the payer"},
			{greenParty, blueParty, "10", `,"metadata":{"order id":"1"},"reference":"r","purpose":"SALA"`, `"field":"metadata"`},
		} {
			a := h.Ask(http.MethodPost, "/v1/payments/check", v1Order(c.from, c.to, c.amount, c.more), asJSON, asGreenbank)
			if passes := strings.HasPrefix(c.want, "{"); !strings.Contains(a.Body, c.want) || passes != (a.Status == http.StatusOK) {
				t.Errorf("got %d %s, want %s", a.Status, a.Body, c.want)
			}
		}
		// A creation is accepted and then aborted by the rules, and a member that is null does not change the request.
		first := green.withKey("k").payment("POST /payments", v1Order(greenParty, walletParty, "10.50", ""), "ABORTED")
		const nulls = `,"expiresAt":null,"metadata":{"a":null}`
		green.withKey("k").payment("POST /payments", v1Order(greenParty, walletParty, "10.50", nulls), first.ID)
		green.expectList("", first.ID)
	})
}
