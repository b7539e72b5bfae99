package opsstore_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// loop writes an instance with a start event and a number of iterations, each with a result of 200 bytes. Every tenth
// iteration is terminated, and one more stays active.
func loop(iterations int64) []record.Record {
	const instance = 5
	s := &stream{now: 1000}
	s.variables(instance, `{"items":"`+strings.Repeat("i", 100_000)+`"}`)
	s.start(instance)
	s.element(instance, 6, "start", record.ElementActivating)
	s.element(instance, 6, "start", record.ElementCompleted)
	for i := range iterations {
		key := 1000 + i
		s.element(instance, key, "pay", record.ElementActivating)
		s.local(instance, key, fmt.Sprintf(`{"loopCounter":%d,"r":"%0200d"}`, i+1, i))
		if i%10 == 9 {
			s.element(instance, key, "pay", record.ElementTerminated)
		} else {
			s.element(instance, key, "pay", record.ElementCompleted)
		}
	}
	s.element(instance, 1000+iterations, "pay", record.ElementActivating)
	return s.records
}

func TestLongHistories(t *testing.T) {
	longHistories(t, func() string { return opstest.NewFile(t) })
}

// longHistories checks that a loop's steps are counted exactly, listed or not, wherever the records were cut.
func longHistories(t *testing.T, newStore func() string) {
	for _, c := range []struct {
		iterations int64
		shortened  bool
	}{{1_000, false}, {12_000, true}} {
		records := loop(c.iterations)
		atOnce, inParts := open(t, newStore()), open(t, newStore())
		defer atOnce.Close()
		defer inParts.Close()
		send(t, atOnce, records, atEnd(records))
		send(t, inParts, records, func(i int) bool { return i%(len(records)/40) == 0 || i == len(records)-1 })

		instance, err := inParts.Instance(t.Context(), 5)
		if err != nil {
			t.Fatal(err)
		}
		other, err := atOnce.Instance(t.Context(), 5)
		if err != nil || !slices.Equal(instance.Steps, other.Steps) || !slices.Equal(instance.OmittedSteps, other.OmittedSteps) {
			t.Errorf("%d iterations: the steps depend on where the records were cut (error: %v)", c.iterations, err)
		}
		counts := map[string]int64{}
		for _, step := range instance.Steps {
			counts[step.ElementID+" "+step.State]++
		}
		if counts["start COMPLETED"] != 1 || counts["pay ACTIVE"] != 1 {
			t.Errorf("%d iterations: the start event or the active iteration is missing: %v", c.iterations, counts)
		}
		for _, o := range instance.OmittedSteps {
			counts[o.ElementID+" COMPLETED"] += o.Completed
			counts[o.ElementID+" TERMINATED"] += o.Terminated
		}
		if counts["pay COMPLETED"] != c.iterations/10*9 || counts["pay TERMINATED"] != c.iterations/10 {
			t.Errorf("%d iterations: counted %v", c.iterations, counts)
		}

		events, err := inParts.History(t.Context(), 5)
		if err != nil {
			t.Fatal(err)
		}
		marked := slices.ContainsFunc(events, func(e ops.Event) bool { return e.Kind == ops.Shortened })
		elements, err := inParts.Elements(t.Context(), ops.ElementFilter{InstanceKey: 5, State: "TERMINATED"}, ops.Page{Total: true})
		if err != nil || marked != c.shortened || elements.MoreThanTotal != c.shortened {
			t.Errorf("%d iterations: marked %v, more than the total %v, error %v", c.iterations, marked, elements.MoreThanTotal, err)
		}
		if events[0].Name != "items" || len(events[0].Value) != 100_002 {
			t.Errorf("%d iterations: the history has lost the variable items", c.iterations)
		}
	}
}
