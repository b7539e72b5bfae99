//go:build slow

package rails

import (
	"errors"
	"fmt"
	"testing"

	"github.com/payhub/payhub/internal/testkit/ledgertest"
)

// It is slow, because the ledger counts as stopped only 20 seconds after the restart.
func TestARestartedLedgerWhoseStoreIsLostContinuesAfterAnApproval(t *testing.T) {
	books, store := ledgertest.PostgresFor(t), ledgertest.PostgresFor(t)
	h := start(t, setup{tenant: fmt.Sprintf(", accountSystem: {url: %q}", books.URL("")), args: []string{"--operations.store", store.URL("")}})
	h.await(h.payOut("10"), "COMMITTED")
	if err := errors.Join(store.Kill(), books.Kill(), books.Start(t.Context())); err != nil {
		t.Fatal(err)
	}
	waiting := h.payOut("20")
	h.expectAt("/api/v1/work/items?kind=stops", "has restarted", `"id":"resume-ledger"`)
	h.expectOpen(waiting)
	h.resumeLedger("DONE", "--accept-loss")
	h.await(waiting, "COMMITTED")
	if err := store.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	h.expectBooks("green-1 970.00")
}
