package rest

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The lists of docs/compatibility/zeebe.md name exactly the operations that are served, and those that are refused with their reasons.
func TestDocumentedOperations(t *testing.T) {
	text, err := os.ReadFile("../../../docs/compatibility/zeebe.md")
	if err != nil {
		t.Fatal(err)
	}
	there, absent, found := strings.Cut(string(text), "\n## Not available\n")
	if !found {
		t.Fatal("docs/compatibility/zeebe.md has no section \"Not available\"")
	}
	var documented, wanted []string
	for _, row := range regexp.MustCompile(`(?m)^([A-Z]+ /\S*)$`).FindAllStringSubmatch(there, -1) {
		documented = append(documented, row[1])
	}
	for _, s := range (&api{}).served() {
		wanted = append(wanted, s.method+" "+s.path)
	}
	same(t, "served", wanted, documented)

	documented, wanted = regexp.MustCompile("(?m)^\\| `.*\\|$").FindAllString(absent, -1), nil
	for _, r := range refused {
		wanted = append(wanted, fmt.Sprintf("| `%s` | %s |", strings.TrimSpace(r.method+" "+r.path), r.why))
	}
	same(t, "refused", wanted, documented)
}

// same compares two lists in any order.
func same(t *testing.T, what string, wanted, documented []string) {
	t.Helper()
	for _, w := range wanted {
		if !slices.Contains(documented, w) {
			t.Errorf("%s, but not in docs/compatibility/zeebe.md: %s", what, w)
		}
	}
	for _, d := range documented {
		if !slices.Contains(wanted, d) {
			t.Errorf("in docs/compatibility/zeebe.md, but not %s: %s", what, d)
		}
	}
}
