package tidy

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxFilesOfSecondKind is how many source files may know that payments without legs exist. All others see one payment model.
const maxFilesOfSecondKind = 30

var (
	// secondKind matches the imports, names and comments by which a file tells the two kinds of payment apart.
	secondKind = regexp.MustCompile(`(?i)internal/phee|without[ _]?legs|with_?legs|has_?legs|\bno legs\b|legless|` +
		`(released|retired|older)[ _]?flow|\binferred\b|package observer`)
	// observedPayment matches the names that derive from package observer. Outside the payment code the word has its everyday meaning.
	observedPayment = regexp.MustCompile(`\bObserved|[a-z]Observed|\bobserved[A-Z]`)
	paymentCode     = []string{"hub", "internal/ops", "internal/payment"}
)

// checkSecondKind limits the source files outside the folders phee and upgrade that know of payments without legs.
func checkSecondKind(h *House) []Offence {
	var knowing []string
	for _, file := range h.Texts {
		folders := strings.Split(file, "/")
		isSource := strings.HasSuffix(file, ".go") && !strings.HasSuffix(file, "_test.go") && !within(file, "test")
		if !isSource || slices.Contains(folders, "phee") || slices.Contains(folders, "upgrade") {
			continue
		}
		if text := h.read(file); secondKind.MatchString(text) || withinAny(file, paymentCode) && observedPayment.MatchString(text) {
			knowing = append(knowing, file)
		}
	}
	if len(knowing) <= maxFilesOfSecondKind {
		return nil
	}
	return []Offence{{
		Where: ".", Name: "files",
		What: fmt.Sprintf("%d source files know of payments without legs, and %d may. Read the payment through package journal, or move the "+
			"code behind an interface into a folder phee:\n%s", len(knowing), maxFilesOfSecondKind, strings.Join(knowing, "\n")),
	}}
}
