//go:build integration || slow

package amstest_test

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/adapters/ams/amstest"
)

// The faults that cost money are seen by the matrix alone, too; the others are about what it does not do.
func TestTheMatrixFindsFaultsThatCostMoney(t *testing.T) {
	unseen := []string{
		"books a hold again under another reference", "checks funds and holds in two steps", "takes another currency as its own",
		"changes its mind about a refusal", "answers a conflict with the old receipt", "gives a hold back when it expires",
		"breaks its promise when the account is frozen", "leaves lines out of a statement", "answers Done when it does not know",
		"answers NotSent when it does not know", "has never heard of what it did",
	}
	for _, double := range doubles {
		if slices.Contains(unseen, double.fault) {
			continue
		}
		t.Run(double.fault, func(t *testing.T) {
			for _, row := range amstest.Matrix() {
				for _, result := range amstest.Report(double.make, row.Rules()) {
					if result.Failed {
						t.Logf("%s: %s", result.Rule, result.Found)
						return
					}
				}
			}
			t.Error("no cell noticed")
		})
	}
}
