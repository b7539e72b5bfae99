package backoffice

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the codes of a rejection into docs/reference/errors.md")

func TestThePageHasTheCodesOfARejection(t *testing.T) {
	const page = "../../../../docs/reference/errors.md"
	const header = "| Code | Meaning | The same order may succeed later |\n|---|---|---|\n"
	var rows []string
	for _, code := range errorCodes() {
		recoverable := "no"
		if code.Recoverable {
			recoverable = "yes"
		}
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", code.Code, code.Message, recoverable))
	}
	slices.Sort(rows)
	table := header + strings.Join(rows, "")

	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	current := regexp.MustCompile(regexp.QuoteMeta(header) + `(\|.*\n)*`).FindString(string(text))
	if current == table {
		return
	}
	if current == "" || !*update {
		t.Fatalf("the codes in %s are out of date: run go test ./hub/internal/operators/backoffice -run ThePage -update", page)
	}
	if err := os.WriteFile(page, []byte(strings.Replace(string(text), current, table, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}
