package develop

import (
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/cli/flowtest"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

func flowTestCommand(a *kit.App) *cobra.Command {
	var junit string
	var missed bool
	c := &cobra.Command{
		Use: "test DIR|FILE", Short: "run scenario files (*.test.yaml) against the models in their folder",
		Args:    kit.Arguments(1, 1, "one folder or scenario file"),
		Long:    "Runs each case in this process on a fake clock, with the built-in flows and the models in the folder. Exits with 1 if a case fails.",
		Example: "  payhub flow test flows\n  payhub flow test flows --missed --junit report.xml",
		RunE: func(c *cobra.Command, args []string) error {
			folder, err := flowtest.Read(args[0])
			if err != nil {
				return kit.Usage("flow test", err.Error(), "see docs/reference/scenarios.md")
			}
			report, err := folder.Run(c.Context())
			if err == nil && junit != "" {
				err = os.WriteFile(junit, report.JUnit(), 0o644)
			}
			if err != nil {
				return kit.Failed("flow test", err.Error(), "")
			}
			err = a.Print(report, func(w io.Writer) { printScenarios(w, report, missed) })
			if err == nil && report.Failed() > 0 {
				return kit.Failed("flow test", fmt.Sprintf("%d of %d cases failed", report.Failed(), len(report.Cases)), "")
			}
			return err
		},
	}
	c.Flags().StringVar(&junit, "junit", "", "file to write a JUnit XML report to")
	c.Flags().BoolVar(&missed, "missed", false, "list the paths that no case takes")
	return c
}

func printScenarios(w io.Writer, report *scenario.Report, missed bool) {
	var defaults []string
	for _, c := range report.Cases {
		if c.DefaultFlow != "" && !slices.Contains(defaults, c.DefaultFlow) {
			defaults = append(defaults, c.DefaultFlow)
		}
		verdict := "ok  "
		if len(c.Problems) > 0 {
			verdict = "FAIL"
		}
		fmt.Fprintf(w, "%s  %s: %s (%s)\n", verdict, c.File, c.Name, c.Duration.Round(time.Millisecond))
		for _, problem := range c.Problems {
			fmt.Fprintln(w, "        "+problem)
		}
		for _, cause := range c.Nulls {
			fmt.Fprintln(w, "        "+cause)
		}
		for _, warning := range c.Warnings {
			fmt.Fprintln(w, "        warning: "+warning)
		}
	}
	if len(defaults) > 0 {
		fmt.Fprintln(w, "the cases that name no flow ran "+strings.Join(defaults, ", "))
	}
	for _, c := range report.Coverage {
		fmt.Fprintf(w, "coverage of %s: %d of %d paths\n", c.Process, c.Paths-len(c.Missed), c.Paths)
		for i := 0; missed && i < len(c.Missed); i++ {
			fmt.Fprintln(w, "        missed: "+c.Missed[i])
		}
	}
	for _, warning := range report.Warnings {
		fmt.Fprintln(w, "warning: "+warning)
	}
	fmt.Fprintf(w, "%d passed, %d failed\n", len(report.Cases)-report.Failed(), report.Failed())
}
