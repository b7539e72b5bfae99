package cli

import "github.com/spf13/cobra"

// simCommand groups the simulators of what payhub talks to.
func (a *app) simCommand() *cobra.Command {
	return group("sim", "run simulators of external systems",
		"  payhub sim mojaloop --participants '[{fspId: greenbank, url: \"http://127.0.0.1:4000\"}]'\n"+
			"  payhub sim fineract --faults '[{kind: unanswered, target: fineract/create, share: 0.1}]'",
		a.simMojaloopCommand(), a.simGSMACommand(), a.simMPESACommand(), a.simFineractCommand(), a.simBlnkCommand())
}
