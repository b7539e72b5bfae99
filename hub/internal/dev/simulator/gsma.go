package simulator

import (
	"net/http"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/gsmasim"
)

// GSMA is a simulated provider of mobile money.
func GSMA() System {
	return System{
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
		Short: "a provider of mobile money with the GSMA API", Listen: "127.0.0.1:4200",
		Accounts: []Account{{Phone: "27713803912", Name: "Ben Blue", Balance: "0.00", Currency: "USD"}},
		Start: func(front *sim.Front, accounts []Account) (http.Handler, func(), error) {
			due := func(r *http.Request) (gsmasim.Fault, time.Duration) {
				kind, delay := sim.Due(r)
				return gsmasim.Fault(kind), delay
			}
			provider := gsmasim.New(gsmasim.Told(due), gsmasim.Through(front.Callbacks()))
			for _, account := range accounts {
				balance, err := account.Amount()
				if err != nil {
					provider.Close()
					return nil, nil, err
				}
				provider.Open(account.Phone, balance)
			}
			return provider, provider.Close, nil
		},
		Settings: func(address string) string {
			return `gsma: {url: "http://` + address + `", callbackUrl: "http://ADDRESS OF callbacks.listen"}`
		},
	}
}
