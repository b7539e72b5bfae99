package bpmn

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// eventsInModels reads the valid models of the recorded scenarios. It returns the event definitions that each element occurs with.
func eventsInModels(t *testing.T) map[string]map[string]bool {
	paths, _ := filepath.Glob("../testdata/models/*.bpmn")
	found := map[string]map[string]bool{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := Read(path, text); err != nil {
			continue // its scenario expects the rejection
		}
		doc, err := parseXML(text)
		if err != nil {
			t.Fatal(err)
		}
		doc.walk(func(n *node) bool {
			if found[n.name] == nil {
				found[n.name] = map[string]bool{}
			}
			for _, d := range n.definitions {
				found[n.name][strings.TrimSuffix(d.name, "EventDefinition")] = true
			}
			return true
		})
	}
	return found
}

func TestTheCoveragePageListsEveryElement(t *testing.T) {
	const page, header = "../../docs/reference/bpmn.md", "| Element | Type in records | Event definitions |\n|---|---|---|\n"
	found, table := eventsInModels(t), header
	for _, name := range slices.Sorted(maps.Keys(kinds)) {
		if found[name] == nil {
			t.Errorf("no model in engine/testdata/models has a %s", name)
		}
		table += fmt.Sprintf("| `%s` | `%s` | %s |\n", name, kinds[name].element, strings.Join(slices.Sorted(maps.Keys(found[name])), ", "))
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	current := regexp.MustCompile(regexp.QuoteMeta(header) + `(\|.*\n)*`).FindString(string(text))
	if current == table {
		return
	}
	if current == "" || flag.Lookup("update").Value.String() != "true" {
		t.Fatalf("the element table of %s is out of date: run go test ./engine/bpmn -run CoveragePage -update", page)
	}
	if err := os.WriteFile(page, []byte(strings.Replace(string(text), current, table, 1)), 0o644); err != nil {
		t.Fatal(err)
	}
}
