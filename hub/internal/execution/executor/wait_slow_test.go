//go:build slow

package executor_test

import "testing"

func TestAPayoutWaitsForADayOnTheLongestRoute(t *testing.T) {
	waitForADay(t, []string{"acme", "b", "c", "d", "e"})
}
