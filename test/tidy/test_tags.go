package tidy

import (
	"regexp"
	"strings"
)

// tierConstraint matches the build constraint of a tier, which a further one may limit to some systems. The tags tidy and reference
// belong to make tidy and test/ttk/run.
var tierConstraint = regexp.MustCompile(`^(integration \|\| slow|\(integration \|\| slow\) && .+|slow( && .+)?|tidy|reference)$`)

// checkTestTags reports a test file with any other build constraint, because Go silently ignores a file with a misspelt tag.
func checkTestTags(h *House) (found []Offence) {
	for _, f := range h.Tests {
		for line := range strings.Lines(h.read(f.Path)) {
			if strings.HasPrefix(line, "package ") {
				break
			}
			constraint, isConstraint := strings.CutPrefix(strings.TrimSpace(line), "//go:build ")
			if isConstraint && !tierConstraint.MatchString(constraint) {
				const what = `has the build constraint of no tier: write "integration || slow" or "slow"`
				found = append(found, Offence{Where: f.Path, Name: f.Path, What: what})
			}
		}
	}
	return found
}
