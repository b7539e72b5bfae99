package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/sim/chaos/bank"
	"github.com/payhub/payhub/internal/sim/fineractdouble"
)

// banks are the tenants of the payers and of the payees.
var banks = [2]string{bank.PayerTenant, bank.PayeeTenant}

// fineract is the simulated account system of both banks. It runs in this process.
type fineract struct {
	*httptest.Server
	callers int
}

// startFineract gives each caller its own accounts, because Fineract takes one command per account at a time. Each call waits for
// the latency first.
func startFineract(callers int, latency time.Duration) (fineract, error) {
	core := fineractdouble.New(fineractdouble.Options{Tenants: banks[:], User: "hub", Password: "hub"})
	for side, tenant := range banks {
		for caller := range callers {
			err := core.OpenAccount(fineractdouble.Account{
				Tenant: tenant, ExternalID: fmt.Sprint(tenant, "-", caller), Holder: "Ada", Opening: money.Amount{Minor: bank.Opening, Currency: "USD"},
				Aliases: []ams.PartyID{{Type: "MSISDN", Identifier: phone(side, caller)}},
			})
			if err != nil {
				return fineract{}, err
			}
		}
	}
	return fineract{callers: callers, Server: httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		time.Sleep(latency)
		core.ServeHTTP(w, r)
	}))}, nil
}

// tenants returns the value of the setting hub.tenants.
func (f fineract) tenants() string {
	var tenants string
	for side, tenant := range banks {
		tenants += fmt.Sprintf("{id: %s, defaultPayee: %s, accountSystem: {kind: fineract, url: %q, tenant: %[1]s, user: hub, password: hub}},",
			tenant, banks[1-side], f.URL+fineractdouble.Root)
	}
	return "[" + tenants + "]"
}

// ownAccounts has each caller pay between its accounts at the two banks.
func (f fineract) ownAccounts(caller int) (payer, payee string) {
	return phone(0, caller%f.callers), phone(1, caller%f.callers)
}

func phone(side, caller int) string { return fmt.Sprintf("277%d%07d", side, caller) }
