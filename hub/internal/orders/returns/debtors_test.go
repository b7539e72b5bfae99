package returns

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

func TestANodeReadsTheDebtorsOnceASecondAndKeepsThemInAnOutage(t *testing.T) {
	var stored []ops.Debt
	var outage error
	var log strings.Builder
	now, reads := time.Unix(1000, 0), 0
	collector := Collector{Debtors: &Debtors{
		Now: func() time.Time { return now }, Log: slog.New(slog.NewTextHandler(&log, nil)),
		Read: func(context.Context) ([]ops.Debt, error) {
			reads++
			return stored, outage
		},
	}}
	expect := func(after time.Duration, tenant string, owes bool, wantReads int) {
		t.Helper()
		now = now.Add(after)
		debit := payment.AccountLeg(payment.Place{Tenant: tenant}, payment.RolePayer, "ann")
		if got := collector.Owes(t.Context(), &debit); got != owes || reads != wantReads {
			t.Errorf("the account at %s owes: %t, after %d reads", tenant, got, reads)
		}
	}
	expect(0, "green", false, 1)
	stored = []ops.Debt{{Tenant: "green", Account: "ann"}}
	expect(debtorsTTL/2, "green", false, 1)
	expect(debtorsTTL/2, "green", true, 2)
	expect(0, "blue", false, 2)
	stored, outage = nil, errors.New("the store is down")
	expect(debtorsTTL, "green", true, 3)
	expect(debtorsTTL, "green", true, 3)
	if !strings.Contains(log.String(), outage.Error()) {
		t.Errorf("the log has %q", log.String())
	}
	outage = nil
	expect(debtorsBackoff, "green", false, 4)
}
