package mojaloop

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

func TestATenantPaysItsOwnCustomerWithoutTheSwitch(t *testing.T) {
	const own = "27710100001"
	for first, unnamed := range map[bool]string{false: "ABORTED at the switch", true: "COMMITTED"} {
		hubtest.Run(t, fmt.Sprint("ownCustomersFirst ", first), func(t *testing.T) {
			s := newScheme(t, map[string]any{"ownCustomersFirst": first}, nil)
			s.run(t, "account open other --tenant greenbank --holder Other --currency USD --alias MSISDN:"+own+" --reason test")
			s.hub.RegisterParty("MSISDN", own, "", dev.PayerBank)
			for _, c := range []struct{ name, payee, want string }{
				{"named", own + `","fspId":"greenbank`, "COMMITTED"},
				{"unnamed", own, unnamed},
				{"another's customer", dev.Payee, "COMMITTED at the switch"},
			} {
				end, _ := s.AwaitEnd(s.Begin(c.name, strings.Replace(dev.TransferBody("2.00", "USD"), dev.Payee, c.payee, 1)))
				got := end.TransferState
				if _, sent := s.hub.Transfer(end.TransactionID); sent {
					got += " at the switch"
				}
				if got != c.want {
					t.Errorf("%s: %s with %+v, want %s", c.name, got, end.ErrorInformation, c.want)
				}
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
		s := newScheme(t, map[string]any{"ownCustomersFirst": true}, map[string]any{"routes": routes, "rails": rails})
		s.run(t, "account open other --tenant greenbank --holder Other --currency USD --alias MSISDN:"+own+" --reason test")
		for _, payee := range []string{own, dev.Payee} {
			expectEnd(t, s, s.Begin(payee, strings.Replace(dev.TransferBody("2.00", "USD"), dev.Payee, payee, 1)), "COMMITTED")
		}
		awaitMoney(t, s, "green 996.00 (held 0.00), blue 2.00")
	})
}
