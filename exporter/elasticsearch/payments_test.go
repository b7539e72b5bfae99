package elasticsearch

import (
	"encoding/json"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
)

func TestAPaymentEventIsIndexedByPartitionAndReadBackUnchanged(t *testing.T) {
	item := &audit.Item{ValueType: audit.PaymentEvent, Stream: audit.Stream{Partition: 2}, JSON: []byte(`{"specversion":"1.0","data":{}}`)}
	h := hit{Index: names{"p", "8", "2006"}.index(kind(item.ValueType), 0), Source: appendDocument(nil, item)}
	var indexed map[string]any
	if err := json.Unmarshal(h.Source, &indexed); err != nil || indexed["partitionId"] != 2.0 {
		t.Errorf("the document is %s, %v", h.Source, err)
	}
	if got, _, err := h.document("p"); err != nil || string(got) != string(item.AppendDocument(nil)) {
		t.Errorf("it is read back as %s, %v", got, err)
	}
}

func TestTwoEventsOfOneRecordAreTwoDocuments(t *testing.T) {
	s := &sink{names: names{"p", "8", "2006"}}
	first := s.appendAction(nil, "payment", &audit.Item{Position: 7, Implied: true})
	if second := s.appendAction(nil, "payment", &audit.Item{Position: 7}); string(first) == string(second) {
		t.Errorf("both are indexed by %s", first)
	}
}
