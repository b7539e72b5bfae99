package tidy

import (
	"fmt"
	"regexp"
	"strings"
)

var (
	// olderModel matches the terms of the compatibility section, and links to its pages on Payment Hub EE.
	olderModel = regexp.MustCompile(
		`(?i)without\s+legs|\b(old|older|released|legacy)\s+flows?\b|\bdata\s+format|\blocal-transfer\b|` +
			`compatibility/(payment-hub-ee|move-a-site|ams-jobs|flow-diagrams)`)
	userPages = []string{"README.md", "docs/concepts", "docs/glossary.md", "docs/guides", "docs/reference", "docs/tutorials"}
	// pagesOfBothModels are for users who bring an installation with them, or are generated from everything that the binary has.
	pagesOfBothModels = []string{"docs/guides/operate/cluster.md", "docs/reference/configuration.md"}
)

// checkOneModel keeps flows without legs and data formats off the pages that a new user reads.
func checkOneModel(h *House) (found []Offence) {
	for _, page := range h.Documents {
		if !withinAny(page, userPages) || withinAny(page, pagesOfBothModels) {
			continue
		}
		text := h.read(page)
		for _, match := range olderModel.FindAllStringIndex(text, -1) {
			found = append(found, Offence{
				Where: fmt.Sprintf("%s:%d", page, 1+strings.Count(text[:match[0]], "\n")), Name: page,
				What: fmt.Sprintf("mentions %q: move that to docs/compatibility", text[match[0]:match[1]]),
			})
		}
	}
	return found
}
