package backoffice_test

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/internal/ops"
)

// wages puts a batch of 150 payments into the engine and the store: the first is paid, the second refused, the third on its way to
// another institution, and the others are not started.
func (d *desk) wages() (id string) {
	d.t.Helper()
	var rows batch.Rows
	for i := range 150 {
		rows.Add(contract.BatchRow{RequestID: fmt.Sprint("r-", i+1), Payee: contract.Party{Type: "ALIAS", ID: "=cmd()"}, Amount: contract.Amount{Value: "1.10", Currency: "USD"}})
	}
	total, err := money.Parse("165.00", "USD")
	if err != nil {
		d.t.Fatal(err)
	}
	order := contract.BatchOrder{ID: batch.ID("greenbank", "wages"), CorrelationID: "wages", FileName: "wages.csv", Amounts: []money.Amount{total}, TakenAt: 5000}
	if _, err := batch.Submit(d.t.Context(), d.engine, batch.Submission{Tenant: "greenbank", Order: order, Rows: &rows}); err != nil {
		d.t.Fatal(err)
	}
	order.Payments, order.File = rows.Count(), rows.Hash()
	text, err := json.Marshal(order)
	if err != nil {
		d.t.Fatal(err)
	}
	c := ops.NewChanges(1, 30)
	c.Progress = ops.Progress{Position: 40, Timestamp: 6000}
	c.Batches[900] = &ops.BatchChange{ChangedAt: 5000, Variables: map[string]json.RawMessage{"batch": text, "tenantId": json.RawMessage(`"greenbank"`)}}
	for row, more := range map[int]string{1: `"payeeTenantId":"bluebank","hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}`, 2: `"payeeTenantId":"bluebank","hold":{"outcome":"rejected","code":"INSUFFICIENT_FUNDS"}`, 3: `"payeeTenantId":"redbank"`} {
		facts := map[string]json.RawMessage{}
		if err := json.Unmarshal(fmt.Appendf(nil, `{"transactionId":%q,"tenantId":"greenbank","batchId":%q,"batchRow":%d,"amount":{"amount":"1.10","currency":"USD"},%s}`,
			batch.PaymentKey("greenbank", order.ID, row).Key, order.ID, row, more), &facts); err != nil {
			d.t.Fatal(err)
		}
		c.Payments[int64(900+row)] = &ops.PaymentChange{Facts: facts, ChangedAt: 5000}
	}
	if err := d.store.Apply(context.Background(), c); err != nil {
		d.t.Fatal(err)
	}
	return order.ID
}

// Every path of Payment Hub EE answers as described, about the same batch.
func TestBatches(t *testing.T) {
	d := newDesk(t)
	id := d.wages()
	doc := described(t, d)
	for path, c := range map[string]struct{ target, want string }{
		"/api/v1/batches":                                   {"?payerFsp=greenbank", `"totalBatches":1,"totalTransactions":150,"totalAmount":"165.00","totalSubBatches":2`},
		"/api/v1/batches/{batchId}":                         {"/" + id + "?associations=all", `"total":150,"successful":1,"failed":1,"inDoubt":0,"ongoing":148`},
		"/api/v1/batches/{batchId}/subBatches/{subBatchId}": {"/" + id + "/subBatches/bluebank", `"total":2,"successful":1,"failed":1,"inDoubt":0,"ongoing":0`},
		"/api/v1/batch":                                     {"?batchId=" + id, `"totalAmount":"165.00","successfulAmount":"1.10","failedAmount":"1.10","pendingAmount":"162.80"`},
		"/api/v1/batch/{batchId}":                           {"/" + id, `"processInstanceKey":"900"`},
		"/api/v1/batch/detail":                              {"?batchId=" + id + "&status=FAILED", `"totalElements":1`},
		"/api/v1/batch/transactions":                        {"?batchId=" + id + "&limit=2&offset=2", `"totalElements":3,"totalPages":2,"number":1`},
	} {
		base, _, _ := strings.Cut(path, "/{")
		got := d.call("GET", base+c.target, "", "Platform-TenantId: greenbank")
		if got.status != 200 || !strings.Contains(got.text, c.want) {
			t.Errorf("%s: %d %s, want %s", path, got.status, got.text, c.want)
			continue
		}
		var body any
		got.json(t, &body)
		if err := doc.Paths.Value(path).Get.Responses.Value("200").Value.Content["application/json"].Schema.Value.VisitJSON(body); err != nil {
			t.Errorf("%s: %v", path, err)
		}
		if other := d.call("GET", base+c.target, "", "Platform-TenantId: bluebank"); other.status == 200 {
			t.Errorf("%s: another institution sees %s", path, other.text)
		}
	}
}

// The result has every row of the file, with what became of it.
func TestTheResultOfABatch(t *testing.T) {
	d := newDesk(t)
	id := d.wages()
	got := d.call("GET", "/api/v1/batches/"+id+"/result.csv", "")
	rows, err := csv.NewReader(strings.NewReader(got.text)).ReadAll()
	if err != nil || got.status != 200 || len(rows) != 151 {
		t.Fatalf("%d, %d rows, %v", got.status, len(rows), err)
	}
	for i, want := range map[int]string{
		1: "1 r-1 ALIAS '=cmd() 1.10 COMMITTED ", 2: "2 r-2 ALIAS '=cmd() 1.10 ABORTED INSUFFICIENT_FUNDS", 3: "3 r-3 ALIAS '=cmd() 1.10 RECEIVED ", 150: "150 r-150 ALIAS '=cmd() 1.10 NOT_STARTED ",
	} {
		r := rows[i]
		if text := strings.Join([]string{r[0], r[1], r[4], r[5], r[7], r[10], r[11]}, " "); text != want {
			t.Errorf("row %d: %q, want %q", i, text, want)
		}
	}
	if again := d.call("GET", "/api/v1/batch/detail?command=download&batchId="+id, ""); again.text != got.text {
		t.Error("under its other path it is another file")
	}
	d.engine.mu.Lock()
	d.engine.kept = nil
	d.engine.mu.Unlock()
	if gone := d.call("GET", "/api/v1/batches/"+id+"/result.csv", ""); gone.status != 410 || !strings.Contains(gone.text, "retention") {
		t.Errorf("rows that are kept no more: %d %s", gone.status, gone.text)
	}
}
