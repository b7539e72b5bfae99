package cli

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/connectors/gsma/gsmasim"
	"github.com/payhub/payhub/hub/sim"
	"github.com/spf13/cobra"
)

func (a *app) simGSMACommand() *cobra.Command {
	return gsmaSystem().command(a, "Serves the GSMA Mobile Money API 1.2 as a provider does: it accepts transfers, and calls back when they are done.")
}

// gsmaSystem is a simulated provider of mobile money.
func gsmaSystem() simSystem {
	return simSystem{
		System: sim.System{
			Name: "gsma",
			Operations: map[string][]string{
				"transfer": {
					string(gsmasim.Declined), string(gsmasim.FailsLater), string(gsmasim.Contradicts), string(gsmasim.Pending),
					string(gsmasim.Expired), string(gsmasim.Sync), string(gsmasim.Busy),
				},
				"read":       nil,
				sim.Callback: nil,
			},
			Operation: func(r *http.Request) string {
				if r.Method == http.MethodPost {
					return "transfer"
				}
				return "read"
			},
		},
		short: "a provider of mobile money with the GSMA API", listen: "127.0.0.1:4200",
		accounts: []simAccount{{Phone: "27713803912", Name: "Ben Blue", Balance: "0.00", Currency: "USD"}},
		start: func(front *sim.Front, accounts []simAccount) (http.Handler, func(), error) {
			told := func(r *http.Request) (gsmasim.Fault, time.Duration) {
				kind, delay := sim.Due(r)
				return gsmasim.Fault(kind), delay
			}
			provider := gsmasim.New(gsmasim.Told(told), gsmasim.Through(front.Callbacks()))
			for _, account := range accounts {
				balance, err := account.balance()
				if err != nil {
					provider.Close()
					return nil, nil, err
				}
				provider.Open(account.Phone, balance)
			}
			return provider, provider.Close, nil
		},
		settings: func(address string) string {
			return `gsma: {url: "http://` + address + `", callbackUrl: "http://ADDRESS OF callbacks.listen"}`
		},
	}
}
