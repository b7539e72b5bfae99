package cli

import (
	"context"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// completionTimeout keeps the shell responsive while the hub is away.
const completionTimeout = 2 * time.Second

// stateName finds the states in the usage of a flag --state, which lists them all.
var stateName = regexp.MustCompile(`\b[A-Z][A-Z_]+\b`)

// addCompletions offers the states and the tenants for the flags of a command and its subcommands.
func addCompletions(c *cobra.Command, a *kit.App) {
	for _, sub := range c.Commands() {
		addCompletions(sub, a)
	}
	// The only errors of a registration are a missing flag and a flag that has a completion already.
	if state := c.Flags().Lookup("state"); state != nil {
		states := stateName.FindAllString(state.Usage, -1)
		_ = c.RegisterFlagCompletionFunc(state.Name, cobra.FixedCompletions(states, cobra.ShellCompDirectiveNoFileComp))
	}
	for _, flag := range []string{"tenant", "any-tenant"} {
		_ = c.RegisterFlagCompletionFunc(flag, func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			ctx, cancel := context.WithTimeout(c.Context(), completionTimeout)
			defer cancel()
			return a.Tenants(ctx, kit.CommandName(c)), cobra.ShellCompDirectiveNoFileComp
		})
	}
}
