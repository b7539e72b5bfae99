package develop

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/dev/simulator"
)

// SimCommand builds `payhub sim`, the simulators of account systems and rails.
func SimCommand(a *kit.App) *cobra.Command {
	return kit.Group("sim", "run simulators of external systems",
		"  payhub sim mojaloop --participants '[{fspId: greenbank, url: \"http://127.0.0.1:4000\"}]'\n"+
			"  payhub sim fineract --faults '[{kind: unanswered, target: fineract/create, share: 0.1}]'",
		simMojaloopCommand(a), simRailCommand(a), simGSMACommand(a), simMPESACommand(a), simFineractCommand(a), simBlnkCommand(a))
}

func simGSMACommand(a *kit.App) *cobra.Command {
	return simSystemCommand(a, simulator.GSMA(),
		"Serves the GSMA Mobile Money API 1.2 as a provider does: it accepts transfers, and calls back when they are done.")
}

func simMPESACommand(a *kit.App) *cobra.Command {
	return simSystemCommand(a, simulator.MPESA(),
		"Serves the collection endpoints of M-PESA's Daraja API: tokens, pushes to customers' phones, callbacks and queries.")
}
