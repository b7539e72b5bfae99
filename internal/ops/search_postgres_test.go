//go:build integration || slow

package ops

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

func TestReceiptsAreFoundInAnEarlierStoreOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	s := earlierStore(t, address)
	checkReceiptSearch(t, s)
	const more = "INSERT INTO payment_names SELECT upper(md5(i::text)), i FROM generate_series(1000, 30000) AS i; ANALYZE payment_names"
	if _, err := s.write.ExecContext(t.Context(), more); err != nil {
		t.Fatal(err)
	}
	if plan := planOfSearch(t, s, "EXPLAIN ", func(r row, line *string) error { return r.Scan(line) }); strings.Contains(plan, "Seq Scan") {
		t.Errorf("the plan reads all names:\n%s", plan)
	}
	checkMoneyOfEarlierRelease(t, s)
}
