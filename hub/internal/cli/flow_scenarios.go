package cli

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/authoring/scenario"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/spf13/cobra"
)

func flowTestCommand(a *app) *cobra.Command {
	var junit string
	var missed bool
	c := &cobra.Command{
		Use: "test DIR|FILE", Short: "run scenario files (*.test.yaml) against the models in their folder", Args: arguments(1, 1, "one folder or scenario file"),
		Long:    "Runs each case in this process on a fake clock, with the built-in flows and the models in the folder. Exits with 1 if a case fails.",
		Example: "  payhub flow test flows\n  payhub flow test flows --missed --junit report.xml",
		RunE: func(c *cobra.Command, args []string) error {
			files, own, err := readScenarios(args[0])
			if err != nil {
				return usage("flow test", err.Error(), "see docs/reference/scenarios.md")
			}
			models, err := server.LayeredFlows(true)
			if err != nil {
				return err
			}
			report, err := scenario.Run(c.Context(), server.ReplaceModels(models, own), server.ProcessIDs(own...), files)
			if err == nil && junit != "" {
				err = os.WriteFile(junit, report.JUnit(), 0o644)
			}
			if err != nil {
				return failed("flow test", err.Error(), "")
			}
			err = a.print(report, func(w io.Writer) { printScenarios(w, report, missed) })
			if err == nil && report.Failed() > 0 {
				return failed("flow test", fmt.Sprintf("%d of %d cases failed", report.Failed(), len(report.Cases)), "")
			}
			return err
		},
	}
	c.Flags().StringVar(&junit, "junit", "", "file to write a JUnit XML report to")
	c.Flags().BoolVar(&missed, "missed", false, "list the paths that no case takes")
	return c
}

// readScenarios reads the scenario files and models below a folder, or one scenario file and the models below its folder.
func readScenarios(path string) (files []*scenario.File, models []sdk.Resource, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, nil, err
	}
	dir, sources := path, []sdk.Resource(nil)
	if info.IsDir() {
		sources, err = server.ReadTree(os.DirFS(dir), scenario.IsFile)
	} else {
		dir, sources = filepath.Dir(path), []sdk.Resource{{Name: filepath.Base(path)}}
		sources[0].Content, err = os.ReadFile(path)
	}
	for i := 0; i < len(sources) && err == nil; i++ {
		var file *scenario.File
		file, err = scenario.Parse(sources[i].Name, sources[i].Content)
		files = append(files, file)
	}
	if err != nil || len(files) == 0 {
		return nil, nil, cmp.Or(err, errors.New(path+" has no *.test.yaml file"))
	}
	models, err = server.ReadTree(os.DirFS(dir), func(name string) bool { return server.IsModel(name) && (info.IsDir() || name != info.Name()) })
	return files, models, err
}

func printScenarios(w io.Writer, report *scenario.Report, missed bool) {
	for _, c := range report.Cases {
		verdict := "ok  "
		if len(c.Problems) > 0 {
			verdict = "FAIL"
		}
		fmt.Fprintf(w, "%s  %s: %s (%s)\n", verdict, c.File, c.Name, c.Duration.Round(time.Millisecond))
		for _, problem := range c.Problems {
			fmt.Fprintln(w, "        "+problem)
		}
	}
	for _, c := range report.Coverage {
		fmt.Fprintf(w, "coverage of %s: %d of %d paths\n", c.Process, c.Paths-len(c.Missed), c.Paths)
		for i := 0; missed && i < len(c.Missed); i++ {
			fmt.Fprintln(w, "        missed: "+c.Missed[i])
		}
	}
	fmt.Fprintf(w, "%d passed, %d failed\n", len(report.Cases)-report.Failed(), report.Failed())
}
