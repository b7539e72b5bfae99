package develop

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/darajasim"
	"github.com/payhub/payhub/internal/sim/mtnsim"
	"github.com/payhub/payhub/internal/sim/samplesim"
)

var simulatedProviders = map[string]sim.System{"mpesa": darajasim.System(), "mtn": mtnsim.System()}

// railSimulateCommand is the earlier name of sim rail.
func railSimulateCommand(a *kit.App) *cobra.Command {
	c := simRailCommand(a)
	c.Use, c.Short = "simulate mpesa|mtn|sample", "an alias of payhub sim rail"
	c.Example = strings.ReplaceAll(c.Example, "sim rail", "rail simulate")
	return c
}

func simRailCommand(a *kit.App) *cobra.Command {
	server := simServer{command: "sim rail", name: "provider"}
	var float, currency string
	c := &cobra.Command{
		Use: "rail mpesa|mtn|sample", Short: "run a simulated provider for a built-in or scaffolded rail",
		Args: kit.Arguments(1, 1, "mpesa, mtn or sample"),
		Long: "It takes any credentials, and the last four digits of a phone number select the outcome.\n" +
			"sample is the provider that the adapters of payhub rail new call. payhub sim gsma simulates a GSMA provider.",
		Example: "  payhub sim rail mpesa --listen 127.0.0.1:4400\n  payhub sim rail mtn --listen 127.0.0.1:4500 --currency UGX",
		RunE: func(c *cobra.Command, args []string) error {
			balance, err := money.Parse(float, currency)
			if err != nil {
				return kit.Usage(server.command, "--float and --currency: "+err.Error(), "write them as --float 1000000 --currency KES")
			}
			var handler http.Handler
			faults := sim.NewFaults(nil, nil, simulatedProviders[args[0]])
			front := sim.NewFront(simulatedProviders[args[0]], faults)
			defer front.Close()
			switch {
			case args[0] == "mtn":
				provider := mtnsim.New(balance)
				defer provider.Close()
				provider.CallBackThrough(front.Callbacks())
				handler = withTopUp(withFaults(front.Serve(provider), faults), currency, provider.TopUp)
			case args[0] == "sample":
				provider := samplesim.New(balance, &http.Client{Timeout: 10 * time.Second})
				handler = withTopUp(provider.Handler(), currency, provider.TopUp)
			case args[0] == "mpesa" && currency == "KES":
				provider := darajasim.New(balance.Minor / 100)
				defer provider.Close()
				provider.CallBackThrough(front.Callbacks())
				handler = withPayBill(withFaults(front.Serve(provider), faults), provider)
				handler = withTopUp(handler, currency, func(minor int64) { provider.TopUp(minor / 100) })
			default:
				return kit.Usage(server.command, fmt.Sprintf("there is no simulator of %q in %s", args[0], currency),
					"use mtn, sample, or mpesa with KES")
			}
			server.faults, server.system = faults, args[0]
			return server.serve(c.Context(), a, handler, func(context.Context) {}, func(address string) string {
				return fmt.Sprintf("simulated %s at http://%s\n", args[0], address)
			})
		},
	}
	c.Flags().StringVar(&server.listen, "listen", "127.0.0.1:4400", "address to listen on")
	c.Flags().StringVar(&float, "float", "1000000", "what the tenant's account at the provider starts with")
	c.Flags().StringVar(&currency, "currency", "KES", "the provider's currency")
	return c
}

// withPayBill adds the route on which a user plays the customer.
func withPayBill(next http.Handler, provider *darajasim.Simulator) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", next)
	mux.HandleFunc("POST /sim/paybill", func(w http.ResponseWriter, r *http.Request) {
		shillings, err := strconv.ParseInt(r.FormValue("amount"), 10, 64)
		if err != nil || shillings < 1 {
			http.Error(w, "amount must be whole shillings", http.StatusBadRequest)
			return
		}
		receipt := provider.PayBill(r.FormValue("phone"), r.FormValue("account"), shillings, r.FormValue("validate") == "true")
		_ = json.NewEncoder(w).Encode(map[string]any{"paid": receipt != "", "receipt": receipt}) // the caller is gone if this fails
	})
	return mux
}

// withTopUp adds the route on which a user adds to the float.
func withTopUp(provider http.Handler, currency string, topUp func(minor int64)) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/", provider)
	mux.HandleFunc("POST /sim/float", func(w http.ResponseWriter, r *http.Request) {
		amount, err := money.Parse(r.FormValue("amount"), currency)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		topUp(amount.Minor)
		w.WriteHeader(http.StatusNoContent)
	})
	return mux
}
