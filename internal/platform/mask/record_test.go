package mask

import (
	"bytes"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestARecordIsMaskedAsItsJSONIs(t *testing.T) {
	variables, err := record.ParseDocument([]byte(`{"msisdn":"27710101999","note":"mail ada@example.com","key":1,"rejectionReason":""}`))
	if err != nil {
		t.Fatal(err)
	}
	job := &record.Job{Type: "hold", Variables: variables, ErrorMessage: "no party 27710101999"}
	texts := [][]byte{[]byte(`{"payer":{"msisdn":"27710101999"},"value":{},"key":1,"rejectionReason":"","pin":"1"}`), []byte(`{"partitionId":1,"value":{"msisdn"`)}
	for _, r := range []record.Record{
		{ValueType: record.JobValue, Value: job, Timestamp: 1766082211000},
		{ValueType: record.JobValue, Value: job, Type: record.CommandRejection, RejectionReason: "ada@example.com may not"},
	} {
		texts = append(texts, record.AppendEnvelope(nil, &r, 1, "8.9.0"))
	}
	options := []Options{{}, {Fields: []string{"usual", "*stamp"}}}
	for _, field := range bytes.Split(texts[len(texts)-1], []byte(`"`)) { // hide each name in turn
		if fold(string(field)) != "" {
			options = append(options, Options{Fields: []string{"usual", string(field)}})
		}
	}
	for _, o := range options {
		m := masker(t, o)
		for _, text := range texts {
			if got, want := m.Record(text), m.JSON(text); !bytes.Equal(got, want) || bytes.Contains(got, []byte("27710101999")) {
				t.Errorf("with the fields %q:\n got %s\nwant %s", o.Fields, got, want)
			}
		}
	}
}
