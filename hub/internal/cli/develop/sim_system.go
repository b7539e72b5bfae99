package develop

import (
	"context"
	"fmt"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
	"github.com/payhub/payhub/internal/sim"
)

// simSystemCommand is the command that serves a system alone.
func simSystemCommand(a *kit.App, s simulator.System, long string) *cobra.Command {
	name := "sim " + s.Name
	server := simServer{command: name, name: s.Name}
	var accountsText, faultsText string
	var seed uint64
	c := &cobra.Command{
		Use: s.Name, Short: s.Short, Args: kit.NoArguments,
		Long: long + " At startup it prints the settings for payhub's configuration. /sim/faults injects faults, and /sim/trace lists requests, " +
			"callbacks and faults. State is kept in memory only. For staging and tests, on loopback.",
		Example: fmt.Sprintf("  payhub sim %s --faults '[{kind: slow, target: %s/*, share: 0.1, delay: 3s}]' --seed 7", s.Name, s.Name),
		RunE: func(c *cobra.Command, _ []string) error {
			faults, accounts := sim.NewFaults(nil, nil, s.System), s.Accounts
			if accountsText != "" {
				accounts = nil
				if err := fromYAML(accountsText, &accounts); err != nil {
					return kit.Usage(name, "--Accounts: "+err.Error(), "see payhub "+name+" --help")
				}
			}
			if err := addFaults(faults, faultsText, seed); err != nil {
				return kit.Usage(name, "--faults: "+err.Error(), "see payhub "+name+" --help")
			}
			system, end, err := s.Simulate(faults, accounts)
			if err != nil {
				return kit.Usage(name, "--Accounts: "+err.Error(), "")
			}
			defer end()
			server.faults, server.system = faults, s.Name
			return server.serve(c.Context(), a, withFaults(system, faults), func(context.Context) {}, func(address string) string {
				return fmt.Sprintf("%s: http://%s, its faults at http://%s/sim/faults, what happened at http://%s/sim/trace\n"+
					"A tenant of payhub (hub.tenants) uses it with:\n  %s\n", s.Name, address, address, address, s.Settings(address))
			})
		},
	}
	flags := c.Flags()
	flags.StringVar(&server.listen, "listen", s.Listen, "address to serve at; port 0 picks a free one")
	flags.StringVar(&accountsText, "accounts", "", "customer accounts, YAML: [{phone, name, balance, currency}]")
	flags.StringVar(&faultsText, "faults", "", "faults to inject, YAML: [{kind, target, share or count, delay}]")
	flags.Uint64Var(&seed, "seed", 0, "seed that selects the faults")
	flags.StringVar(&server.addressesFile, "addresses-file", "", "file to write the bound address to, once it serves")
	return c
}

// withFaults adds the routes that manage faults and list the trace.
func withFaults(system http.Handler, faults *sim.Faults) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/sim/", sim.Handler(faults, nil))
	mux.Handle("/", system)
	return mux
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
