package reconcile

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
)

func TestEachDayFromTheFirstPaymentIsReconciledByDefaultButNotDuringARecovery(t *testing.T) {
	withBank(t, "no time is stated", false, func(t *testing.T, m *month) {
		s, awaitsRecovery := m.service, false
		s.AwaitsRecovery = func(context.Context) (bool, error) { return awaitsRecovery, nil }
		at := func(day, hour int, want string) {
			t.Helper()
			time.Sleep(time.Until(time.Date(2000, 1, day, hour, 0, 0, 0, time.UTC)))
			must(t, errors.Join(s.Schedule(t.Context()), s.drain(t.Context()), s.Schedule(t.Context())))
			runs, err := s.runs.List(t.Context(), ops.ReconciliationFilter{Tenant: "green"}, ops.Page{Sort: "date", Ascending: true})
			must(t, err)
			overdue, err := s.isOverdue(t.Context(), "green")
			must(t, err)
			got := fmt.Sprint("overdue ", overdue)
			for _, run := range runs.Items {
				got += " " + run.Date[8:]
			}
			expect(t, got, want)
		}
		at(13, 12, "overdue false")
		m.settle(m.toBlue(10_00))
		at(14, 1, "overdue false")
		at(14, 2, "overdue false 13")
		awaitsRecovery = true
		at(16, 2, "overdue true 13")
		awaitsRecovery = false
		at(16, 3, "overdue false 13 14 15")
	})
}
