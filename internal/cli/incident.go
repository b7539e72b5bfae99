package cli

import "github.com/spf13/cobra"

func (a *app) incidentCommand() *cobra.Command {
	return group("incident", "list and resolve incidents", "  payhub incident list\n  payhub incident resolve 2251799813685270",
		a.incidentListCommand(), a.incidentResolveCommand(), a.incidentResolveAllCommand())
}
