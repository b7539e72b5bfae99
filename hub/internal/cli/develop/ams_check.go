package develop

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

func amsCheckCommand(a *kit.App) *cobra.Command {
	var file string
	c := &cobra.Command{
		Use: "check TENANT", Short: "check a tenant's account system, and print a fix for each problem", Args: kit.Arguments(1, 1, "one tenant"),
		Long: "Reads the account system that the configuration names, and changes nothing. For Fineract it checks the permissions,\n" +
			"maker-checker, the business date, the payment types and the products. Other kinds must respond. Warnings do not fail it.",
		Example: "  payhub ams check greenbank --config payhub.yaml",
		RunE: func(c *cobra.Command, args []string) error {
			loaded, err := a.LoadConfig(c, file, nil)
			if err != nil {
				return err
			}
			findings, err := server.CheckAccountSystem(c.Context(), loaded, args[0])
			if err != nil {
				return err
			}
			count := map[fineract.Severity]int{}
			for _, f := range findings {
				count[f.Severity]++
			}
			err = a.Print(findings, func(w io.Writer) {
				for _, f := range findings {
					fmt.Fprintf(w, "%-8s %s: %s\n", f.Severity, f.Subject, f.Found)
					if f.Fix != "" {
						fmt.Fprintf(w, "         fix: %s\n", f.Fix)
					}
				}
				fmt.Fprintf(w, "%d ok, %d warnings, %d failed\n", count[fineract.OK], count[fineract.Warning], count[fineract.Failed])
			})
			if err != nil || count[fineract.Failed] == 0 {
				return err
			}
			return kit.Failed("ams check", fmt.Sprintf("%d of %d checks failed", count[fineract.Failed], len(findings)),
				"apply the fixes and run it again")
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	config.AddFlags(c.Flags())
	return c
}
