//go:build integration || slow

package scenario_test

import "testing"

func TestTheRulesOfGrantsAndFacts(t *testing.T) {
	mustPass(t, runFiles(t, string(read(t, "testdata/grants.test.yaml"))))
}
