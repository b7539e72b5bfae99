package tidy

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A baseline exempts the code that is older than its rule. Baselines are files, so the rules need no git history.
const (
	// wideLinesBaseline has the fingerprint of each exempt line. An entry exempts one line, so a new copy of an old line is not exempt.
	wideLinesBaseline = "test/tidy/baseline/wide-lines.txt"
	// methodsBaseline has the name of each oversized type, and its number of methods.
	methodsBaseline = "test/tidy/baseline/methods.txt"
)

// WriteBaselines lowers the limits of the types that have shrunk, and drops the exemptions of wide lines that are gone. It never raises
// a limit, and never exempts another type or line.
func WriteBaselines(h *House) error {
	var oversized []string
	limits := h.methodLimits()
	for _, t := range h.sizedTypes() {
		limit := min(t.NumMethods(), limits[t.name])
		if limit > maxMethods {
			oversized = append(oversized, fmt.Sprint(t.name, " ", limit))
		}
	}
	if err := h.writeBaseline(methodsBaseline, oversized); err != nil {
		return err
	}
	var fingerprints []string
	for _, line := range h.wideLines() {
		if line.exempt {
			fingerprints = append(fingerprints, line.fingerprint)
		}
	}
	return h.writeBaseline(wideLinesBaseline, fingerprints)
}

func (h *House) writeBaseline(file string, entries []string) error {
	slices.Sort(entries)
	var text strings.Builder
	for _, entry := range entries {
		fmt.Fprintln(&text, entry)
	}
	path := filepath.Join(h.Root, filepath.FromSlash(file))
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}
