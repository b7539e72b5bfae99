package nodes

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

// ConfigCommand builds `payhub config`.
func ConfigCommand(a *kit.App) *cobra.Command {
	return kit.Group("config", "inspect the configuration, and change the tenants' settings", "  payhub config show --config payhub.yaml",
		configShowCommand(a), configApplyCommand(a), configHistoryCommand(a), configRollbackCommand(a))
}

// valueWidth keeps the table of config show within 100 columns.
const valueWidth = 50

func configShowCommand(a *kit.App) *cobra.Command {
	var file string
	c := &cobra.Command{
		Use: "show", Short: "validate the configuration and print each value with its source, secrets masked", Args: kit.NoArguments,
		Example: "  payhub config show --config payhub.yaml\n  PAYHUB_ENGINE_PARTITIONS=3 payhub config show -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			loaded, err := a.LoadConfig(c, file, nil)
			if err != nil {
				return err
			}
			if err := server.CheckStart(c.Context(), loaded, a.Warn); err != nil {
				return err
			}
			shown := loaded.Show()
			return a.Print(shown, func(w io.Writer) {
				rows := make([][]string, 0, len(shown))
				for _, s := range shown {
					key, origin := s.Key, s.Origin
					for _, line := range s.Lines(valueWidth) {
						rows = append(rows, []string{key, line, origin})
						key, origin = "", ""
					}
				}
				kit.Table(w, []string{"KEY", "VALUE", "FROM"}, rows)
			})
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	config.AddFlags(c.Flags())
	return c
}
