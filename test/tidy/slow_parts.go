package tidy

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

const slowTier = ".ci/slow"

// packagePattern matches an argument of go test, such as ./test/rails or ./engine/...
var packagePattern = regexp.MustCompile(` \./([\w/]*\w)(/\.\.\.)?`)

// checkSlowParts reports tests that nobody would run: a folder that is in no part of the slow tier, and a script test/NAME/run that
// neither that tier nor the Makefile calls.
func checkSlowParts(h *House) (found []Offence) {
	script := h.read(slowTier)
	if script == "" {
		return nil
	}
	patterns := packagePattern.FindAllStringSubmatch(script, -1)
	var forgotten []string
	for _, f := range h.Tests {
		folder := path.Dir(f.Path)
		covers := func(pattern []string) bool {
			return folder == pattern[1] || pattern[2] != "" && within(folder, pattern[1])
		}
		if !slices.ContainsFunc(patterns, covers) && folder != "test/tidy" && !strings.Contains(script, "go -C "+folder+" test") {
			forgotten = append(forgotten, folder)
		}
	}
	callers := script + h.read("Makefile")
	for _, file := range h.Texts {
		if isSuite, _ := path.Match("test/*/run", file); isSuite && !strings.Contains(callers, file) {
			forgotten = append(forgotten, file)
		}
	}
	slices.Sort(forgotten)
	for _, place := range slices.Compact(forgotten) {
		found = append(found, Offence{Where: place, Name: place, What: "has tests that nothing runs: add it to a part of " + slowTier})
	}
	return found
}
