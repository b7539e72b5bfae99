package kafka_test

import (
	"encoding/json"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/record"
)

// TestThePageShowsRecordsAsTheyAre compares the members of each example with those that payhub writes.
func TestThePageShowsRecordsAsTheyAre(t *testing.T) {
	page, err := os.ReadFile("../../docs/guides/integrate/audit.md")
	if err != nil {
		t.Fatal(err)
	}
	examples := map[string]string{"VARIABLE": regexp.MustCompile(`"value":(\{.*?\}),"key"`).FindStringSubmatch(string(page))[1]}
	for _, row := range regexp.MustCompile("(?m)^\\| ([A-Z_]+)\\b.*`(\\{.*\\})` \\|$").FindAllStringSubmatch(string(page), -1) {
		examples[row[1]] = row[2]
	}
	if len(examples) != 6 {
		t.Errorf("there are %d examples", len(examples))
	}
	for _, valueType := range record.ValueTypes() {
		text, ok := examples[valueType.String()]
		if !ok {
			continue
		}
		var written struct{ Value map[string]any }
		var shown map[string]any
		r := &record.Record{ValueType: valueType, Value: record.NewValue(valueType)}
		if err := json.Unmarshal(record.AppendEnvelope(nil, r, 1, ""), &written); err != nil {
			t.Fatal(err)
		}
		if err := json.NewDecoder(strings.NewReader(text)).Decode(&shown); err != nil {
			t.Errorf("%s: %v: %s", valueType, err, text)
		}
		if diff := cmp.Diff(slices.Sorted(maps.Keys(written.Value)), slices.Sorted(maps.Keys(shown))); diff != "" {
			t.Errorf("%s: what payhub writes (-) and the page shows (+):\n%s", valueType, diff)
		}
	}
}
