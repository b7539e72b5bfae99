package tidy

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"
)

// maxColumns is the width of a line of Go, in characters. A tab counts as one.
const maxColumns = 140

// wideLine is a line that is wider than maxColumns.
type wideLine struct {
	file            string
	number, columns int
	fingerprint     string
	exempt          bool
}

// checkWidth reports the wide lines that the baseline does not have, which are those that were added or changed since it was written.
func checkWidth(h *House) (found []Offence) {
	for _, line := range h.wideLines() {
		if line.exempt {
			continue
		}
		found = append(found, Offence{
			Where: fmt.Sprintf("%s:%d", line.file, line.number), Name: line.file + " " + line.fingerprint,
			What: fmt.Sprintf("has %d columns, %d are allowed in a new or changed line: wrap it", line.columns, maxColumns),
		})
	}
	return found
}

// wideLines lists the wide lines of all Go files that are not generated, tests included.
func (h *House) wideLines() (wide []wideLine) {
	exemptions := map[string]int{}
	for _, entry := range strings.Fields(h.read(wideLinesBaseline)) {
		exemptions[entry]++
	}
	files := slices.Clone(h.Tests)
	for _, p := range h.Packages {
		files = append(files, p.Files...)
	}
	for _, f := range files {
		for i, line := range strings.Split(h.read(f.Path), "\n") {
			columns := utf8.RuneCountInString(line)
			if columns <= maxColumns {
				continue
			}
			key := fingerprint(line)
			wide = append(wide, wideLine{file: f.Path, number: i + 1, columns: columns, fingerprint: key, exempt: exemptions[key] > 0})
			exemptions[key]--
		}
	}
	return wide
}

// fingerprint identifies a line by its words alone. An old line therefore stays exempt when it moves to another file, or when the
// formatter indents or aligns it differently.
func fingerprint(line string) string {
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(line), " ")))
	return fmt.Sprintf("%x", sum[:4])
}
