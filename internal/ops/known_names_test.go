//go:build integration || slow

package ops

import (
	"fmt"
	"sync"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// A key that was used before must not pass for a new one because it shared a query with new ones.
func TestConcurrentQueriesForNamesGetTheirOwnResultsOnPostgreSQL(t *testing.T) {
	address, err := ledgertest.PostgresFor(t).Schema(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	store := storeWith(t, address, func(*Changes) {})
	const callers = 600
	err = store.update(t.Context(), func(tx *transaction) {
		for n := 0; n < callers; n += 3 {
			tx.addNames(int64(n), nameRows{}, nameRows{all: []string{fmt.Sprint(`"id\`, n)}})
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	var running sync.WaitGroup
	for n := range callers {
		running.Go(func() {
			lacks, err := store.lacksNames(t.Context(), []string{"new", fmt.Sprint(`"id\`, n)})
			if isKnown := n%3 == 0; err != nil || lacks == isKnown {
				t.Errorf("the store lacks name %d: %t, %v", n, lacks, err)
			}
		})
	}
	running.Wait()
}
