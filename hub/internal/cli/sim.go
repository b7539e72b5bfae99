package cli

import (
	"github.com/payhub/payhub/hub/internal/server/simulator"
	"github.com/spf13/cobra"
)

// simCommand groups the simulators of what payhub talks to.
func simCommand(a *app) *cobra.Command {
	return group("sim", "run simulators of external systems",
		"  payhub sim mojaloop --participants '[{fspId: greenbank, url: \"http://127.0.0.1:4000\"}]'\n"+
			"  payhub sim fineract --faults '[{kind: unanswered, target: fineract/create, share: 0.1}]'",
		simMojaloopCommand(a), simRailCommand(a), simGSMACommand(a), simMPESACommand(a), simFineractCommand(a), simBlnkCommand(a))
}

func simGSMACommand(a *app) *cobra.Command {
	return simSystemCommand(a, simulator.GSMA(),
		"Serves the GSMA Mobile Money API 1.2 as a provider does: it accepts transfers, and calls back when they are done.")
}

func simMPESACommand(a *app) *cobra.Command {
	return simSystemCommand(a, simulator.MPESA(),
		"Serves the collection endpoints of M-PESA's Daraja API: tokens, pushes to customers' phones, callbacks and queries.")
}
