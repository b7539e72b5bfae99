package simulator

import (
	"fmt"
	"net/http"
	"path"
	"time"

	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/mpesasim"
)

// MPESA is a simulated M-PESA.
func MPESA() System {
	return System{
		System: sim.System{
			Name: "mpesa",
			Operations: map[string][]string{
				"push": {
					string(mpesasim.Cancelled), string(mpesasim.Contradicts), string(mpesasim.Pending), string(mpesasim.Expired),
					string(mpesasim.Wrong), string(mpesasim.Busy),
				},
				"query":      nil,
				"token":      nil,
				sim.Callback: nil,
			},
			Operation: func(r *http.Request) string {
				switch path.Base(r.URL.Path) {
				case "processrequest":
					return "push"
				case "query":
					return "query"
				}
				return "token"
			},
		},
		Short: "a business at M-PESA, paid by customers from their phones", Listen: "127.0.0.1:4300",
		Accounts: []Account{{Phone: "254708374149", Name: "Customer", Balance: "1000000", Currency: "KES"}},
		Start: func(front *sim.Front, accounts []Account) (http.Handler, func(), error) {
			due := func(r *http.Request) (mpesasim.Fault, time.Duration) {
				kind, delay := sim.Due(r)
				return mpesasim.Fault(kind), delay
			}
			provider := mpesasim.New(mpesasim.Told(due), mpesasim.Through(front.Callbacks()))
			for _, account := range accounts {
				balance, err := account.Amount()
				if err == nil && (balance.Currency != "KES" || balance.Minor%100 != 0) {
					err = fmt.Errorf("%s has %s: M-PESA has whole shillings (KES) only", account.Phone, balance)
				}
				if err != nil {
					provider.Close()
					return nil, nil, err
				}
				provider.Open(account.Phone, balance.Minor/100)
			}
			return provider, provider.Close, nil
		},
		Settings: func(address string) string {
			return `mpesa: {url: "http://` + address + `", callbackUrl: "http://ADDRESS OF callbacks.listen", shortcode: "174379", ` +
				`passkey: any, consumerKey: any, consumerSecret: any}`
		},
	}
}
