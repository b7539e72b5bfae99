package ops

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// drawEvent draws an event that Append can write.
func drawEvent(t *rapid.T, instance int64) Event {
	text := rapid.SampledFrom([]string{"", "a", "ü b"})
	key := rapid.Int64Range(-3, 40)
	e := Event{
		Kind: rapid.SampledFrom([]EventKind{Entered, Left, Destroyed, Set, Failed, Raised, Resolved, Correlated}).Draw(t, "kind"),
		At:   rapid.Int64Range(1, 1<<42).Draw(t, "at"), ElementID: text.Draw(t, "element"), Type: text.Draw(t, "type"),
		Key: instance + key.Draw(t, "key"), ScopeKey: instance + key.Draw(t, "scope"), Name: rapid.String().Draw(t, "name"),
	}
	if rapid.Bool().Draw(t, "valued") {
		e.Value = jsonText(strings.Repeat(rapid.String().Draw(t, "value"), rapid.SampledFrom([]int{1, 1, 1, 9_000}).Draw(t, "times")))
	}
	return e
}

func TestAnEventIsReadAsItWasWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const instance = 1 << 52
		want := drawEvent(t, instance)
		line := string(want.Append(nil, instance))
		if strings.Count(line, "\n") != 1 {
			t.Fatalf("not one line: %q", line)
		}
		got, ok := lineEvent(strings.TrimSuffix(line, "\n"), instance)
		want.Name = strings.ToValidUTF8(want.Name, "\uFFFD")
		if diff := cmp.Diff(want, got); !ok || diff != "" {
			t.Fatalf("%q: %s", line, diff)
		}
	})
}

// A history has the same text however it came in parts, and keeps the current value of each variable of the instance.
func TestALongHistoryIsShortenedWithoutLosingWhatIsNow(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const instance = 1 << 52
		var lines []string
		var events []Event
		for range rapid.IntRange(1, 200).Draw(t, "events") {
			e := drawEvent(t, instance)
			if e.Kind == Set {
				e.ScopeKey, e.Name = instance-10, rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "variable")
				e.Value = jsonText(strings.Repeat("x", rapid.IntRange(0, mostHistory/4).Draw(t, "size")))
			}
			events = append(events, e)
			lines = append(lines, string(e.Append(nil, instance)))
		}
		whole, _ := extendHistory("", strings.Join(lines, ""), 0, instance)
		parts, shortened := "", 0
		for from := 0; from < len(lines); {
			to := rapid.IntRange(from+1, len(lines)).Draw(t, "to")
			parts, shortened = extendHistory(parts, strings.Join(lines[from:to], ""), shortened, instance)
			from = to
		}
		if whole != parts {
			t.Fatalf("%d bytes at once, %d in parts", len(whole), len(parts))
		}
		if !maps.Equal(values(events, instance), values(readHistory(whole, instance), instance)) {
			t.Fatal("a variable has lost its current value")
		}
		if len(whole) > shortenFrom(shortened) {
			t.Fatalf("%d bytes, and %d after the last shortening", len(whole), shortened)
		}
	})
}

// values are the variables with their last values.
func values(events []Event, instance int64) map[string]string {
	all := map[string]string{}
	for _, v := range variablesOf(events, instance) {
		place, err := json.Marshal([]any{v.ScopeKey, v.Name})
		if err != nil {
			panic(err)
		}
		all[string(place)] = string(v.Value)
	}
	return all
}

func TestAnEarlierVersionsStepsAreRead(t *testing.T) {
	got := stepsOf(readHistory("a1000\ttask\tSERVICE_TASK\na1001\tother\tSERVICE_TASK\nc1005\ttask\n", 9))
	want := []Step{
		{ElementID: "task", Type: "SERVICE_TASK", State: "COMPLETED", EnteredAt: 1000, LeftAt: 1005},
		{ElementID: "other", Type: "SERVICE_TASK", State: "ACTIVE", EnteredAt: 1001},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
