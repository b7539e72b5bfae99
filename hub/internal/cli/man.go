package cli

import (
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// manCommand writes the manual pages; packages install them.
func manCommand() *cobra.Command {
	return &cobra.Command{
		Use: "man DIR", Short: "write a manual page for each command into a folder", Args: kit.Arguments(1, 1, "one folder"), Hidden: true,
		Example: "  payhub man /usr/local/share/man/man1",
		RunE: func(c *cobra.Command, args []string) error {
			if err := os.MkdirAll(args[0], 0o755); err != nil {
				return kit.Failed("man", err.Error(), "")
			}
			root := c.Root()
			root.DisableAutoGenTag = true // two builds of one source give the same pages
			day := time.Time{}
			if err := doc.GenManTree(root, &doc.GenManHeader{Title: "PAYHUB", Section: "1", Source: "payhub " + version, Manual: "payhub", Date: &day}, args[0]); err != nil {
				return kit.Failed("man", err.Error(), "")
			}
			return nil
		},
	}
}
