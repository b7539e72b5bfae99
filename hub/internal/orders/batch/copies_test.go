package batch_test

import (
	"slices"
	"testing"
	"time"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/batch"
)

func TestACopyWithinAFileWaitsForTheApprover(t *testing.T) {
	type row = contract.BatchRow
	for name, c := range map[string]struct {
		change func(*row)
		isCopy bool
	}{
		"equal":               {func(*row) {}, true},
		"in another spelling": {func(r *row) { r.Payee.ID, r.Amount.Value = "+254700000001", "12.5" }, true},
		"with an id":          {func(r *row) { r.RequestID = "bonus" }, false},
		"with a note":         {func(r *row) { r.Note = "April" }, false},
		"with another name":   {func(r *row) { r.PayeeName = "Ben" }, false},
		"for a beneficiary":   {func(r *row) { r.ResolvedFrom.Beneficiary.ID = "N-2" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			var rows batch.Rows
			for i, phone := range []string{"254700000001", "254700000002", "254700000001"} {
				wage := row{
					RequestID: batch.DefaultRequestID(i + 1), PayeeName: "Ada", Payee: contract.Party{Type: "MSISDN", ID: phone},
					Amount: contract.Amount{Value: "12.50", Currency: "USD"},
				}
				if i == 2 {
					c.change(&wage)
				}
				rows.Add(wage)
			}
			w := newWorld()
			receipt, err := batch.Submit(t.Context(), w, batch.Submission{Tenant: "greenbank", Order: contract.BatchOrder{ID: "b"}, Rows: &rows})
			if started := len(w.of(flows.Batch)) > 0; err != nil || receipt.Held != c.isCopy || started == c.isCopy {
				t.Fatalf("%+v and %v; the batch has started: %t", receipt, err, started)
			}
			if c.isCopy {
				expectLastRowSkipped(t, w, receipt)
			}
		})
	}
}

func expectLastRowSkipped(t *testing.T, w *world, receipt batch.Receipt) {
	t.Helper()
	held, err := batch.Preview(t.Context(), w, "greenbank", "b", time.Now())
	if first := slices.IndexFunc(held, func(r batch.HeldRow) bool { return r.Duplicate }); err != nil || first != 2 {
		t.Fatalf("the preview has %+v: %v", held, err)
	}
	if err := batch.Decide(t.Context(), w, "greenbank", "b", batch.Decision{Approved: true, NewRowsOnly: true}); err != nil {
		t.Fatal(err)
	}
	summary, err := batch.Find(t.Context(), w, nil, "greenbank", "b")
	if err != nil || summary.Skipped != 1 || summary.DuplicateRows != 1 || receipt.DuplicateRows != 1 {
		t.Errorf("%+v becomes %+v: %v", receipt, summary, err)
	}
}
