package develop

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// rowResult is one row of the contract in the answer of connector test.
type rowResult struct {
	Row     string  `json:"row"`
	Rule    string  `json:"rule"`
	State   string  `json:"state"` // passed, failed or skipped
	Reason  string  `json:"reason,omitempty"`
	Seconds float64 `json:"seconds"`
}

func connectorTestCommand(a *kit.App) *cobra.Command {
	var names []string
	c := &cobra.Command{
		Use: "test [DIR]", Short: "run the contract tests against a connector", Args: kit.Arguments(0, 1, "at most one folder"),
		Long: "Builds and starts the connector described in connector.json, in any language, and runs it against a simulated\n" +
			"gateway and target in fourteen failure cases.",
		Example: "  payhub connector test acme-bank\n  payhub connector test --row 'lost answer' -o json",
		RunE: func(c *cobra.Command, args []string) error {
			rows, err := chosenRows(names)
			if err != nil {
				return err
			}
			p, err := readProject("connector test", folderOf(args))
			if err != nil {
				return err
			}
			if err := p.build(c.Context(), "connector test"); err != nil {
				return err
			}
			results := []rowResult{}
			began := time.Now()
			failures := sdktest.Probe(p.subject(), rows, func(row sdktest.Row, err error) {
				r := resultOf(row, err, time.Since(began))
				began = time.Now()
				results = append(results, r)
				if a.Output == "text" {
					fmt.Fprintf(a.Out, "%-7s  %-30s %5.1fs\n", r.State, r.Row, r.Seconds)
				}
			})
			if err := a.Print(results, func(w io.Writer) {
				for _, f := range failures {
					fmt.Fprintf(w, "\n%s: %v\n", f.Row, f.Found)
				}
			}); err != nil {
				return err
			}
			if len(failures) > 0 {
				return kit.Failed("connector test", fmt.Sprintf("%d of %d cases failed", len(failures), len(rows)),
					"docs/tutorials/write-a-connector.md explains each")
			}
			return nil
		},
	}
	c.Flags().StringSliceVar(&names, "row", nil, "run only this case; may be repeated")
	return c
}

func folderOf(args []string) string {
	if len(args) == 0 {
		return "."
	}
	return args[0]
}

func chosenRows(names []string) ([]sdktest.Row, error) {
	all := sdktest.Rows()
	if len(names) == 0 {
		return all, nil
	}
	var rows []sdktest.Row
	for _, name := range names {
		i := slices.IndexFunc(all, func(r sdktest.Row) bool { return r.Name == name })
		if i < 0 {
			known := make([]string, len(all))
			for i, r := range all {
				known[i] = r.Name
			}
			return nil, kit.Usage("connector test", fmt.Sprintf("there is no row %q", name), "the rows are: "+strings.Join(known, ", "))
		}
		rows = append(rows, all[i])
	}
	return rows, nil
}

func resultOf(row sdktest.Row, err error, took time.Duration) rowResult {
	r := rowResult{Row: row.Name, Rule: row.Rule, State: "passed", Seconds: took.Seconds()}
	switch {
	case errors.Is(err, sdktest.ErrNotApplicable):
		r.State, r.Reason = "skipped", err.Error()
	case err != nil:
		r.State, r.Reason = "failed", err.Error()
	}
	return r
}
