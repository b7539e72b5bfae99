package cli

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// everydayCommands are those of payhub --help, which must fit a terminal of 24 lines.
var everydayCommands = []string{
	"dev", "login", "payment", "batch", "work", "action", "reconcile", "break", "day", "flow", "deploy", "init", "doctor", "server",
}

// splitHelp makes payhub --help list the everyday commands, and payhub help all every command and global flag.
func splitHelp(root *cobra.Command) {
	complete := root.HelpFunc()
	root.SetHelpFunc(func(c *cobra.Command, args []string) {
		if c.HasParent() {
			complete(c, args)
			return
		}
		printEverydayHelp(c.OutOrStdout(), root)
	})
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"}) // it was just added
	ofCommand := help.Run
	help.RunE = func(c *cobra.Command, args []string) error {
		if slices.Equal(args, []string{"all"}) {
			complete(root, nil)
			return nil
		}
		if found, rest, _ := root.Find(args); found.HasSubCommands() && len(rest) > 0 {
			return kit.NoArguments(found, rest)
		}
		ofCommand(c, args)
		return nil
	}
}

func printEverydayHelp(w io.Writer, root *cobra.Command) {
	fmt.Fprintf(w, "%s\n\nEveryday commands:\n", root.Short)
	for _, name := range everydayCommands {
		c, _, _ := root.Find([]string{name}) // a test checks the names
		fmt.Fprintf(w, "  %-10s %s\n", name, c.Short)
	}
	fmt.Fprint(w, `
More:
  payhub COMMAND --help   a command's flags and examples
  payhub help all         every command, and the global flags such as --output and --http-address
`)
}
