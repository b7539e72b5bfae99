package core_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

func withReceipt(id string) *record.MessageMemory {
	m := remembered(id, 0, time.Hour)
	var b record.Builder
	b.Add("id", 0, record.AppendJSONString(nil, id))
	m.Receipt, m.Indexed = b.Document(), true
	return m
}

func TestAMessageWithAReceiptIsDeliveredOnlyToAWaitingInstance(t *testing.T) {
	w := newCluster(t, 3, "message_catch.bpmn")
	home := record.PartitionForCorrelationKey("o-1", 3)
	publish := func(what string, v *record.MessageMemory, want record.Intent) int64 {
		t.Helper()
		answer := w.must(home, -1, record.MessageMemoryPublish, v)
		if answer.Intent != want {
			t.Fatalf("%s: %s, want %s", what, answer.IntentName(), record.MessageOutcomeValue.IntentName(want))
		}
		return answer.Key
	}
	lookup := func(request core.LookupRequest) string { return w.member(home).core.Lookup(request).Variables.String() }
	byName := core.LookupRequest{MessageName: "paid", CorrelationKey: "o-1"}

	publish("no subscription", withReceipt("a"), record.MessageOutcomeNotCorrelated)
	instance := w.create(home%3+1, "message_catch", `{"orderId":"o-1"}`)
	first := publish("a subscription", withReceipt("a"), record.MessageOutcomeCorrelated)
	w.create(home%3+1, "message_catch", `{"orderId":"o-1"}`)
	if again := publish("a copy", withReceipt("a"), record.MessageOutcomeDuplicate); again != first {
		t.Errorf("the copy names message %d, want %d", again, first)
	}
	publish("a copy without a receipt", remembered("a", time.Hour, time.Hour), record.MessageOutcomeDuplicate)
	publish("a second message", withReceipt("b"), record.MessageOutcomeCorrelated)
	want := fmt.Sprintf(`{"id":"a","processInstanceKey":%d}`, instance)
	if byKey, indexed := lookup(core.LookupRequest{ProcessInstanceKey: first}), lookup(byName); byKey != want || indexed != want {
		t.Errorf("the receipt is %s by its key and %s by its name, want %s", byKey, indexed, want)
	}

	publish("a buffered message", remembered("c", time.Hour, time.Hour), record.MessageOutcomeBuffered)
	w.create(home%3+1, "message_catch", `{"orderId":"o-1"}`)
	w.create(home%3+1, "message_catch", `{"orderId":"o-1"}`)
	publish("its copy with a receipt", withReceipt("c"), record.MessageOutcomeNotCorrelated)

	if err := w.Advance(400 * 24 * time.Hour); err != nil {
		t.Fatal(err)
	}
	if got := lookup(byName); got != "{}" {
		t.Errorf("after the retention the receipt is %s", got)
	}
	publish("after the retention", withReceipt("a"), record.MessageOutcomeCorrelated)
	if got := lookup(byName); got == "{}" {
		t.Error("the new receipt is not indexed")
	}
}

// An open subscription does not mean that its instance, on another partition, takes the message.
func TestAMessageOnItsWayHasNoReceiptAndNoDuplicate(t *testing.T) {
	w := newCluster(t, 3, "message_catch.bpmn")
	home := record.PartitionForCorrelationKey("o-1", 3)
	instance := w.create(home%3+1, "message_catch", `{"orderId":"o-1"}`)
	request := w.begin(home, -1, record.MessageMemoryPublish, withReceipt("m"))
	w.begin(record.PartitionOf(instance), instance, record.ProcessInstanceCancel, &record.ProcessInstance{})
	for _, copied := range []*record.MessageMemory{withReceipt("m"), remembered("m", time.Hour, time.Hour)} {
		if got := w.answers[w.begin(home, -1, record.MessageMemoryPublish, copied)]; got.RejectionType != record.InvalidState {
			t.Errorf("a copy on the way: %s", got.IntentName())
		}
	}
	w.come()
	got := w.answers[request]
	if got.Intent != record.MessageOutcomeNotCorrelated || w.member(home).core.Lookup(core.LookupRequest{ProcessInstanceKey: got.Key}).Found {
		t.Errorf("a message that was given back: %s", got.IntentName())
	}
	if got := w.must(home, -1, record.MessageMemoryPublish, remembered("m", time.Hour, time.Hour)); got.Intent != record.MessageOutcomeBuffered {
		t.Errorf("the retry: %s", got.IntentName())
	}
}
