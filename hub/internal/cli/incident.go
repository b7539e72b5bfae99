package cli

import "github.com/spf13/cobra"

func incidentCommand(a *app) *cobra.Command {
	return group("incident", "list and resolve incidents", "  payhub incident list\n  payhub incident resolve 2251799813685270",
		incidentListCommand(a), incidentResolveCommand(a), incidentResolveAllCommand(a))
}
