//go:build integration || slow

package mojaloop

import (
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestATenantPaysItsOwnCustomerWithoutTheSwitch(t *testing.T) {
	const own = "27710100001"
	for name, more := range map[string]map[string]any{"no default payee": nil, "a default payee": {"defaultPayee": dev.PayeeBank}} {
		hubtest.Run(t, name, func(t *testing.T) {
			s := newScheme(t, nil, more)
			s.run(t, "account open other --tenant greenbank --holder Other --currency USD --alias MSISDN:"+own+" --reason test")
			s.run(t, "account open euros --tenant greenbank --holder Other --currency EUR --alias ALIAS:bakery --reason test")
			s.run(t, "account open stranger --tenant bluebank --holder Stranger --currency USD --alias ALIAS:bakery --reason test")
			s.hub.RegisterParty("MSISDN", own, "", dev.PayerBank)
			s.hub.RegisterParty("ALIAS", "bakery", "", dev.PayeeBank)
			to := func(kind, id string) string {
				const field = `","partyIdentifier":"`
				return strings.Replace(dev.TransferBody("2.00", "USD"), "MSISDN"+field+dev.Payee, kind+field+id, 1)
			}
			for _, c := range []struct{ name, body, want string }{
				{"named", to("MSISDN", own+`","fspId":"greenbank`), "COMMITTED"},
				{"unnamed", to("MSISDN", own), "COMMITTED"},
				{"another's customer", to("MSISDN", dev.Payee), "COMMITTED at the switch"},
				{"an own alias in another currency", to("ALIAS", "bakery"), "ABORTED"},
			} {
				end, _ := s.AwaitEnd(s.Begin(c.name, c.body))
				got := end.TransferState
				if _, sent := s.hub.Transfer(end.TransactionID); sent {
					got += " at the switch"
				}
				if got != c.want {
					t.Errorf("%s: %s with %+v, want %s", c.name, got, end.ErrorInformation, c.want)
				}
			}
			if got := s.Post("an account", to("ACCOUNT_ID", "1001")); got.Status != http.StatusBadRequest {
				t.Errorf("an account without its institution gets %d %s", got.Status, got.Body)
			}
			s.CheckBooks()
		})
	}
}

func TestARouteToTheSchemeFindsTheTenantsOwnCustomer(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const own = "27710100001"
		routes := []map[string]any{{"prefix": "27", "rails": []string{"mojaloop", "second"}}}
		rails := []map[string]any{{"id": "second", "kind": "http", "url": hubtest.NewServer(t, http.NotFoundHandler()).URL}}
		s := newScheme(t, nil, map[string]any{"routes": routes, "rails": rails})
		s.run(t, "account open other --tenant greenbank --holder Other --currency USD --alias MSISDN:"+own+" --reason test")
		for _, payee := range []string{own, dev.Payee} {
			expectEnd(t, s, s.Begin(payee, strings.Replace(dev.TransferBody("2.00", "USD"), dev.Payee, payee, 1)), "COMMITTED")
		}
		awaitMoney(t, s, "green 996.00 (held 0.00), blue 2.00")
	})
}
