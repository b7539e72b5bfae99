package opsstore_test

import (
	"testing"
	"time"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

const paidSteps = `{"credit":{"outcome":"done"},"book":{"outcome":"done"}}`

// call starts a called instance. Its variables come first.
func (s *stream) call(parent, instance int64, variables string) {
	s.variables(instance, variables)
	s.now-- // both are in one decision
	s.event(instance, record.ElementActivating, &record.ProcessInstance{
		BpmnProcessID: "pay", ProcessInstanceKey: instance, ElementID: "pay", FlowScopeKey: -1, BpmnElementType: "PROCESS",
		ParentProcessInstanceKey: parent, ParentElementInstanceKey: parent + 1,
	})
}

func TestACalledInstanceIsAPaymentOnlyUnderAnIDOfItsOwn(t *testing.T) {
	s := &stream{now: 1000}
	s.start(10)
	s.variables(10, `{"transactionId":"t-1"}`)
	s.call(10, 20, `{"step":"between"}`)
	s.call(20, 30, `{"transactionId":"t-1"}`)
	s.call(20, 40, `{"transactionId":"t-2"}`)
	s.variables(30, paidSteps)
	for _, instance := range []int64{40, 30, 20, 10} {
		s.end(instance, record.ElementCompleted)
	}
	var first string
	for _, every := range []int{len(s.records), 1, 2, 3} {
		store := open(t, opstest.NewFile(t))
		defer store.Close()
		send(t, store, s.records, func(i int) bool { return (i+1)%every == 0 || i == len(s.records)-1 })
		list, err := store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{})
		states := map[int64]string{}
		for _, row := range list.Items {
			states[row.InstanceKey] = row.State
		}
		if err != nil || len(states) != 2 || states[10] != "COMMITTED" || states[40] != "IN_DOUBT" {
			t.Errorf("with a flush after every %d records, the payments are %v (%v)", every, states, err)
		}
		if got := content(t, store); first == "" {
			first = got
		} else if got != first {
			t.Errorf("with a flush after every %d records, the store differs:\n%s\nwant\n%s", every, got, first)
		}
	}
}

func TestRetentionKeepsAPaymentInDoubt(t *testing.T) {
	s := &stream{now: 1000}
	for instance, steps := range []string{10: `{"hold":{"outcome":"done"}}`, 20: paidSteps} {
		if steps != "" {
			s.start(int64(instance))
			s.variables(int64(instance), `{"transactionId":"t"}`)
			s.variables(int64(instance), steps)
			s.end(int64(instance), record.ElementTerminated)
		}
	}
	file := opstest.NewFile(t)
	store := open(t, file)
	send(t, store, s.records, atEnd(s.records))
	store.Close()
	store, err := ops.Open(t.Context(), file, ops.Retention(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	var left ops.List[ops.Transfer]
	testkit.Eventually(t, "a payment is deleted", func() bool {
		left, err = store.Transfers(t.Context(), ops.TransferFilter{}, ops.Page{})
		return err == nil && len(left.Items) < 2
	})
	if len(left.Items) != 1 || left.Items[0].State != "IN_DOUBT" {
		t.Errorf("the payments that are left: %+v", left.Items)
	}
}
