package kit

import (
	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
)

// LoadConfig reads the configuration of a command that has config.AddFlags.
func (a *App) LoadConfig(c *cobra.Command, file string, defaults map[string]any) (*config.Loaded, error) {
	return a.LoadSources(c, config.Sources{File: file, Defaults: defaults})
}

// LoadSources loads the configuration from the given sources, the environment and the command's flags.
func (a *App) LoadSources(c *cobra.Command, s config.Sources) (*config.Loaded, error) {
	if s.File == "" {
		s.File = a.Env("PAYHUB_CONFIG")
	}
	s.Environ, s.Flags = a.Environ, c.Flags()
	s.Warn, s.Validate = a.Warn, server.ValidateTenants
	loaded, err := config.Load(s)
	if err != nil {
		return nil, Usage("configuration", err.Error(), "payhub config show prints every key; docs/reference/configuration.md explains them")
	}
	return loaded, nil
}
