//go:build slow

package rails

import "testing"

func TestALargePayrollWaitsAtItsBankOvernight(t *testing.T) {
	payOvernight(t, 3000)
}
