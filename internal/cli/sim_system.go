package cli

import (
	"context"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/sim"
	"github.com/spf13/cobra"
)

// simSystem is a simulated system that payhub calls: a provider of mobile money, or an account system.
type simSystem struct {
	sim.System
	short, listen string
	// accounts are those that it begins with when nothing is said.
	accounts []simAccount
	// start makes it with accounts, and gives its end. Its callbacks go through the front.
	start func(front *sim.Front, accounts []simAccount) (handler http.Handler, end func(), err error)
	// settings are what a tenant in payhub's configuration says to use it.
	settings func(address string) string
}

// simAccount is an account, a wallet or a customer of a simulated system.
type simAccount struct {
	Phone    string `json:"phone"` // also the account's id
	Name     string `json:"name"`
	Balance  string `json:"balance"`
	Currency string `json:"currency"`
}

// balance is what is in it at the beginning.
func (a simAccount) balance() (money.Amount, error) {
	amount, err := money.ParseSigned(a.Balance, a.Currency)
	if err != nil || amount.Minor < 0 || a.Phone == "" {
		return amount, fmt.Errorf("account %+v is not like {phone: \"27713803912\", name: Ben Blue, balance: \"10.00\", currency: USD}", a)
	}
	return amount, nil
}

// simulate starts a system with faults in front of it.
func (s simSystem) simulate(faults *sim.Faults, accounts []simAccount) (http.Handler, func(), error) {
	front := sim.NewFront(s.System, faults)
	system, end, err := s.start(front, accounts)
	if err != nil {
		front.Close()
		return nil, nil, err
	}
	return front.Serve(system), func() {
		end()
		front.Close()
	}, nil
}

// command is the command that serves a system alone.
func (s simSystem) command(a *app, long string) *cobra.Command {
	name := "sim " + s.Name
	server := simServer{command: name, name: s.Name}
	var accountsText, faultsText string
	var seed uint64
	c := &cobra.Command{
		Use: s.Name, Short: s.short, Args: noArguments,
		Long: long + " At startup it prints the settings for payhub's configuration. /sim/faults injects faults, and /sim/trace shows the requests, " +
			"what it sent, and what went wrong. Nothing is kept after its end. For staging and tests, on loopback.",
		Example: fmt.Sprintf("  payhub sim %s --faults '[{kind: slow, target: %s/*, share: 0.1, delay: 3s}]' --seed 7", s.Name, s.Name),
		RunE: func(c *cobra.Command, _ []string) error {
			faults, accounts := sim.NewFaults(nil, nil, s.System), s.accounts
			if accountsText != "" {
				accounts = nil
				if err := fromYAML(accountsText, &accounts); err != nil {
					return usage(name, "--accounts: "+err.Error(), "see payhub "+name+" --help")
				}
			}
			if err := addFaults(faults, faultsText, seed); err != nil {
				return usage(name, "--faults: "+err.Error(), "see payhub "+name+" --help")
			}
			system, end, err := s.simulate(faults, accounts)
			if err != nil {
				return usage(name, "--accounts: "+err.Error(), "")
			}
			defer end()
			mux := http.NewServeMux()
			mux.Handle("/sim/", sim.Handler(faults, nil))
			mux.Handle("/", system)
			return server.serve(c.Context(), a, mux, func(context.Context) {}, func(address string) string {
				return fmt.Sprintf("%s: http://%s, its faults at http://%s/sim/faults, what happened at http://%s/sim/trace\n"+
					"A tenant of payhub (hub.tenants) uses it with:\n  %s\n", s.Name, address, address, address, s.settings(address))
			})
		},
	}
	flags := c.Flags()
	flags.StringVar(&server.listen, "listen", s.listen, "address to serve at; port 0 picks a free one")
	flags.StringVar(&accountsText, "accounts", "", "customer accounts, YAML: [{phone, name, balance, currency}]")
	flags.StringVar(&faultsText, "faults", "", "faults to inject, YAML: [{kind, target, share or count, delay}]")
	flags.Uint64Var(&seed, "seed", 0, "seed that selects the faults")
	flags.StringVar(&server.addressesFile, "addresses-file", "", "file to write the bound address to, once it serves")
	return c
}

// addFaults adds faults that are written as YAML. Those without a seed of their own have one each from the seed.
func addFaults(faults *sim.Faults, text string, seed uint64) error {
	var list []sim.Fault
	if text == "" {
		return nil
	}
	if err := fromYAML(text, &list); err != nil {
		return err
	}
	for i := range list {
		if list[i].Seed == 0 {
			list[i].Seed = seed + uint64(i)
		}
	}
	_, err := faults.Replace(list)
	return err
}
