package instances

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func incidentResolveAllCommand(a *kit.App) *cobra.Command {
	const what = "incident resolve-all"
	var o kit.ActionFlags
	var process, element, errorType string
	c := &cobra.Command{
		Use: "resolve-all", Short: "resolve all open incidents with one cause", Args: kit.NoArguments,
		Example: "  payhub incident resolve-all --process payment-between-accounts --element reserve --dry-run\n" +
			"  payhub incident resolve-all --process payment-between-accounts --element reserve --reason 'the ledger is back'",
		RunE: func(c *cobra.Command, _ []string) error {
			if process == "" && element == "" && errorType == "" {
				return kit.Usage(what, "no filter selects the incidents", "give --process, --element or --error-type; payhub incident list shows them")
			}
			return a.Perform(c.Context(), what, "/api/v1/incidents/resolve", o, map[string]any{
				"filter": map[string]string{"processDefinitionId": process, "elementId": element, "errorType": errorType},
			})
		},
	}
	c.Flags().StringVar(&process, "process", "", "only of this flow")
	c.Flags().StringVar(&element, "element", "", "only at this element")
	c.Flags().StringVar(&errorType, "error-type", "", "only of this type, such as JOB_NO_RETRIES")
	o.AddTo(c)
	return c
}
