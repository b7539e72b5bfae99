//go:build integration || slow

package payments_test

import (
	"encoding/csv"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/sim/chaos/books"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// awaitBatch asks for a batch until it satisfies a condition.
func awaitBatch(t *testing.T, p *dev.Process, path string, reached func(batchSummary) bool) (s batchSummary) {
	t.Helper()
	testkit.Succeeds(t, "the batch", func() error {
		s = batchSummary{}
		a := p.Ask(http.MethodGet, path, "", "Platform-TenantId: "+dev.PayerBank)
		if a.Status != http.StatusOK {
			t.Fatalf("the batch is answered with %d %s", a.Status, a.Body)
		}
		if a.JSON(t, &s); reached(s) {
			return nil
		}
		return fmt.Errorf("it stays at %+v", s)
	})
	return s
}

// payhub is killed right after it took a file, and in the middle of it, and the file is sent again each time: every row is in both
// ledgers exactly once, and those that cannot be paid in none.
func TestABatchThatIsKilled(t *testing.T) { hubtest.Test(t, testABatchThatIsKilled) }

func testABatchThatIsKilled(t *testing.T) {
	p := dev.Start(t, "")
	file, cents := wages(350)
	path := sendBatch(t, p, "wages-may", file)
	for _, paid := range []int{0, 90, 180} {
		awaitBatch(t, p, path, func(s batchSummary) bool { return s.Successful >= paid })
		p = p.Again(syscall.SIGKILL)
		if again := sendBatch(t, p, "wages-may", file); again != path {
			t.Fatalf("the same file is another batch: %s, first %s", again, path)
		}
	}
	s := awaitBatch(t, p, path, func(s batchSummary) bool { return s.Status == "COMPLETED" })
	if want := (batchSummary{"COMPLETED", 350, 343, 7, 0, 0, "600.25", "14.00"}); s != want {
		t.Errorf("got %+v, want %+v", s, want)
	}
	expectResult(t, p, path[strings.LastIndex(path, "/")+1:], s)
	if p.End(syscall.SIGTERM) != 0 {
		t.Fatal("payhub did not end in order")
	}
	payer, payee := ledgerFile(t, p, dev.PayerBank), ledgerFile(t, p, dev.PayeeBank)
	books.AtRest("payer's", payer, t.Errorf, t.Errorf)
	books.AtRest("payee's", payee, t.Errorf, t.Errorf)
	books.Cleared(t.Errorf, payer, payee)
	credits := books.Footprints(payee)
	var moved []int64
	for id, debit := range books.Footprints(payer) {
		if debit.Net == 0 {
			continue
		}
		if moved = append(moved, -debit.Net); !debit.Is("book", debit.Net) || !credits[id].Is("credit", -debit.Net) {
			t.Errorf("%s: the payer's ledger has %+v, the payee's %+v", id, debit, credits[id])
		}
		delete(credits, id)
	}
	maps.DeleteFunc(credits, func(_ string, f books.Footprint) bool { return f.Net == 0 })
	if slices.Sort(moved); !slices.Equal(moved, cents) || len(credits) != 0 {
		t.Errorf("paid %v, want %v; credits without a debit: %v", moved, cents, credits)
	}
}

// expectResult waits until the operations API says of a batch what the engine said, and reads its result file.
func expectResult(t *testing.T, p *dev.Process, id string, want batchSummary) {
	t.Helper()
	var listed batchSummary
	for deadline := time.Now().Add(time.Minute); listed != want && time.Now().Before(deadline); time.Sleep(50 * time.Millisecond) {
		listed = batchSummary{}
		if a := p.Ask(http.MethodGet, "/api/v1/batches/"+id, ""); a.Status == http.StatusOK {
			a.JSON(t, &listed)
		}
	}
	if listed != want {
		t.Errorf("the operations API says %+v, the engine %+v", listed, want)
	}
	rows, err := csv.NewReader(strings.NewReader(p.Ask(http.MethodGet, "/api/v1/batches/"+id+"/result.csv", "").Body)).ReadAll()
	if err != nil || len(rows) != want.Total+1 {
		t.Fatalf("the result has %d rows: %v", len(rows), err)
	}
	for i, row := range rows[1:] {
		status := "COMMITTED"
		if (i+1)%50 == 0 {
			status = "ABORTED"
		}
		if row[1] != fmt.Sprint("wage-", i+1) || row[10] != status {
			t.Errorf("row %d is %v", i+1, row)
		}
	}
}
