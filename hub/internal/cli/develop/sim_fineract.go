package develop

import (
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
	"github.com/payhub/payhub/internal/sim"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

func simFineractCommand(a *kit.App) *cobra.Command {
	return simSystemCommand(a, fineractSystem(),
		"Serves the part of Apache Fineract that payhub uses as an account system: interoperation, savings, loans and clients.")
}

// The tenant and the user that a new Fineract has.
const (
	FineractTenant   = "default"
	FineractUser     = "mifos"
	FineractPassword = "password"
)

// fineractSystem is a simulated Apache Fineract.
func fineractSystem() simulator.System {
	return simulator.System{
		System: sim.System{
			Name:       "fineract",
			Operations: map[string][]string{"prepare": nil, "create": nil, "release": nil, "change": nil, "read": nil},
			Operation: func(r *http.Request) string {
				action := strings.ToLower(r.URL.Query().Get("action"))
				switch {
				case r.Method == http.MethodGet || strings.HasSuffix(r.URL.Path, "/query"):
					return "read"
				case strings.HasSuffix(r.URL.Path, "/authentication"):
					return "read"
				case action == "prepare" || action == "create" || action == "release":
					return action
				}
				return "change"
			},
		},
		Short: "an account system: Apache Fineract", Listen: "127.0.0.1:4400", Accounts: demoAccounts(),
		Start: func(_ *sim.Front, accounts []simulator.Account) (http.Handler, func(), error) {
			double := fineractdouble.New(fineractdouble.Options{
				Tenants: []string{FineractTenant}, User: FineractUser, Password: FineractPassword, SwappedCodes: true,
			})
			for _, account := range accounts {
				balance, err := account.Amount()
				if err == nil {
					err = double.OpenAccount(fineractdouble.Account{
						Tenant: FineractTenant, ExternalID: account.Phone, Holder: account.Name, Opening: balance,
						Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: account.Phone}},
					})
				}
				if err != nil {
					return nil, nil, err
				}
			}
			return double, func() {}, nil
		},
		Settings: func(address string) string {
			return `accountSystem: {kind: fineract, url: "http://` + address + fineractdouble.Root + `", tenant: ` + FineractTenant +
				`, user: ` + FineractUser + `, password: ` + FineractPassword + `}`
		},
	}
}

// demoAccounts are the customers of payhub dev: one who pays, and one who is paid.
func demoAccounts() []simulator.Account {
	return []simulator.Account{
		{Phone: "27710101999", Name: "Grace Green", Balance: "1000.00", Currency: "USD"},
		{Phone: "27713803912", Name: "Ben Blue", Balance: "0.00", Currency: "USD"},
	}
}
