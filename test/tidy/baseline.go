package tidy

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// wideLinesBaseline has the fingerprint of each wide line that is older than its rule, so the rule needs no git history. An entry exempts
// one line, so a new copy of an old line is not exempt.
const wideLinesBaseline = "test/tidy/baseline/wide-lines.txt"

// WriteBaseline drops the exemptions of wide lines that are gone. It never exempts another line.
func WriteBaseline(h *House) error {
	var fingerprints []string
	for _, line := range h.wideLines() {
		if line.exempt {
			fingerprints = append(fingerprints, line.fingerprint)
		}
	}
	return h.writeBaseline(fingerprints)
}

func (h *House) writeBaseline(entries []string) error {
	slices.Sort(entries)
	var text strings.Builder
	for _, entry := range entries {
		fmt.Fprintln(&text, entry)
	}
	path := filepath.Join(h.Root, filepath.FromSlash(wideLinesBaseline))
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text.String()), 0o644)
}
