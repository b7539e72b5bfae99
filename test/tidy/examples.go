package tidy

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// checkExamples reports each folder of examples/ that no test runs. One counts as run if it has a test or a scenario file, or if a test
// or a tutorial names it, because test/docs runs the tutorials.
func checkExamples(h *House) (found []Offence) {
	if len(h.Packages) == 0 {
		return nil
	}
	runners := slices.DeleteFunc(slices.Clone(h.Documents), func(page string) bool { return !within(page, "docs/tutorials") })
	for _, f := range h.Tests {
		runners = append(runners, f.Path)
	}
	entries, _ := os.ReadDir(filepath.Join(h.Root, "examples")) // a module may have none
	for _, entry := range entries {
		folder := "examples/" + entry.Name()
		scenarios, _ := filepath.Glob(filepath.Join(h.Root, folder, "*.test.yaml"))
		runs := func(file string) bool { return within(file, folder) || strings.Contains(h.read(file), folder) }
		if entry.IsDir() && len(scenarios) == 0 && !slices.ContainsFunc(runners, runs) {
			found = append(found, Offence{Where: folder, Name: folder, What: "no test runs this example"})
		}
	}
	return found
}
