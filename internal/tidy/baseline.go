package tidy

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A baseline exempts the code that is older than its rule. Baselines are files, so the rules need no git history.
const (
	// wideLinesBaseline has the fingerprint of each exempt line.
	wideLinesBaseline = "internal/tidy/baseline/wide-lines.txt"
	// methodsBaseline has the name of each oversized type, and its number of methods.
	methodsBaseline = "internal/tidy/baseline/methods.txt"
)

// WriteBaselines records the oversized types as they are now, and drops the exemptions of wide lines that are gone. It never exempts
// another wide line.
func WriteBaselines(h *House) error {
	var oversized []string
	for _, t := range h.sizedTypes() {
		if t.NumMethods() > maxMethods {
			oversized = append(oversized, fmt.Sprint(t.name, " ", t.NumMethods()))
		}
	}
	if err := h.writeBaseline(methodsBaseline, oversized); err != nil {
		return err
	}
	fingerprints := map[string]bool{}
	exempt := strings.Fields(h.read(wideLinesBaseline))
	for _, line := range h.wideLines() {
		if slices.Contains(exempt, line.fingerprint) {
			fingerprints[line.fingerprint] = true
		}
	}
	return h.writeBaseline(wideLinesBaseline, slices.Collect(maps.Keys(fingerprints)))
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
