//go:build slow

package reconcile

import "testing"

func TestManyStatementsWithChangedMoneyAreNeverClean(t *testing.T) {
	for round := range uint64(20) {
		changeMoney(t, round+1)
	}
}
