package opsstore_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
	"pgregory.net/rapid"
)

// batch writes the start of a batch of payments.
func (s *stream) batch(key int64, id string) {
	s.batchIs(key, record.ElementActivating)
	for _, variable := range []string{
		`"tenantId":"green"`, `"progress":{"started":0}`,
		`"batch":{"id":"` + id + `","correlationId":"wages","payments":9,"amounts":[{"amount":"9.00","currency":"EUR"}],"takenAt":1000}`,
	} {
		s.of(key, ops.BatchProcess, "{"+variable+"}") // one by one, as they come through Kafka
	}
}

func (s *stream) batchIs(key int64, intent record.Intent) {
	s.event(key, intent, &record.ProcessInstance{
		BpmnProcessID: ops.BatchProcess, ProcessInstanceKey: key, BpmnElementType: "PROCESS", ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1,
	})
}

// batches lists all batches, and holds their sums against the payments that are listed.
func batches(t rapid.TB, store *ops.Store) (ops.List[ops.Batch], error) {
	t.Helper()
	found, err := ops.NewBatches(store).List(context.Background(), ops.BatchFilter{}, ops.Page{Total: true})
	if err != nil {
		return found, err
	}
	payments, err := store.Transfers(context.Background(), ops.TransferFilter{}, ops.Page{Limit: 1000})
	for _, b := range found.Items {
		numbers, amounts := map[string]int{}, map[string]int64{}
		for i := range payments.Items {
			p := &payments.Items[i]
			if amount, err := money.Parse(p.Amount, p.Currency); err == nil && p.Details.BatchRow > 0 && p.Details.BatchID == b.Order.ID {
				group := fmt.Sprint(p.Details.Payee.FSP, p.State, p.Currency)
				numbers[group]++
				amounts[group] += amount.Minor
			}
		}
		for _, sum := range b.Sums {
			group := fmt.Sprint(sum.PayeeFSP, sum.State, sum.Amount.Currency)
			if numbers[group] != sum.Payments || amounts[group] != sum.Amount.Minor {
				t.Errorf("batch %s has %+v; the payments come to %d, %d", b.Order.ID, sum, numbers[group], amounts[group])
			}
			delete(numbers, group)
		}
		if len(numbers) > 0 {
			t.Errorf("batch %s has no sums of %v", b.Order.ID, numbers)
		}
	}
	return found, err
}

// What payments of a batch come to is exact, also beyond what a number of a database holds, and a payment that only names the batch is
// none of it.
func TestSumsOfABatch(t *testing.T) {
	s := &stream{now: 1000}
	s.batch(500, "b-1")
	for i := range int64(4) {
		key := 1000 * (i + 1)
		s.start(key)
		row := fmt.Sprint(i) // the first one has none
		s.variables(key, `{"transactionId":"t-`+row+`","tenantId":"green","payeeTenantId":"blue","batchId":"b-1","batchRow":`+row+`,"amount":{"amount":"46116860184273879.03","currency":"USD"}}`)
	}
	s.variables(2000, `{"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
	s.variables(3000, `{"hold":{"outcome":"rejected"}}`)
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	send(t, store, s.records, func(i int) bool { return i%3 == 0 || i == len(s.records)-1 })
	found, err := batches(t, store)
	if err != nil || len(found.Items) != 1 || len(found.Items[0].Sums) != 3 || found.Items[0].State != ops.BatchRunning || found.Items[0].Tenant != "green" {
		t.Fatalf("%+v %v", found, err)
	}
	s.variables(3000, `{"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
	s.variables(4000, `{"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
	s.batchIs(500, record.ElementTerminated)
	again := open(t, opstest.NewFile(t))
	defer again.Close()
	send(t, again, s.records, atEnd(s.records))
	if found, err = ops.NewBatches(again).List(t.Context(), ops.BatchFilter{State: "CANCELLED"}, ops.Page{}); err == nil || !strings.Contains(err.Error(), "overflows") {
		t.Errorf("three times half of the most: %+v %v", found, err)
	}
}
