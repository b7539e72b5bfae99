//go:build integration || slow

package ledger_test

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

func TestADayReadsNoOtherDaysOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	if err := server.Exec(t.Context(), pgcount.ReportPlans); err != nil {
		t.Fatal(err)
	}
	proxy := pgcount.Start(t, server.URL(""))
	h := openHistory(t, "pgx", proxy.URL)
	h.checkSkewedDays()
	rowsOfDay := func(day int64) int {
		h.exec("ANALYZE")
		h.checkDay(day)
		proxy.Take()
		h.postings(day)
		return proxy.Take().Rows
	}
	short := rowsOfDay(1)
	h.credit(3001, 30_000)
	long := rowsOfDay(28)
	t.Logf("a day reads %d rows of 3 days, and %d of 30", short, long)
	if short == 0 || long > 2*short {
		t.Error("that is more than twice as many")
	}
}
