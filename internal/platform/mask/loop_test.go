package mask

import (
	"bytes"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestTheItemsOfALoopAreMasked(t *testing.T) {
	for variables, readable := range map[string]bool{
		`{"1":"Ada","2":"Amina"}`:     false,
		`{"417":{"id":"Amina"}}`:      false,
		`{"3ds":{"id":"Amina"}}`:      false, // A flow has set it.
		`{"prepared":{"id":"Amina"}}`: true,
	} {
		doc, err := record.ParseDocument([]byte(variables))
		if err != nil {
			t.Fatal(err)
		}
		r := record.Record{ValueType: record.ProcessEventValue, Value: &record.ProcessEvent{TargetElementID: "each", Variables: doc}}
		if got := masker(t, Options{}).Record(record.AppendEnvelope(nil, &r, 1, "8.9.0")); bytes.Contains(got, []byte("Amina")) != readable {
			t.Errorf("%s is exported as %s", variables, got)
		}
	}
}
