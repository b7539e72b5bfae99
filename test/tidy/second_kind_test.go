//go:build tidy

package tidy

import (
	"fmt"
	"testing"
)

func TestOneFileTooManyThatKnowsTheSecondKindIsFound(t *testing.T) {
	for _, c := range []struct {
		file, text string
		counts     bool
	}{
		{"hub/a.go", `import "github.com/payhub/payhub/internal/phee/observer"`, true},
		{"hub/a.go", "if p.Inferred != nil {}", true},
		{"hub/a.go", "func startObserved() {}", true},
		{"adapters/a.go", "// A flow without legs has no route.", true},
		{"connectors/a.go", "var requestsObserved int", false},
		{"hub/internal/phee/refunds/a.go", "func withoutLegs() {}", false},
		{"internal/upgrade/a.go", "func withoutLegs() {}", false},
		{"hub/a_test.go", "package hub // without legs", false},
	} {
		files := map[string]string{c.file: c.text}
		for i := range maxFilesOfSecondKind {
			files[fmt.Sprintf("hub/%d.go", i)] = "journal.WithLegs(view)"
		}
		if found := len(checkSecondKind(houseOf(t, files))) > 0; found != c.counts {
			t.Errorf("%s with %q: found is %v", c.file, c.text, found)
		}
	}
}
