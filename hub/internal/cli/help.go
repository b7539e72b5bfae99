package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/payhub/payhub/hub/internal/config"
)

// showOwnFlags makes help list a command's own flags, and refer to the global flags and the settings in one line each.
func showOwnFlags(root *cobra.Command) {
	standard := root.UsageFunc()
	root.SetUsageFunc(func(c *cobra.Command) error {
		var footer string
		if c.HasParent() {
			c.InheritedFlags().VisitAll(func(f *pflag.Flag) { f.Hidden = true })
			footer = "\nGlobal flags, such as --output and --address, are listed by payhub help all.\n"
		}
		settings := config.Settings()
		if !slices.ContainsFunc(settings, func(s config.Setting) bool { return c.Flags().Lookup(s.Flag()) == nil }) {
			for _, s := range settings {
				c.Flags().Lookup(s.Flag()).Hidden = true
			}
			footer += "Every setting is also a flag, such as --engine.data or --http-listen; payhub config show --help lists them.\n"
		}
		if c.CommandPath() == "payhub config show" {
			c.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) { f.Hidden = false })
		}
		if err := standard(c); err != nil {
			return err
		}
		_, err := fmt.Fprint(c.OutOrStderr(), footer)
		return err
	})
}

// joinBooleans rewrites `--open false` as `--open=false`. Boolean filters once required a value, and scripts still pass one.
func joinBooleans(root *cobra.Command, args []string) []string {
	c, _, err := root.Find(args)
	if err != nil {
		return args
	}
	args = slices.Clone(args)
	for i := 0; i < len(args)-1; i++ {
		name, isFlag := strings.CutPrefix(args[i], "--")
		f := c.Flags().Lookup(name)
		if isFlag && f != nil && f.NoOptDefVal == "true" && f.Value.Type() == "string" && !strings.HasPrefix(args[i+1], "-") {
			args = slices.Replace(args, i, i+2, args[i]+"="+args[i+1])
		}
	}
	return args
}
