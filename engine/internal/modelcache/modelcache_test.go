package modelcache

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/bpmn"
)

// counting returns a cache, and the number of resources that it has parsed. A resource that begins with "bad" is invalid.
func counting() (parse parseFunc, parsed *int) {
	parsed = new(int)
	return cached(func(name string, resource []byte) (*bpmn.Resource, error) {
		*parsed++
		if strings.HasPrefix(string(resource), "bad") {
			return nil, errors.New("invalid")
		}
		return &bpmn.Resource{Name: name, Processes: []*bpmn.Process{{ID: string(resource)}}}, nil
	}), parsed
}

func TestOnlyAValidResourceOfTheSameNameAndContentIsRemembered(t *testing.T) {
	parse, parsed := counting()
	large := strings.Repeat("x", maxResourceBytes+1)
	var buffer []byte // Callers use theirs again.
	for i, step := range []struct {
		name, content string
		parsed        int
	}{
		{"a.bpmn", "one", 1},
		{"a.bpmn", "two", 2},
		{"b.bpmn", "one", 3},
		{"a.bpmn", "one", 3},
		{"a.bpmn", "bad", 4},
		{"a.bpmn", "bad", 5},
		{"a.bpmn", large, 6},
		{"a.bpmn", large, 7},
	} {
		buffer = append(buffer[:0], step.content...)
		model, err := parse(step.name, buffer)
		if *parsed != step.parsed || (err != nil) != (step.content == "bad") {
			t.Fatalf("step %d: %d resources were parsed, want %d; error: %v", i, *parsed, step.parsed, err)
		}
		if err == nil && (model.Name != step.name || model.Processes[0].ID != step.content) {
			t.Errorf("step %d got the model of another resource", i)
		}
	}
}

func TestTheOldestModelIsForgotten(t *testing.T) {
	parse, parsed := counting()
	for i := range maxResources + 2 {
		if _, err := parse("a.bpmn", []byte(strconv.Itoa(i%(maxResources+1)))); err != nil {
			t.Fatal(err)
		}
	}
	if *parsed != maxResources+2 {
		t.Errorf("%d resources were parsed, so the cache holds more than %d", *parsed, maxResources)
	}
}
