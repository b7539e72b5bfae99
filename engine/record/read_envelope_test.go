package record

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// A record that was read from an export is exported again in the same words.
func TestAnExportedRecordIsReadAsItWasWritten(t *testing.T) {
	for _, valueType := range ValueTypes() {
		if valueType == CommandDistributionValue { // names a command without its value
			continue
		}
		t.Run(valueType.String(), rapid.MakeCheck(func(t *rapid.T) {
			value := NewValue(valueType)
			fill(t, reflect.ValueOf(value).Elem())
			disturb(t, reflect.ValueOf(value).Elem())
			r := &Record{
				Position: rapid.Int64().Draw(t, "position"), SourcePosition: -1, Key: rapid.Int64().Draw(t, "key"), Timestamp: rapid.Int64().Draw(t, "timestamp"),
				Type: Type(rapid.IntRange(0, 2).Draw(t, "type")), ValueType: valueType, RejectionType: NotFound, RejectionReason: rapid.SampledFrom(awkward).Draw(t, "reason"),
				Value: value,
			}
			want := AppendEnvelope(nil, r, 3, "8.8.0")
			got, partition, err := ReadEnvelope(want)
			if err != nil || partition != 3 {
				t.Fatalf("partition %d: %v\n%s", partition, err, want)
			}
			if again := AppendEnvelope(nil, &got, 3, "8.8.0"); !reflect.DeepEqual(members(t, again), members(t, want)) {
				t.Fatalf("got\n%s, want\n%s", again, want)
			}
		}))
	}
}

// members is what a JSON text says, with all digits of its numbers.
func members(t *rapid.T, text []byte) (all any) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&all); err != nil {
		t.Fatal(err)
	}
	return all
}

func TestWhatIsNoExportedRecordIsRefused(t *testing.T) {
	good := string(AppendEnvelope(nil, exported()[0], 1, "8.8.0"))
	for _, c := range []struct{ text, want string }{
		{"", "no exported record"},
		{"[]", "no exported record"},
		{strings.Replace(good, `"JOB"`, `"WORK"`, 1), `no value type "WORK"`},
		{strings.Replace(good, `"CREATED"`, `"BORN"`, 1), `no intent "BORN"`},
		{strings.Replace(good, `"EVENT"`, `"RUMOUR"`, 1), `no record type "RUMOUR"`},
		{strings.Replace(good, `"retries":3`, `"retries":"3"`, 1), "its value is not a valid JOB"},
	} {
		if _, _, err := ReadEnvelope([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.text, err, c.want)
		}
	}
}

func FuzzReadEnvelope(f *testing.F) {
	for _, r := range exported() {
		f.Add(AppendEnvelope(nil, r, 1, "8.8.0"))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		r, partition, err := ReadEnvelope(text)
		if err != nil {
			return
		}
		if !json.Valid(AppendEnvelope(nil, &r, partition, "")) {
			t.Errorf("%s gives no JSON", text)
		}
	})
}
