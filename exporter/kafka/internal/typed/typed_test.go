package typed_test

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/avro"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka/internal/typed"
	"github.com/payhub/payhub/exporter/kafka/recordpb"
	"github.com/payhub/payhub/internal/testkit"
)

var schema = avro.MustParse(typed.AvroSchema())

// forms are written by this package and read by the libraries that consumers have.
var forms = map[string]struct {
	append typed.Append
	read   func([]byte) ([]byte, error)
}{
	"protobuf": {typed.AppendProtobuf, typed.ReadProtobuf},
	"avro":     {typed.AppendAvro, func(text []byte) ([]byte, error) { return typed.ReadAvro(schema, text) }},
}

// TestNothingOfARecordIsLost: whatever is in a record of whatever type, each form gives back its JSON. Zeebe's value types are in
// their fields, payhub's own come as JSON.
func TestNothingOfARecordIsLost(t *testing.T) {
	testkit.Checks(t, 3) // of each value type
	for _, valueType := range record.ValueTypes() {
		if valueType == record.VariablesValue { // exporters get each variable alone
			continue
		}
		t.Run(valueType.String(), rapid.MakeCheck(func(t *rapid.T) {
			value := record.NewValue(valueType)
			fill(t, reflect.ValueOf(value).Elem())
			r := record.Record{
				Position: rapid.Int64Min(1).Draw(t, "position"), SourcePosition: rapid.Int64Min(-1).Draw(t, "source"), Key: rapid.Int64Min(-1).Draw(t, "key"),
				Timestamp: 1_800_000_000_000, OperationReference: uint64(rapid.Int64Min(0).Draw(t, "reference")), Type: record.Type(rapid.IntRange(0, 2).Draw(t, "type")),
				ValueType: valueType, RejectionType: record.NotFound, RejectionReason: rapid.SampledFrom(awkward).Draw(t, "reason"), Value: value,
			}
			logged, err := record.DecodeRecord(r.Append(nil)) // as every record comes to an exporter
			if err != nil {
				t.Fatal(err)
			}
			logged.Position, logged.SourcePosition = r.Position, r.SourcePosition
			comesBack(t, valueType, record.AppendEnvelope(nil, &logged, 3, "8.8.0"), valueType < 1000)
		}))
	}
}

// TestRealRecordsComeBack: these are of a real Zeebe, as payhub writes them.
func TestRealRecordsComeBack(t *testing.T) {
	samples, err := os.ReadFile("../../../audit/testdata/zeebe-8.8.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for line := range bytes.Lines(samples) {
		r, partition, err := record.ReadEnvelope(line)
		if err != nil {
			t.Fatal(err)
		}
		comesBack(t, r.ValueType, record.AppendEnvelope(nil, &r, partition, "8.8.21"), true)
	}
}

// TestWhatDoesNotFitComesAsJSON: a mask may put a text in the place of a number, or hide a whole record.
func TestWhatDoesNotFitComesAsJSON(t *testing.T) {
	r := record.Record{ValueType: record.TimerValue, Value: &record.Timer{Repetitions: 7}}
	text := string(record.AppendEnvelope(nil, &r, 1, ""))
	for _, masked := range []string{
		strings.Replace(text, `"repetitions":7`, `"repetitions":"~a1b2"`, 1), strings.Replace(text, `"timestamp":0`, `"timestamp":"~c3"`, 1),
		strings.Replace(text, `"repetitions":7`, `"repetitions":7,"new":{"a":[1,"]}"]}`, 1), `"~d4"`, `{`, ``, `{"value":{"a"`, `{"a":1,`, `{"value":[`,
	} {
		for name, form := range forms {
			back, err := form.read(form.append(nil, record.TimerValue, []byte(masked)))
			if masked != "" && (err != nil || string(back) != masked) {
				t.Errorf("%s: %s became %s, %v", name, masked, back, err)
			}
		}
	}
}

// comesBack writes a record and reads it again, in each form.
func comesBack(t rapid.TB, valueType record.ValueType, text []byte, inFields bool) {
	t.Helper()
	for name, form := range forms {
		written := form.append([]byte("before"), valueType, text)
		back, err := form.read(written[len("before"):])
		if err != nil {
			t.Fatalf("%s: %v\n%s", name, err, text)
		}
		if want, got := parsed(t, text), parsed(t, back); !reflect.DeepEqual(want, got) {
			t.Fatalf("%s: what was written (-) and read (+):\n%s", name, cmp.Diff(want, got))
		}
	}
	var r recordpb.Record
	if err := proto.Unmarshal(typed.AppendProtobuf(nil, valueType, text), &r); err != nil || (r.GetRecordJson() == "") != inFields {
		t.Fatalf("%v: record_json is %q. If the record's JSON has a member that record.proto has not, add a field there\n%s", err, r.GetRecordJson(), text)
	}
}

// unwritten are members that the JSON does not always have, or that are always empty lists in payhub. Empty ones say nothing.
var unwritten = map[string]bool{
	"businessId": true, "fetchVariables": true, "decisionsMetadata": true, "decisionRequirementsMetadata": true, "formMetadata": true,
	"resourceMetadata": true, "resource": true, "resourceProp": true, "startInstructions": true, "runtimeInstructions": true,
	"mayBeStrict": true,
	"jobKind":     true, "jobListenerEventType": true, "changedAttributes": true, "jobToUserTaskMigration": true, // of the jobs of a JOB_BATCH
}

func parsed(t rapid.TB, text []byte) (members map[string]any) {
	t.Helper()
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&members); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	withoutEmpty(members["value"])
	return members
}

func withoutEmpty(value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			withoutEmpty(item)
		}
	case map[string]any:
		maps.DeleteFunc(value, func(name string, v any) bool {
			withoutEmpty(v)
			list, isList := v.([]any)
			return unwritten[name] && (isList && len(list) == 0 || !isList && (v == "" || v == false))
		})
	}
}

// awkward are texts that are easily spoilt on the way.
var awkward = []string{"", "plain", `"quoted" \ / \\`, "\b\f\n\r\t\x00\x1f\x7f", "<a href='x'>&amp;</a>", "é漢\u2028\u2029😀", `{"a":"}]"}`, `\"`, "[", `","value":"`}

// fill sets every field that exporters write.
func fill(t *rapid.T, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[record.Record]() {
			v.Set(reflect.ValueOf(record.NewCommand(1, 0, &record.Timer{})))
			return
		}
		for i := range v.NumField() {
			fill(t, v.Field(i))
		}
	case reflect.String:
		v.SetString(rapid.SampledFrom(awkward).Draw(t, "text"))
	case reflect.Bool:
		v.SetBool(rapid.Bool().Draw(t, "bool"))
	case reflect.Int32:
		v.SetInt(int64(rapid.Int32().Draw(t, "int")))
	case reflect.Int64:
		v.SetInt(rapid.Int64().Draw(t, "long"))
	case reflect.Slice:
		fillList(t, v)
	}
}

func fillList(t *rapid.T, v reflect.Value) {
	text, _ := json.Marshal(map[string]any{rapid.SampledFrom(awkward).Draw(t, "name"): []any{rapid.SampledFrom(awkward).Draw(t, "item"), json.Number("1.50"), nil, map[string]any{}}})
	switch v.Type() {
	case reflect.TypeFor[record.Document]():
		document, err := record.ParseDocument(text)
		if err != nil {
			t.Fatal(err)
		}
		v.Set(reflect.ValueOf(document))
	case reflect.TypeFor[json.RawMessage]():
		v.SetBytes(text)
	case reflect.TypeFor[[]byte]():
		v.SetBytes(rapid.SliceOfN(rapid.Byte(), 0, 9).Draw(t, "bytes"))
	default:
		v.Set(reflect.MakeSlice(v.Type(), rapid.IntRange(0, 2).Draw(t, "length"), 2))
		for i := range v.Len() {
			fill(t, v.Index(i))
		}
	}
}
