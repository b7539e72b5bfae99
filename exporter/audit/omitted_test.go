package audit_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/exporter/audit"
)

func TestAShortenedRecordKeepsItsPlaceAndItsKeys(t *testing.T) {
	large := strings.Repeat("x", 5_000)
	item := audit.Item{JSON: []byte(`{"partitionId":1,"value":{"name":"order","value":"` + large + `","processInstanceKey":7},"key":9}`)}
	text, omitted, err := item.Shorten()
	if err != nil || string(text) != `{"partitionId":1,"value":{"name":"order","processInstanceKey":7},"key":9}` {
		t.Fatalf("it became %s, %v", text, err)
	}
	if omitted.Bytes != len(item.JSON) || !cmp.Equal(omitted.Fields, []string{"value"}) {
		t.Errorf("omitted is %+v", omitted)
	}
	hash, err := audit.ParseHash(omitted.Hash)
	if head := (audit.Head{Sequence: 3}); err != nil || audit.NextOf(head, hash) != audit.Next(head, item.JSON) {
		t.Error("the chain cannot be checked with what is said of the record")
	}
	if !json.Valid(text) {
		t.Errorf("%s is no JSON", text)
	}
}

func TestAPaymentEventIsShortenedInItsData(t *testing.T) {
	item := audit.Item{ValueType: audit.PaymentEvent, JSON: []byte(`{"id":"e","data":{"reason":"` + strings.Repeat("x", 5_000) + `","state":"ABORTED"}}`)}
	if text, _, err := item.Shorten(); err != nil || string(text) != `{"id":"e","data":{"state":"ABORTED"}}` {
		t.Errorf("it became %s, %v", text, err)
	}
}
