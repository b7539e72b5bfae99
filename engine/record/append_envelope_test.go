package record

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// awkward are texts that JSON writes in other words.
var awkward = []string{"", "plain", `"quoted" \ / `, "\b\f\n\r\t\x00\x1f\x7f", "<a href='x'>&amp;</a>", "é漢\u2028\u2029😀", "broken \xff\xe2\x80", "a < é & \"b\""}

// disturb puts awkward texts, empty lists and awkward variables into a value that fill has made.
func disturb(t *rapid.T, v reflect.Value) {
	for i := range v.NumField() {
		field := v.Field(i)
		switch {
		case field.Kind() == reflect.String:
			field.SetString(rapid.SampledFrom(awkward).Draw(t, "text"))
		case field.Type() == reflect.TypeFor[json.RawMessage]():
			text, _ := json.Marshal(rapid.SampledFrom(awkward).Draw(t, "variable"))
			field.SetBytes(text)
		case field.Type() == reflect.TypeFor[Document]():
			var b Builder
			for _, name := range awkward {
				b.Set(name, 0, []byte(`{"<&>\u00e9é":["`+"\u2028"+`",1.50,null,{}]}`))
			}
			field.Set(reflect.ValueOf(b.Document()))
		case field.Kind() == reflect.Slice && rapid.Bool().Draw(t, "empty"):
			field.Set(reflect.MakeSlice(field.Type(), 0, 0))
		case field.Kind() == reflect.Slice && rapid.Bool().Draw(t, "nil"):
			field.SetZero()
		}
	}
}

// listTexts makes lists of texts that are nil empty ones: Zeebe writes no list as null.
func listTexts(v reflect.Value) {
	for i := range v.NumField() {
		switch field := v.Field(i); {
		case field.Type() == reflect.TypeFor[[]string]() && field.IsNil():
			field.Set(reflect.ValueOf([]string{}))
		case field.Kind() == reflect.Slice && field.Type().Elem().Kind() == reflect.Struct:
			for n := range field.Len() {
				listTexts(field.Index(n))
			}
		}
	}
}

func TestAnEnvelopeIsAppendedAsEncodingJSONWritesIt(t *testing.T) {
	for _, valueType := range ValueTypes() {
		t.Run(valueType.String(), rapid.MakeCheck(func(t *rapid.T) {
			value := NewValue(valueType)
			if rapid.Bool().Draw(t, "filled") {
				fill(t, reflect.ValueOf(value).Elem())
				disturb(t, reflect.ValueOf(value).Elem())
			}
			r := &Record{
				Position: rapid.Int64().Draw(t, "position"), SourcePosition: rapid.Int64().Draw(t, "source"), Key: rapid.Int64().Draw(t, "key"),
				Timestamp: rapid.Int64().Draw(t, "timestamp"), OperationReference: rapid.Uint64Range(0, 3).Draw(t, "reference"),
				Type: Type(rapid.IntRange(0, 2).Draw(t, "type")), ValueType: valueType, Intent: Intent(rapid.IntRange(0, 25).Draw(t, "intent")),
				RejectionType: RejectionType(rapid.IntRange(0, 8).Draw(t, "rejection")), RejectionReason: rapid.SampledFrom(awkward).Draw(t, "reason"),
				Value: value,
			}
			version := rapid.SampledFrom(awkward).Draw(t, "version")
			var got bytes.Buffer
			json.HTMLEscape(&got, AppendEnvelope([]byte(`"before"`), r, 3, version))
			listTexts(reflect.ValueOf(value).Elem())
			want, err := json.Marshal(NewEnvelope(r, 3, version))
			if err != nil {
				t.Fatal(err)
			}
			plain, _ := json.Marshal(value)
			want = bytes.Replace(want, plain, append(plain[:len(plain)-1:len(plain)-1], constantsOf(r)+"}"...), 1)
			// An audit stream is signed, so it keeps the escape for a byte that is no UTF-8.
			if strings.ReplaceAll(got.String(), `\ufffd`, "\ufffd") != `"before"`+string(want) {
				t.Fatalf("got\n%s, want\n%s", got.String()[8:], want)
			}
		}))
	}
}

// exported are records of the kinds that an instance with one task makes most of.
func exported() []*Record {
	variables, _ := ParseDocument([]byte(`{"businessKey":"1","amount":{"amount":"10.50","currency":"USD"},"payer":"27710101999"}`))
	return []*Record{
		{Position: 1 << 30, Key: Key(1, 1<<30), Value: &Job{Type: "hold-funds", Retries: 3, Variables: variables, ElementID: "hold", BpmnProcessID: "transfer", TenantID: DefaultTenant, ProcessInstanceKey: Key(1, 1<<30)}},
		{Position: 1 << 30, Key: Key(1, 1<<30), ValueType: ProcessInstanceValue, Value: &ProcessInstance{BpmnProcessID: "transfer", ElementID: "hold", BpmnElementType: "SERVICE_TASK", TenantID: DefaultTenant}},
		{Position: 1 << 30, Key: Key(1, 1<<30), ValueType: VariableValue, Value: &Variable{Name: "payer", Value: json.RawMessage(`"27710101999"`), BpmnProcessID: "transfer", TenantID: DefaultTenant}},
	}
}

func BenchmarkAppendEnvelope(b *testing.B) {
	records, dst := exported(), []byte(nil)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		dst = AppendEnvelope(dst[:0], records[i%len(records)], 1, "8.8.0")
	}
}

// BenchmarkEncodingJSONEnvelope is the baseline of AppendEnvelope.
func BenchmarkEncodingJSONEnvelope(b *testing.B) {
	records := exported()
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if _, err := json.Marshal(NewEnvelope(records[i%len(records)], 1, "8.8.0")); err != nil {
			b.Fatal(err)
		}
	}
}
