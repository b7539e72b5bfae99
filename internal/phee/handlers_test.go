package phee_test

import (
	"strconv"
	"testing"

	"github.com/payhub/payhub/internal/phee"
)

func TestHandlersGrowNoFasterThanTheTenants(t *testing.T) {
	allocations := func(tenants int) float64 {
		var parts phee.Parts
		for i := range tenants {
			parts.Tenants = append(parts.Tenants, "bank"+strconv.Itoa(i))
		}
		return testing.AllocsPerRun(1, func() { phee.Handlers(parts) })
	}
	if few, many := allocations(20), allocations(200); many > 10*few {
		t.Errorf("20 tenants take %.0f allocations, and 200 take %.0f", few, many)
	}
}
