package cli

import (
	"fmt"
	"io"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/spf13/cobra"
)

func configCommand(a *app) *cobra.Command {
	return group("config", "inspect the configuration, and change the tenants' settings", "  payhub config show --config payhub.yaml",
		configShowCommand(a), configApplyCommand(a), configHistoryCommand(a), configRollbackCommand(a))
}

// loadConfig reads the configuration of a command that has config.AddFlags.
func (a *app) loadConfig(c *cobra.Command, file string, defaults map[string]any) (*config.Loaded, error) {
	return a.loadSources(c, config.Sources{File: file, Defaults: defaults})
}

// loadSources adds the environment and a command's flags to what the command says itself, and reads them all.
func (a *app) loadSources(c *cobra.Command, s config.Sources) (*config.Loaded, error) {
	if s.File == "" {
		s.File = a.env("PAYHUB_CONFIG")
	}
	s.Environ, s.Flags = a.Environ, c.Flags()
	s.Warn, s.AccountSystems = a.warn, server.AccountSystemKinds()
	loaded, err := config.Load(s)
	if err != nil {
		return nil, usage("configuration", err.Error(), "payhub config show prints every key; docs/reference/configuration.md explains them")
	}
	return loaded, nil
}

func (a *app) warn(text string) { fmt.Fprintln(a.Err, "payhub: warning: "+text) }

// valueWidth keeps the table of config show within 100 columns.
const valueWidth = 50

func configShowCommand(a *app) *cobra.Command {
	var file string
	c := &cobra.Command{
		Use: "show", Short: "validate the configuration and print each value with its source, secrets masked", Args: noArguments,
		Example: "  payhub config show --config payhub.yaml\n  PAYHUB_ENGINE_PARTITIONS=3 payhub config show -o json",
		RunE: func(c *cobra.Command, _ []string) error {
			loaded, err := a.loadConfig(c, file, nil)
			if err != nil {
				return err
			}
			if err := server.CheckStart(c.Context(), loaded, a.warn); err != nil {
				return err
			}
			shown := loaded.Show()
			return a.print(shown, func(w io.Writer) {
				rows := make([][]string, 0, len(shown))
				for _, s := range shown {
					key, origin := s.Key, s.Origin
					for _, line := range s.Lines(valueWidth) {
						rows = append(rows, []string{key, line, origin})
						key, origin = "", ""
					}
				}
				table(w, []string{"KEY", "VALUE", "FROM"}, rows)
			})
		},
	}
	c.Flags().StringVar(&file, "config", "", "configuration file (PAYHUB_CONFIG)")
	config.AddFlags(c.Flags())
	return c
}
