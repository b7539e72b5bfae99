//go:build integration || slow

package scenario_test

import (
	"strings"
	"testing"
)

func TestAFlowAndItsHooksReadTheOriginAndWhoHasResponded(t *testing.T) {
	runExample(t, "testdata/facts/facts.test.yaml")
}

func TestACaseFailsIfAForbiddenCompletionIsAccepted(t *testing.T) {
	source := string(read(t, "../../../../examples/two-signatories/two-signatories.test.yaml"))
	source = strings.Replace(source, "second: {by: ann", "second: {by: bob", 1)
	problems := runFiles(t, source).Cases[2].Problems
	if len(problems) == 0 || !strings.Contains(problems[0], "bob has completed the task second, want a rejection") {
		t.Errorf("the case has the problems %q", problems)
	}
}
