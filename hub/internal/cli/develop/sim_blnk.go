package develop

import (
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/blnkdouble"
)

func simBlnkCommand(a *kit.App) *cobra.Command {
	return simSystemCommand(a, blnkSystem(),
		"Serves the part of Blnk that payhub uses as an account system: balances, identities and transactions.")
}

// blnkSystem is a simulated Blnk.
func blnkSystem() simulator.System {
	return simulator.System{
		System: sim.System{
			Name:       "blnk",
			Operations: map[string][]string{"record": nil, "inflight": nil, "change": nil, "read": nil},
			Operation: func(r *http.Request) string {
				switch {
				case r.Method == http.MethodGet || strings.HasSuffix(r.URL.Path, "/filter"):
					return "read"
				case r.URL.Path == "/transactions":
					return "record"
				case r.Method == http.MethodPut:
					return "inflight"
				}
				return "change"
			},
		},
		Short: "an account system: Blnk", Listen: "127.0.0.1:4500", Accounts: demoAccounts(),
		Start: func(_ *sim.Front, accounts []simulator.Account) (http.Handler, func(), error) {
			double := blnkdouble.New(time.Now)
			for _, account := range accounts {
				balance, err := account.Amount()
				if err == nil {
					first, last, _ := strings.Cut(account.Name, " ")
					err = double.OpenBalance(account.Phone, first, last, account.Phone, string(balance.Currency), balance.Minor)
				}
				if err != nil {
					return nil, nil, err
				}
			}
			return double, func() {}, nil
		},
		Settings: func(address string) string { return `accountSystem: {kind: blnk, url: "http://` + address + `"}` },
	}
}
