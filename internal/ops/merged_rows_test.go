//go:build integration || slow

package ops

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// One upsert with both rows would fail, and its partition's exporter could never pass it.
func TestRowsWhoseKeysAreStoredAlikeAreNotMerged(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	store := storeWith(t, address, func(c *Changes) {
		for i, name := range []string{"a\x00", "a\xff", "b"} {
			c.Workers[JobWorker{Type: "pay", Name: name}] = int64(i + 1)
		}
	})
	var workers, sum int
	err = store.one(t.Context(), "SELECT count(*), sum(last_seen) FROM workers", nil, func(r row) error { return r.Scan(&workers, &sum) })
	if err != nil || workers != 2 || sum != 2+3 {
		t.Errorf("there are %d workers, whose times add up to %d: %v", workers, sum, err)
	}
}
