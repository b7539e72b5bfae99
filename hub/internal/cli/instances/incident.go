package instances

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// IncidentCommand builds `payhub incident`.
func IncidentCommand(a *kit.App) *cobra.Command {
	return kit.Group("incident", "list and resolve incidents", "  payhub incident list\n  payhub incident resolve 2251799813685270",
		incidentListCommand(a), incidentResolveCommand(a), incidentResolveAllCommand(a))
}
