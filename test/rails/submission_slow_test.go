//go:build slow

package rails

import "testing"

func TestALargePayrollIsOneSubmission(t *testing.T) {
	submitPayroll(t, 3000)
}
