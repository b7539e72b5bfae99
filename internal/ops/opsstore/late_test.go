package opsstore_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// takenBack is a payment that a scheme brought.
const takenBack = "taken back"

// lateStories are the ways in which a payment goes on that was given up, when its success comes after all, and one that is taken back.
var lateStories = []struct {
	id, process, decision, end string
	state, reason              string
}{
	{
		"booked", contract.LateBooking, `{"action":"compensate"}`, `{"book":{"outcome":"done"}}`,
		"COMMITTED", "the payee was paid late, and the payer was debited by a late posting",
	},
	{
		"reversed", contract.LateReversal, `{"action":"refund"}`, `{"reversal":{"outcome":"done"}}`,
		"ABORTED", "the payee was paid late, and the credit was reversed",
	},
	{
		takenBack, contract.LateReversal, `{"action":"refund"}`, `{"reversal":{"outcome":"done"}}`,
		"ABORTED", "the scheme reversed the payment, and the credit was reversed",
	},
	{
		"dismissed", "", "", "", "ABORTED", "a late success arrived, and an operator dismissed it",
	},
}

// happening is what a partition writes in one go, and the state of a payment after it.
type happening struct {
	partition int32
	records   []record.Record
	id, state string
}

// lately tells these stories. The payment, the message that says that it succeeded, and the flow that makes the books agree are instances of
// three partitions.
func lately() (all []happening) {
	streams := map[int32]*stream{1: {now: 1000}, 2: {now: 5000}, 3: {now: 7000}}
	streams[1].batch(1<<51+500, "b-1") // whose sums follow
	for i, story := range lateStories {
		write := func(partition int32, process, state string, how record.Intent, variables ...string) {
			s, key := streams[partition], int64(partition)<<51+1000*int64(i+1)
			from := len(s.records)
			if len(all) == 0 {
				from = 0
			}
			whole := record.ProcessInstance{BpmnProcessID: process, ProcessInstanceKey: key, BpmnElementType: "PROCESS", ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1}
			if how == record.ElementActivating {
				s.event(key, how, &whole)
			}
			for _, text := range variables {
				s.of(key, process, text)
			}
			if how == record.ElementCompleted {
				s.event(key, how, &whole)
			}
			all = append(all, happening{partition, s.records[from:], story.id, state})
		}
		payment := fmt.Sprint(1<<51 + 1000*(i+1))
		inbound := func(next, more string) string {
			return `{"inbound":{"key":"m-` + story.id + `","outcome":"late","next":"` + next + `","instance":` + payment + `,"after":` + payment + more + `}}`
		}
		if story.id == takenBack {
			write(1, "pay", "RESERVED", record.ElementActivating, `{"body":{"transferId":"`+story.id+`","amount":{"amount":"1.00","currency":"EUR"}},"tenantId":"blue","transferState":"RESERVED"}`)
			write(1, "pay", "COMMITTED", record.ElementCompleted, `{"credit":{"outcome":"done"}}`)
		} else {
			write(1, "pay", "RESERVED", record.ElementActivating, `{"transactionId":"`+story.id+`","tenantId":"green","payeeTenantId":"blue","batchId":"b-1","batchRow":`+fmt.Sprint(i+1)+`,
			"amount":{"amount":"1.00","currency":"EUR"},"hold":{"outcome":"done"}}`)
			write(1, "pay", "ABORTED", record.ElementCompleted, `{"release":{"outcome":"done"}}`)
		}
		write(2, contract.InboundMessage, "IN_DOUBT", record.ElementActivating, `{"message":{"tenant":"green","name":"answer"}}`, inbound("desk", ""))
		seen := story.state
		if story.process != "" {
			seen = "IN_DOUBT"
			write(3, story.process, seen, record.ElementActivating, `{"late":{"transactionId":"`+story.id+`","processInstanceKey":`+payment+`},"decision":`+story.decision+`}`)
		}
		write(2, contract.InboundMessage, seen, record.ElementCompleted, inbound("end", `,"resolved":"2026-03-29T00:30:00Z"`))
		if story.process != "" {
			write(3, story.process, story.state, record.ElementCompleted, story.end)
		}
	}
	return all
}

// tell has a store take what a partition wrote, as the node that leads it does.
func tell(t rapid.TB, store *ops.Store, partition int32, records []record.Record) {
	ctx, e := context.Background(), opsstore.New(store)
	if err := e.Configure(export.Context{ID: opsstore.ID, Partition: partition}); err != nil {
		t.Error(err)
	}
	if err := e.Open(ctx); err != nil {
		t.Error(err)
	}
	for i := range records {
		if opsstore.Accept(&records[i]) {
			if err := e.Export(ctx, &records[i]); err != nil {
				t.Error(err)
			}
		}
	}
	if _, err := e.Flush(ctx); err != nil {
		t.Error(err)
	}
}

// An operator sees of a payment what /channel says, also after its end, and that it has changed since; whichever partition is behind the
// others while a store is filled, it holds the same in the end.
func TestAPaymentShowsWhatBecameOfItAfterItsEnd(t *testing.T) {
	store, again := open(t, opstest.NewFile(t)), open(t, opstest.NewFile(t))
	defer store.Close()
	defer again.Close()
	happens := lately()
	for i, h := range happens {
		tell(t, store, h.partition, h.records)
		found, err := store.Transfers(t.Context(), ops.TransferFilter{States: []string{h.state}, TransactionID: h.id}, ops.Page{})
		if err != nil || len(found.Items) != 1 {
			t.Errorf("%s is not %s after step %d: %v", h.id, h.state, i, err)
		}
	}
	afterwards(t, store)
	for _, partition := range []int32{3, 2, 1} {
		var all []record.Record
		for _, h := range happens {
			if h.partition == partition {
				all = slices.Concat(all, h.records)
			}
		}
		tell(t, again, partition, all)
	}
	if diff := cmp.Diff(content(t, store), content(t, again)); diff != "" {
		t.Error(diff)
	}
}

// afterwards expects that every story has come to its end.
func afterwards(t *testing.T, store *ops.Store) {
	t.Helper()
	for i, story := range lateStories {
		got, err := store.Transfer(t.Context(), story.id)
		if err != nil || got.Late == nil || got.State != story.state {
			t.Fatalf("%s: %+v %v", story.id, got, err)
		}
		endedAs := "ABORTED"
		if story.id == takenBack {
			endedAs = "COMMITTED"
		}
		want := &ops.Late{EndedAs: endedAs, Reason: story.reason, InboundKey: "m-" + story.id, ChangedAt: got.ChangedAt}
		if story.process != "" {
			want.InstanceKey = 3<<51 + 1000*int64(i+1)
		}
		if diff := cmp.Diff(want, got.Late); diff != "" || got.EndedAt == 0 || got.EndedAt >= got.Late.ChangedAt {
			t.Errorf("%s, ended at %d: %s", story.id, got.EndedAt, diff)
		}
	}
}

// lateFromThreeNodes has three nodes write at the same time about the same payments.
func lateFromThreeNodes(t *testing.T, address string) {
	var writing sync.WaitGroup
	for partition := int32(1); partition <= 3; partition++ {
		node := open(t, address)
		defer node.Close()
		writing.Go(func() {
			for _, h := range lately() {
				if h.partition == partition {
					tell(t, node, partition, h.records)
				}
			}
		})
	}
	writing.Wait()
	store := open(t, address)
	defer store.Close()
	afterwards(t, store)
}
