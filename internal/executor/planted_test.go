package executor_test

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// planted are bugs in admission, the executor and the settlement. Each replaces a text that occurs once in its file.
var planted = []struct{ name, file, old, new string }{
	{"deliver without cover", "../payment/plan.go", "\tif !p.covered() {\n", "\tif false {\n"},
	{
		"book before the payee is paid", "../payment/plan.go",
		"if p.State(p.Leg(PayeeLeg)) != LegDone || !p.MustComplete() {", "if !p.covered() {",
	},
	{
		"release while the payee may be paid", "../payment/plan.go", "return !p.MustComplete() && (paying == nil ||",
		"return true || (paying == nil ||",
	},
	{"legs change after money has moved", "../payment/edit.go", "\tif p.started() {\n", "\tif false {\n"},
	{"a restore needs no audit", "../payment/restore.go", "\tif p.History.Final != \"\" {\n", "\tif true {\n"},
	{"an audit trusts legs that may have changed", "../payment/restore.go", "stillOpen || mayChangeLegs(p, model.Steps)", "stillOpen"},
	{
		"not sent counts although another delivery may have sent", "../payment/report.go", "if o.FirstSentBy(delivery) && p.MayVoid(o) {",
		"if p.MayVoid(o) {",
	},
	{"a decision is never verified", "../payment/report.go", "o.Unverified = outcome.ByOperator || calledBack", "o.Unverified = calledBack"},
	{"a wrong done stands", "operations.go", "\tcase decidedDone && denies(answer, o):\n", "\tcase decidedDone && false:\n"},
	{"a callback does not reopen", "../payment/fold.go", "\to.Unverified = true\n", ""},
	{
		"the settlement forgets open operations", "../payment/settle.go", "\toperations := p.allUnresolved()\n",
		"\tvar operations []*Operation\n",
	},
	{"the settlement leaves a hold", "../payment/settle.go", "\t\t\t\toperations = append(operations, p.ending(l, standing, Release))\n", ""},
	{"a late success does not debit the payer", "../payment/settle.go", "\tif !p.covered() { //", "\tif false { //"},
	{"a later delivery sends without a query", "operations.go", "\tif o.FirstSentBy(d.Step) {\n", "\tif true {\n"},
	{"a request is lost before its deadline", "operations.go", "} else if mayResend && d.expired(o.SentAt) {", "} else if mayResend {"},
	{
		"silence is a rejection", "operations.go", "\tcase o.Overdue:\n\t\treturn nil\n",
		"\tcase o.Overdue:\n\t\treturn result(o, payment.FoundRejected, answer)\n",
	},
}

func TestPlantedBugsStillApply(t *testing.T) {
	for _, bug := range planted {
		source, err := os.ReadFile(bug.file)
		if n := bytes.Count(source, []byte(bug.old)); err != nil || n != 1 {
			t.Errorf("%s: %s has %q %d times (%v)", bug.name, bug.file, bug.old, n, err)
		}
	}
}

var failedCase = regexp.MustCompile(`LEGS_CASE=\d+: .*`)

// The property test finds each planted bug. The tree stays as it is: the compiler gets an overlay.
func TestPlantedBugsAreCaught(t *testing.T) {
	testkit.Torture(t)
	for _, bug := range planted {
		t.Run(bug.name, func(t *testing.T) {
			file, err := filepath.Abs(bug.file)
			if err != nil {
				t.Fatal(err)
			}
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			changed, overlay := filepath.Join(t.TempDir(), "changed.go"), filepath.Join(t.TempDir(), "overlay.json")
			list, _ := json.Marshal(map[string]map[string]string{"Replace": {file: changed}}) // strings only
			for name, content := range map[string]string{changed: strings.Replace(string(source), bug.old, bug.new, 1), overlay: string(list)} {
				if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			property := exec.Command("go", "test", "-vet=off", "-failfast", "-overlay", overlay, "-run", "^TestRandomFlowsKeepTheBooks$", ".")
			out, _ := property.CombinedOutput()
			found := failedCase.Find(out)
			if found == nil {
				t.Fatalf("it was not caught:\n%s", out)
			}
			t.Logf("%s", found)
		})
	}
}
