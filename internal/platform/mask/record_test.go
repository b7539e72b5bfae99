package mask

import (
	"bytes"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestSkippingTheEnvelopeChangesNothing(t *testing.T) {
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
	options := []Options{{}, {Fields: []string{"*stamp"}}}
	for _, field := range bytes.Split(texts[len(texts)-1], []byte(`"`)) { // hide each name in turn
		if fold(string(field)) != "" {
			options = append(options, Options{Fields: []string{string(field)}})
		}
	}
	for _, o := range options {
		m := masker(t, o)
		for _, text := range texts {
			if got, want := m.Record(text), m.wholeExport(text); !bytes.Equal(got, want) || bytes.Contains(got, []byte("27710101999")) {
				t.Errorf("with the fields %q:\n got %s\nwant %s", o.Fields, got, want)
			}
		}
	}
}

func TestTheFreeTextOfRecordsIsMasked(t *testing.T) {
	const name = "Zqann"
	m := masker(t, Options{})
	for _, value := range []record.Value{
		&record.Job{ErrorMessage: name, ErrorCode: name, Tags: []string{name}},
		&record.Incident{ErrorMessage: name},
		&record.Error{ExceptionMessage: name, Stacktrace: name},
		&record.Message{CorrelationKey: name, MessageID: name},
		&record.ProcessInstance{BusinessID: name},
		&record.DecisionEvaluation{EvaluationFailureMessage: name},
		&record.UserTask{DeniedReason: name, ExternalFormReference: name, Action: "call " + name},
		&record.Journal{Kind: record.JournalError, Name: name},
	} {
		for _, rejection := range []string{"", name} {
			r := record.Record{ValueType: value.ValueType(), Value: value, RejectionReason: rejection}
			if got := m.Record(record.AppendEnvelope(nil, &r, 1, "8.9.0")); bytes.Contains(got, []byte(name)) {
				t.Errorf("it is exported as %s", got)
			}
		}
	}
}

// A string that is added to a record is masked until it is listed as readable. This test makes that a decision.
func TestOnlyTheFreeTextOfRecordsIsMasked(t *testing.T) {
	m, masked := masker(t, Options{}), map[string]bool{}
	for _, valueType := range record.ValueTypes() {
		value := record.NewValue(valueType)
		if value == nil {
			continue
		}
		fillStrings(reflect.ValueOf(value).Elem())
		got := m.Record(record.AppendEnvelope(nil, &record.Record{ValueType: valueType, Value: value}, 1, "8.9.0"))
		for _, match := range regexp.MustCompile(`"(\w+)":\[?"masked-`).FindAllSubmatch(got, -1) {
			masked[string(match[1])] = true
		}
	}
	const want = "businessId correlationKey decisionOutput deniedReason errorMessage evaluationFailureMessage exceptionMessage " +
		"externalFormReference inputValue messageId outputValue stacktrace tags"
	if got := strings.Join(slices.Sorted(maps.Keys(masked)), " "); got != want {
		t.Errorf("the masked fields are\n%s\nwant\n%s", got, want)
	}
}

// fillStrings sets every string of a value, also in lists.
func fillStrings(v reflect.Value) {
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.String:
		v.SetString("A")
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillStrings(v.Index(0))
	case v.Kind() == reflect.Struct && v.Type() != reflect.TypeFor[record.Document]():
		for i := range v.NumField() {
			fillStrings(v.Field(i))
		}
	}
}
