package opsstore_test

import (
	"slices"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// actions follows what an operator does after some records, from the question to a second person's yes and its result.
func actions(t *testing.T, store *ops.Store, before []record.Record) {
	s := &stream{records: slices.Clone(before), now: before[len(before)-1].Timestamp + 1}
	const key = partitionOne + 20_000
	sent := len(before)
	now := func() ops.Action {
		t.Helper()
		send(t, store, s.records[sent:], func(int) bool { return true })
		sent = len(s.records)
		found, err := store.Actions(t.Context(), ops.ActionFilter{By: "grace", Kind: "refund", Target: "aaaa1-0000"}, ops.Page{Total: true})
		if err != nil || found.Total != 1 || found.Items[0].Action.Reason != "paid twice" {
			t.Fatalf("%+v %v", found, err)
		}
		recent, err := store.Recent(t.Context(), s.now-1)
		if err != nil || len(recent.Actions) != 1 || recent.Actions[0].State != string(found.Items[0].State) {
			t.Errorf("lately: %+v %v", recent, err)
		}
		return found.Items[0]
	}
	set := func(text string) {
		document, err := record.ParseDocument([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		s.event(-1, record.VariableCreated, &record.Variables{BpmnProcessID: ops.ActionProcess, ScopeKey: key, ProcessInstanceKey: key, Document: document.WithKeys(100)})
	}
	whole := func(intent record.Intent) {
		s.event(key, intent, &record.ProcessInstance{BpmnProcessID: ops.ActionProcess, ProcessInstanceKey: key, BpmnElementType: "PROCESS", ParentProcessInstanceKey: -1, ParentElementInstanceKey: -1})
	}
	whole(record.ElementActivating)
	set(`{"action":{"id":"a-1","kind":"refund","by":"grace","reason":"paid twice","approval":true,"targets":[{"transactionId":"aaaa1-0000","tenantId":"blue"}]},"other":1}`)
	if a := now(); a.State != "WAITING" || a.InstanceKey != key {
		t.Errorf("%+v", a)
	}
	set(`{"approval":{"approve":true,"by":"ada"}}`)
	if a := now(); a.State != "RUNNING" {
		t.Errorf("%+v", a)
	}
	set(`{"actionResult":{"outcome":"done","items":[{"transactionId":"aaaa1-0000","done":true,"detail":"given back"}]}}`)
	whole(record.ElementCompleted)
	if a := now(); a.State != "DONE" || a.Result.Items[0].Detail != "given back" {
		t.Errorf("%+v", a)
	}
}
