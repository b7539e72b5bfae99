package develop

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/cli/kit"
	"github.com/payhub/payhub/hub/internal/cli/scaffold"
)

const maxRailID = 31

func railNewCommand(a *kit.App) *cobra.Command {
	var language, dir string
	c := &cobra.Command{
		Use: "new NAME", Short: "write an adapter for a simulated provider, which passes the conformance kit",
		Args:    kit.Arguments(1, 1, "one name"),
		Example: "  payhub rail new acme --language python",
		RunE: func(_ *cobra.Command, args []string) error {
			name := args[0]
			l, known := scaffold.Rail.Languages[language]
			switch {
			case !known:
				return kit.Usage("rail new", fmt.Sprintf("unknown language %q", language), "use go, java, python or typescript")
			case !connectorName.MatchString(name) || len(name) > maxRailID:
				return kit.Usage("rail new", fmt.Sprintf("invalid name %q", name), "use up to 31 lower-case letters, digits and hyphens")
			case dir == "":
				dir = name
			}
			files, err := scaffold.Rail.Write(name, language, dir)
			if err != nil {
				return kit.Failed("rail new", err.Error(), "choose another folder with --dir")
			}
			return a.Print(map[string]any{"dir": dir, "files": files, "run": l.Run()}, func(w io.Writer) {
				fmt.Fprintf(w, "%s: %s\nbuild:  cd %s && %s\ntest:   sh kit.sh\nstart:  %s\nedit:   %s\n",
					dir, strings.Join(files, ", "), dir, l.Build, l.Start, l.Edit)
			})
		},
	}
	c.Flags().StringVar(&language, "language", "python", "the adapter's language: go, java, python or typescript")
	c.Flags().StringVar(&dir, "dir", "", "folder to write to (default ./NAME); it must be empty or absent")
	return c
}
