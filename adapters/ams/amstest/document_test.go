package amstest_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/payhub/payhub/adapters/ams/amstest"
	"github.com/payhub/payhub/adapters/ams/blnk/blnktest"
	"github.com/payhub/payhub/adapters/ams/fineract/fineracttest"
	"github.com/payhub/payhub/adapters/ams/ledger/ledgertest"
	"github.com/payhub/payhub/internal/testkit"
)

var update = flag.Bool("update", false, "write docs/reference/conformance/account-systems.md")

// subjects are the adapters of the page, in its columns.
var subjects = []struct {
	name string
	make amstest.Factory
}{
	{"ledger", ledgertest.New},
	{"fineract", fineracttest.New},
	{"blnk", blnktest.New},
}

const page = "../../../docs/reference/conformance/account-systems.md"

// What the documentation says about adapters is what the kit finds.
func TestThePageOfTheMatrixIsTrue(t *testing.T) {
	testkit.Checks(t, 15) // the adapters' own tests have more
	want := document(t)
	if *update {
		if err := os.WriteFile(filepath.FromSlash(page), []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(filepath.FromSlash(page))
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want {
		t.Errorf("docs/reference/conformance/account-systems.md is not what the kit finds: go test ./adapters/ams/amstest -run Matrix -update\n%s", want)
	}
}

func document(t *testing.T) string {
	var text strings.Builder
	text.WriteString(`# Account systems: what is proven of each

Written by ` + "`go test ./adapters/ams/amstest -run Matrix -update`" + `; a test holds it against what the conformance kit finds.

- **ledger**: payhub's own books, on SQLite. On PostgreSQL the same kit runs in ` + "`adapters/ams/ledger`" + `.
- **fineract**: Apache Fineract 1.x behind its adapter. The system is a double in this repository, made from Fineract's source; it
  is not Fineract itself. With FINERACT_URL set the kit runs against a real one as well.
- **blnk**: Blnk behind its adapter, against a small double. With BLNK_URL set the kit runs against a real one as well.

## Failures of a payment

Each row in every way its operation can reach the system: ` + columns() + `. At the end of each, balances are exact, the books sum to
zero, nobody has less than nothing available, and no key is booked twice.

`)
	head(&text, "Failure, and what is done about it")
	for _, row := range amstest.Matrix() {
		fmt.Fprintf(&text, "| %s |", row.Name)
		for _, subject := range subjects {
			fmt.Fprintf(&text, " %s |", summary(t, subject.name, amstest.Report(subject.make, row.Rules())))
		}
		text.WriteString("\n")
	}
	text.WriteString("\n## Rules of the contract\n\n")
	head(&text, "Rule")
	for _, rule := range amstest.Rules() {
		fmt.Fprintf(&text, "| %s |", rule.Name)
		for _, subject := range subjects {
			fmt.Fprintf(&text, " %s |", verdict(t, subject.name, amstest.Report(subject.make, []amstest.Rule{rule})[0]))
		}
		text.WriteString("\n")
	}
	return text.String()
}

func columns() string {
	var names []string
	for _, column := range amstest.Columns() {
		names = append(names, string(column))
	}
	return strings.Join(names, ", ")
}

func head(text *strings.Builder, first string) {
	fmt.Fprintf(text, "| %s |", first)
	for _, subject := range subjects {
		fmt.Fprintf(text, " %s |", subject.name)
	}
	text.WriteString("\n|---|" + strings.Repeat("---|", len(subjects)) + "\n")
}

// summary is how many cells of a row hold.
func summary(t *testing.T, name string, results []amstest.Result) string {
	held, why := 0, ""
	for _, result := range results {
		switch {
		case result.Failed:
			t.Errorf("%s: %s: %s", name, result.Rule, result.Found)
		case result.Skipped:
			why = reason(result)
		default:
			held++
		}
	}
	if held == 0 && why != "" {
		return "not claimed: " + why
	}
	return fmt.Sprintf("%d of %d", held, len(results))
}

func verdict(t *testing.T, name string, result amstest.Result) string {
	switch {
	case result.Failed:
		t.Errorf("%s: %s: %s", name, result.Rule, result.Found)
		return "no"
	case result.Skipped:
		return "not claimed: " + reason(result)
	default:
		return "yes"
	}
}

func reason(result amstest.Result) string {
	lines := strings.Split(strings.TrimSpace(result.Found), "\n")
	last := lines[len(lines)-1]
	last = strings.TrimPrefix(last, "the system does not declare ")
	return strings.TrimPrefix(last, "the system under test ")
}
