//go:build integration || slow

package ops

import (
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
	"github.com/payhub/payhub/internal/testkit/pgcount"
)

func TestCostsOnPostgreSQL(t *testing.T) {
	server := ledgertest.PostgresFor(t)
	schema := func() string {
		address, err := server.Schema(t.Context())
		mustSucceed(t, err)
		return address
	}
	t.Run("customers", func(t *testing.T) { checkCustomers(t, openAt(t, schema())) })
	t.Run("a seller with many payments", func(t *testing.T) { checkLargeSeller(t, openAt(t, schema())) })
	t.Run("a tenant's rates", func(t *testing.T) { checkTenantRates(t, openAt(t, schema())) })
	t.Run("retention", func(t *testing.T) { checkSharedRetention(t, pgcount.Start(t, schema())) })
}

func checkLargeSeller(t *testing.T, s *Store) {
	addPayments(t, s, 1, maxSelective+1, 1000, "271", "273")
	sellers := [][]string{{"273"}, {"273"}} // The second has too many accounts for a walk.
	for key := range int64(mostWalked) {
		sellers[1] = append(sellers[1], fmt.Sprint(300+key))
		addPayments(t, s, 5000+key, 1, 1000, fmt.Sprint(300+key), "273")
	}
	expect := func(when string) {
		for _, accounts := range sellers {
			if n := paymentsOf(t, s, mostRows, accounts...); n != maxSelective+1+mostWalked {
				t.Errorf("%s, a seller with %d accounts has %d payments", when, len(accounts), n)
			}
		}
	}
	expect("while busy")
	execute(t, s, `INSERT INTO payments SELECT copy.* FROM payments p, generate_series(10000, 15000) n,
		jsonb_populate_record(p, jsonb_build_object('instance_key', n, 'started_at', n)) AS copy WHERE p.instance_key = 1`)
	expect("without recent payments")
}

func checkSharedRetention(t *testing.T, proxy *pgcount.Proxy) {
	s, other := openAt(t, proxy.URL), openAt(t, proxy.URL)
	addPayments(t, s, 1, 2*retentionStep+1, 1000, "271", "273")
	execute(t, s, "UPDATE payments SET ended_at = 1000 + instance_key, state = 'COMMITTED'")
	execute(t, s, "UPDATE instances SET ended_at = 1000 + key")
	names := countOf(t, s, "payment_names WHERE instance_key = 1")
	forget := func(before int64) {
		proxy.Take()
		n, err := s.forget(t.Context(), before)
		statements := proxy.Take().Statements
		t.Logf("%d payments took %d statements", n, statements)
		if err != nil || n != retentionStep || statements >= n {
			t.Errorf("want %d payments, and fewer statements (%v)", retentionStep, err)
		}
	}
	mustSucceed(t, other.updateAside(t.Context(), func(claim *transaction) {
		claimExpired(claim, 9000, "[]")
		forget(9000)
	}))
	if left := countOf(t, s, fmt.Sprint("payments WHERE instance_key <= ", retentionStep)); left != retentionStep {
		t.Errorf("%d payments are left of another node's claim", left)
	}
	forget(9000)
	for rows, want := range map[string]int{"payments": 1, "instances": 1, "payment_names": names} {
		if got := countOf(t, s, rows); got != want {
			t.Errorf("%s has %d rows, want %d", rows, got, want)
		}
	}
}
