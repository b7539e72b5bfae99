//go:build integration || slow

package reconcile

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/payhub/payhub/internal/ops"
)

func TestACleanMonthHasNoBreakAndClosesAtTheProvidersBalances(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMonth(t)
		last := m.live(false)
		if found := m.breaks(); len(found) > 0 {
			t.Errorf("the breaks are %q", found)
		}
		want := map[string]int64{"rail:mpesa": m.rails["mpesa"].balance, "rail:bank": m.rails["bank"].balance}
		for tenant, place := range map[string]string{"green": ops.PlaceBooks, "blue": "tenant:blue"} {
			for _, p := range m.books[tenant].postings {
				want[place] += p.Amount.Minor
			}
		}
		want["tenant:blue"] = -want["tenant:blue"]
		for _, p := range last.Positions {
			expect(t, p.Place+" "+p.Closing, p.Place+" "+usd(want[p.Place]).Decimal())
		}
		expect(t, fmt.Sprint(len(last.Positions)), "4")
	})
}
