package rails

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/connectors/rail"
	payhub "github.com/payhub/payhub/hub"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestInvalidRailsAreRejected(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const adapter = `kind: http, url: "http://127.0.0.1:1"`
		const paybill = `kind: mpesa, url: "http://127.0.0.1:1", consumerKey: k, consumerSecret: s, shortcode: 1, c2b: true`
		for rails, want := range map[string]string{
			`{id: bluebank, ` + adapter + `}`:                                                         "has the id of a tenant",
			`{id: a, ` + adapter + `}, {id: a, ` + adapter + `}`:                                      "occurs twice",
			`{id: "a/b", ` + adapter + `}`:                                                            "an id has 1 to 31",
			`{id: a, url: "http://127.0.0.1:1"}`:                                                      "has no kind",
			`{id: a, kind: simulated}`:                                                                `the kind "simulated" is unknown`,
			`{id: a, kind: http}`:                                                                     "url",
			`{id: a, pollEvery: 5, ` + adapter + `}`:                                                  "pollEvery",
			`{id: a, polEvery: 5s, ` + adapter + `}`:                                                  "polEvery",
			`{id: a, incomingKeys: [short], ` + adapter + `}`:                                         "at least 32 characters",
			`{id: a, oauth: {clientId: payhub}, ` + adapter + `}`:                                     "oauth needs tokenUrl",
			`{id: a, tls: {ca: /etc/hosts.crt}, ` + adapter + `}`:                                     "url must begin with https",
			`{id: a, lowBalance: 5, ` + adapter + `}`:                                                 "lowBalance",
			`{id: a, references: {rules: [{match: "(", account: x}]}, ` + adapter + `}`:               "rule 1 needs",
			`{id: a, ` + adapter + `}], routes: [{rails: [b]}`:                                        "is no rail of tenant",
			`{id: a, ` + adapter + `}], payerLimits: [{period: year, count: 1}`:                       "period must be",
			`{id: a, kind: mtn, url: "http://127.0.0.1:1", environment: sandbox}`:                     "the rail does nothing",
			`{id: a, kind: gsma, url: "http://127.0.0.1:1", acount: x}`:                               "the nearest is account",
			`{id: a, ` + paybill + `}`:                                                                "c2b needs incomingKeys",
			`{id: a, till: 7, passkey: p, incomingKeys: [` + incomingKey + `], ` + paybill + `}`:      "credited twice",
			`{id: a, incomingKeys: [` + incomingKey + `], ` + paybill + `}, {id: b, ` + paybill + `}`: "the same shortcode",
			`{id: a, limits: {concurrent: -1}, ` + adapter + `}`:                                      "negative number",
		} {
			got := dev.Run(t, nil, "config", "show", "--callbacks.url", "https://hub.example",
				"--hub.tenants", "[{id: greenbank, rails: ["+rails+"]}, bluebank]")
			if got.Code == 0 || !strings.Contains(got.Err, want) {
				t.Errorf("%s gives %d %s, want %q", rails, got.Code, got.Err, want)
			}
		}
		valid := fmt.Sprintf("[{id: greenbank, rails: [{id: a, incomingKeys: [%q], %s}]}]", incomingKey, adapter)
		if got := dev.Run(t, nil, "config", "show", "--hub.tenants", valid); got.Code != 0 || strings.Contains(got.Out, incomingKey) {
			t.Errorf("valid settings give %+v", got)
		}
	})
}

// vouchers is a rail in Go that only pays out.
type vouchers struct {
	Prefix string `koanf:"prefix"`
}

func (vouchers) Capabilities(context.Context) (rail.Capabilities, error) {
	return rail.Capabilities{Operations: []rail.Kind{rail.Payout}}, nil
}

func (v vouchers) Send(context.Context, rail.Operation) rail.Result {
	return rail.Result{State: rail.Done, ProviderReference: v.Prefix + "1"}
}

func (vouchers) Query(context.Context, rail.Operation) rail.Result { return rail.Result{} }

func TestARailInGo(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		if !hubtest.InProcess() {
			t.Skip("the rail is registered in this process, and the binary does not have it")
		}
		part := payhub.WithRail("vouchers", func(e payhub.RailEntry, v vouchers) (rail.Rail, error) {
			if e.Tenant != dev.PayerBank || e.ID != "acme" {
				return nil, errors.New("the rail is opened for another entry")
			}
			return v, nil
		})
		const tenants = "[{id: greenbank, rails: [{id: acme, kind: vouchers, pollEvery: 1s, prefix: V-}]}, bluebank]"
		h := &hub{t: t, Process: dev.StartCustom(t, part, "--hub.tenants", tenants)}
		id := h.payOut("10")
		h.await(id, "COMMITTED")
		if a := h.Ask("GET", "/channel/transfer/"+id, "", asGreenbank); !strings.Contains(a.Body, `"acme":"V-1"`) {
			t.Errorf("the payment is %s", a.Body)
		}
		got := h.await(h.collect("acme", "green-shop", "5"), "ABORTED")
		if !strings.Contains(got.ErrorInformation.ErrorDescription, "does not support") {
			t.Errorf("a collection gives %+v", got.ErrorInformation)
		}
	})
}
