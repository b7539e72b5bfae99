package audit_test

import (
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/record"
)

// notThere are members of Zeebe's records that payhub leaves out, and "=" those that say something else: the versions
// of records, and who was authorized, which is nobody in particular in either. docs/guides/integrate/audit.md names them all.
var notThere = map[string]string{
	"value.elementInstancePath": "", "value.processDefinitionPath": "", "value.callingElementPath": "", "value.result": "",
	"value.jobs[].result": "", "value.jobs[].jobKind": "", "value.jobs[].jobListenerEventType": "", "value.jobs[].changedAttributes": "", "value.jobs[].jobToUserTaskMigration": "",
	"value.processesMetadata[].deploymentKey": "", "value.processesMetadata[].versionTag": "",
	"value.fetchVariables": "ours", "value.businessId": "ours", "value.evaluatedDecisions[].decisionEvaluationInstanceKey": "ours",
	"recordVersion": "=", "authorizations": "=",
}

// unsampled are the value types of which there is no sample. docs/guides/integrate/audit.md names them.
var unsampled = map[string]bool{
	"ERROR": true, "PROCESS_INSTANCE_RESULT": true, "COMMAND_DISTRIBUTION": true,
	"AD_HOC_SUB_PROCESS_INSTRUCTION": true, "CONDITIONAL_SUBSCRIPTION": true, "CONDITIONAL_EVALUATION": true,
	"RUNTIME_INSTRUCTION": true,
}

// The samples are records of a real Zeebe 8.8.21. Each is read into payhub's value and written again, and every member
// must be there with the same value.
func TestRecordsAreWrittenAsZeebeWritesThem(t *testing.T) {
	samples, err := os.ReadFile("testdata/zeebe-8.8.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, line := range bytes.Split(bytes.TrimSpace(samples), []byte("\n")) {
		var want, got map[string]any
		if err := json.Unmarshal(line, &want); err != nil {
			t.Fatal(err)
		}
		text := record.AppendEnvelope(nil, ofZeebe(t, line), 1, "8.8.21")
		if err := json.Unmarshal(text, &got); err != nil {
			t.Fatalf("%s\n%v", text, err)
		}
		seen[got["valueType"].(string)] = true
		if got["valueType"] == "DECISION_REQUIREMENTS" { // the other types have it in Zeebe 8.8 too
			delete(got["value"].(map[string]any), "deploymentKey")
		}
		without("", want)
		without("", got)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s %s: what Zeebe writes (-) and payhub (+):\n%s", got["valueType"], got["intent"], diff)
		}
	}
	for _, v := range record.ValueTypes() {
		if name := v.String(); v < 1000 && !seen[name] && !unsampled[name] {
			t.Errorf("there is no sample of %s", name)
		}
	}
}

func TestWhatDiffersFromZeebeIsSaid(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/integrate/audit.md")
	if err != nil {
		t.Fatal(err)
	}
	_, differs, _ := strings.Cut(string(page), "### What differs from Zeebe")
	differs, _, _ = strings.Cut(differs, "\n## ")
	for path := range notThere {
		if name := path[strings.LastIndex(path, ".")+1:]; !strings.Contains(differs, "`"+name+"`") {
			t.Errorf("docs/guides/integrate/audit.md does not say how %s differs", path)
		}
	}
}

// without removes what is known to differ.
func without(path string, members map[string]any) {
	for name, v := range members {
		if _, known := notThere[path+name]; known {
			delete(members, name)
			continue
		}
		switch v := v.(type) {
		case map[string]any:
			without(path+name+".", v)
		case []any:
			for _, item := range v {
				if object, ok := item.(map[string]any); ok {
					without(path+name+"[].", object)
				}
			}
		}
	}
}

// ofZeebe reads a record of Zeebe's, once through the log's codec as every record comes to an exporter.
func ofZeebe(t *testing.T, line []byte) *record.Record {
	t.Helper()
	var e struct {
		record.Envelope
		Value json.RawMessage `json:"value"`
	}
	if err := json.Unmarshal(line, &e); err != nil {
		t.Fatal(err)
	}
	r := record.Record{Position: e.Position, SourcePosition: e.SourceRecordPosition, Key: e.Key, RejectionReason: e.RejectionReason}
	for _, v := range record.ValueTypes() {
		if v.String() == e.ValueType {
			r.ValueType, r.Value = v, record.NewValue(v)
		}
	}
	r.Intent, _ = r.ValueType.IntentNamed(e.Intent)
	if e.RecordType == "COMMAND_REJECTION" {
		r.Type, r.RejectionType = record.CommandRejection, record.NotFound
	}
	fill(t, reflect.ValueOf(r.Value).Elem(), e.Value)
	if v, ok := r.Value.(*record.Variable); ok {
		var value struct{ Value string }
		_ = json.Unmarshal(e.Value, &value)
		v.Value = json.RawMessage(value.Value)
	}
	if v, ok := r.Value.(*record.VariableDocument); ok {
		v.Local = strings.Contains(string(e.Value), `"LOCAL"`)
	}
	coded, err := record.DecodeRecord(r.Append(nil))
	if err != nil {
		t.Fatal(err)
	}
	coded.Position, coded.SourcePosition, coded.Timestamp = r.Position, r.SourcePosition, e.Timestamp
	return &coded
}

// fill sets a struct's fields from an object; documents are read by their own parser.
func fill(t *testing.T, into reflect.Value, text json.RawMessage) {
	t.Helper()
	var members map[string]json.RawMessage
	if err := json.Unmarshal(text, &members); err != nil {
		t.Fatal(err)
	}
	for i := range into.NumField() {
		name, _, _ := strings.Cut(into.Type().Field(i).Tag.Get("json"), ",")
		member, ok := members[name]
		if !ok {
			continue
		}
		field := into.Field(i)
		var err error
		switch {
		case field.Type() == reflect.TypeFor[record.Document]():
			var d record.Document
			d, err = record.ParseDocument(member)
			field.Set(reflect.ValueOf(d))
		case field.Type() == reflect.TypeFor[[]record.Job]():
			var items []json.RawMessage
			err = json.Unmarshal(member, &items)
			field.Set(reflect.MakeSlice(field.Type(), len(items), len(items)))
			for i, item := range items {
				fill(t, field.Index(i), item)
			}
		default:
			err = json.Unmarshal(member, field.Addr().Interface())
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
}
