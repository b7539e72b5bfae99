package cli

import (
	"fmt"
	"net/http"
	"path"
	"time"

	"github.com/payhub/payhub/connectors/mpesa/mpesasim"
	"github.com/payhub/payhub/hub/sim"
	"github.com/spf13/cobra"
)

func (a *app) simMPESACommand() *cobra.Command {
	return mpesaSystem().command(a, "Serves what M-PESA's Daraja API has for collections: tokens, pushes to customers' phones, callbacks and queries.")
}

// mpesaSystem is a simulated M-PESA.
func mpesaSystem() simSystem {
	return simSystem{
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
		short: "a business at M-PESA, paid by customers from their phones", listen: "127.0.0.1:4300",
		accounts: []simAccount{{Phone: "254708374149", Name: "Customer", Balance: "1000000", Currency: "KES"}},
		start: func(front *sim.Front, accounts []simAccount) (http.Handler, func(), error) {
			told := func(r *http.Request) (mpesasim.Fault, time.Duration) {
				kind, delay := sim.Due(r)
				return mpesasim.Fault(kind), delay
			}
			provider := mpesasim.New(mpesasim.Told(told), mpesasim.Through(front.Callbacks()))
			for _, account := range accounts {
				balance, err := account.balance()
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
		settings: func(address string) string {
			return `mpesa: {url: "http://` + address + `", callbackUrl: "http://ADDRESS OF callbacks.listen", shortcode: "174379", ` +
				`passkey: any, consumerKey: any, consumerSecret: any}`
		},
	}
}
