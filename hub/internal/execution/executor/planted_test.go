package executor_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"testing"
)

const model = "../../../../internal/payment/"

const randomFlows = "TestRandomFlowsKeepTheBooks"

// witness is a test that is known to catch a bug. firstCase is a case of the random flows with seed 1. A change to their generator gives
// that number another flow, so the search continues with the next cases.
type witness struct {
	test      string
	firstCase int
}

func randomCase(number int) witness { return witness{randomFlows, number} }

// run runs the test in a test binary, until its first failure.
func (w witness) run(binary string, cases int) ([]byte, error) {
	command := exec.Command(binary, "-test.failfast", "-test.run=^"+w.test+"$")
	command.Env = append(os.Environ(), "SEED=1", fmt.Sprint("LEGS_CASE=", w.firstCase), fmt.Sprint("LEGS_CASES=", cases))
	return command.CombinedOutput()
}

// planted are bugs in admission, the executor and the settlement. Each replaces a text that occurs once in its file.
var planted = []struct {
	name, file, old, new string
	caughtBy             witness
}{
	{"deliver without cover", model + "plan.go", "\tif !p.covered() {\n", "\tif false {\n", randomCase(2)},
	{
		"book before the payee is paid", model + "plan.go",
		"if p.State(p.Leg(PayeeLeg)) != LegDone || !p.MustComplete() {", "if !p.covered() {",
		randomCase(12),
	},
	{
		"release while the payee may be paid", model + "plan.go", "return !p.MustComplete() && (paying == nil ||",
		"return true || (paying == nil ||",
		randomCase(9),
	},
	{"legs change after money has moved", model + "edit.go", "\tif p.started() {\n", "\tif false {\n", randomCase(63)},
	{"a restore needs no audit", model + "restore.go", "\tif p.History.Final != \"\" {\n", "\tif true {\n", randomCase(126)},
	{
		"an audit trusts legs that may have changed", model + "restore.go", "before.LegsOpen || mayChangeLegs(p, model.Steps)", "before.LegsOpen",
		witness{test: "TestAnAuditWaitsForTheLegsThatTheBackupLacks"},
	},
	{
		"not sent counts although another delivery may have sent", model + "report.go", "if o.FirstSentBy(delivery) && p.MayVoid(o) {",
		"if p.MayVoid(o) {",
		witness{test: "TestNotSentDoesNotCountAfterAnotherDelivery"},
	},
	{
		"a decision is never verified", model + "report.go", "o.Unverified = outcome.ByOperator || calledBack", "o.Unverified = calledBack",
		randomCase(1253),
	},
	{"a wrong done stands", "operations.go", "\tcase decidedDone && denies(answer, o):\n", "\tcase decidedDone && false:\n", randomCase(1253)},
	{"a callback does not reopen", model + "fold.go", "\to.Unverified = true\n", "", randomCase(49)},
	{
		"the settlement forgets open operations", model + "settle.go", "\toperations := p.allUnresolved()\n",
		"\tvar operations []*Operation\n",
		randomCase(3),
	},
	{
		"the settlement leaves a hold", model + "settle.go", "\t\t\t\toperations = append(operations, p.ending(l, standing, Release))\n", "",
		randomCase(86),
	},
	{"a late success does not debit the payer", model + "settle.go", "\tif !p.covered() { //", "\tif false { //", randomCase(554)},
	{"a later delivery sends without a query", "operations.go", "\tcase o.FirstSentBy(d.Step):\n", "\tcase true:\n", randomCase(3)},
	{
		"a request is lost before its deadline", "operations.go", "payment.Open && d.expired(o.SentAt):", "payment.Open:",
		randomCase(1212),
	},
	{
		"silence is a rejection", "operations.go", "\tcase o.Overdue:\n\t\treturn nil\n",
		"\tcase o.Overdue:\n\t\treturn result(o, payment.FoundRejected, answer)\n",
		randomCase(406),
	},
	{"a split is not screened", model + "screen.go", " || l.Role == RoleSplit", "", randomCase(1)},
	{"rejected money pays its fees", model + "suspense.go", "\t\tdropAddedLegs(p)\n", "", randomCase(12)},
	{"fees have no bound", model + "edit_checks.go", "if total.Minor > bound.Minor {", "if false {", randomCase(176)},
}

func TestPlantedBugsStillApply(t *testing.T) {
	for _, bug := range planted {
		source, err := os.ReadFile(bug.file)
		if n := bytes.Count(source, []byte(bug.old)); err != nil || n != 1 {
			t.Errorf("%s: %s has %q %d times (%v)", bug.name, bug.file, bug.old, n, err)
		}
	}
}
