package dmn

import (
	"encoding/xml"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/feel"
)

// corpus finds a folder of public test data in a "shared" folder beside the repository or one of its parents.
func corpus(t *testing.T, name string) string {
	t.Helper()
	for _, up := range []string{"../../..", "../../../.."} {
		folder := filepath.Join(up, "shared", "corpora", name)
		if _, err := os.Stat(folder); err == nil {
			return folder
		}
	}
	t.Skipf("the corpus is not part of the repository; put it at ../shared/corpora/%s to run this test", name)
	return ""
}

type tckValue struct {
	Name  string `xml:"name,attr"`
	Value *struct {
		Type string `xml:"type,attr"`
		Nil  bool   `xml:"nil,attr"`
		Text string `xml:",chardata"`
	} `xml:"value"`
	List *struct {
		Nil   bool       `xml:"nil,attr"`
		Items []tckValue `xml:"item"`
	} `xml:"list"`
	Components []tckValue `xml:"component"`
}

type tckCase struct {
	ID      string     `xml:"id,attr"`
	Service string     `xml:"invocableName,attr"`
	Inputs  []tckValue `xml:"inputNode"`
	Results []struct {
		Name     string   `xml:"name,attr"`
		Error    bool     `xml:"errorResult,attr"`
		Expected tckValue `xml:"expected"`
	} `xml:"resultNode"`
}

// value builds the value. For an input, temporal values stay strings, as they are in JSON.
func (v tckValue) value(input bool) feel.Value {
	switch {
	case v.List != nil && !v.List.Nil:
		var items []feel.Value
		for _, item := range v.List.Items {
			items = append(items, item.value(input))
		}
		return feel.List(items...)
	case len(v.Components) > 0:
		var entries []feel.Entry
		for _, c := range v.Components {
			entries = append(entries, feel.Entry{Key: c.Name, Value: c.value(input)})
		}
		return feel.NewContext(entries...)
	case v.Value == nil || v.Value.Nil:
		return feel.Null
	}
	text := strings.TrimSpace(v.Value.Text)
	switch kind := v.Value.Type[strings.Index(v.Value.Type, ":")+1:]; kind {
	case "boolean", "decimal", "double", "integer":
	case "date", "time", "dateTime", "duration":
		if text = strconv.Quote(text); !input {
			text = strings.Replace(kind, "dateTime", "date and time", 1) + "(" + text + ")"
		}
	default:
		return feel.String(v.Value.Text)
	}
	value, _ := formula(text).Eval(&feel.Env{}, nil)
	return value
}

// near is equality with numbers to eight digits, as the TCK compares.
func near(a, b feel.Value) bool {
	x, _ := a.AsList()
	y, _ := b.AsList()
	switch {
	case a.Kind() != b.Kind() || len(x) != len(y):
		return false
	case a.Kind() == feel.KindNumber:
		x, _ := strconv.ParseFloat(a.String(), 64)
		y, _ := strconv.ParseFloat(b.String(), 64)
		return x == y || math.Abs(x-y) <= 1e-8*max(1, math.Abs(y))
	case a.Kind() == feel.KindContext:
		x, _ := a.AsContext()
		y, _ := b.AsContext()
		for _, e := range x.Entries() {
			if other, found := y.Get(e.Key); !found || !near(e.Value, other) {
				return false
			}
		}
		return len(x.Entries()) == len(y.Entries())
	}
	for i := range x {
		if !near(x[i], y[i]) {
			return false
		}
	}
	return a.Kind() == feel.KindList || a.Equal(b)
}

func (c tckCase) check(m *Model) error {
	env := &feel.Env{}
	scope := &frame{env: env}
	for _, in := range c.Inputs {
		scope.entries = append(scope.entries, feel.Entry{Key: in.Name, Value: in.value(true)})
	}
	for _, want := range c.Results {
		name := want.Name
		if c.Service != "" {
			name = c.Service
		}
		result, err := m.Evaluate(env, name, scope)
		got := result.Output
		if outputs, ok := got.AsContext(); ok && len(m.invocable(name).outputs) > 1 {
			got, _ = outputs.Get(want.Name)
		}
		if m.invocable(name) == nil || err != nil && !want.Error || !near(got, want.Expected.value(false)) {
			return fmt.Errorf("%s: got %.200s, want %.200s; error %v; warnings %.300v", want.Name, got, want.Expected.value(false), err, env.Warnings())
		}
	}
	return nil
}

func parseWithSiblings(path string) (*Model, error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Parse(path, data, Options{Profile: feel.DMN, Import: func(namespace, _ string) (string, []byte, error) {
		siblings, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*.dmn"))
		for _, sibling := range siblings {
			data, _ := os.ReadFile(sibling)
			if root, err := readXML(sibling, data); err == nil && root.attr("namespace") == namespace {
				return sibling, data, nil
			}
		}
		return "", nil, os.ErrNotExist
	}})
}

// Every case counts, also those of a model that cannot be read.
func TestDMNTCK(t *testing.T) {
	files, _ := filepath.Glob(filepath.Join(corpus(t, "dmn-tck"), "compliance-level-*", "*", "*.xml"))
	right, total := 0, 0
	for _, file := range files {
		var suite struct {
			Model string    `xml:"modelName"`
			Cases []tckCase `xml:"testCase"`
		}
		data, err := os.ReadFile(file)
		if err != nil || xml.Unmarshal(data, &suite) != nil {
			t.Fatalf("cannot read %s: %v", file, err)
		}
		total += len(suite.Cases)
		m, err := parseWithSiblings(filepath.Join(filepath.Dir(file), suite.Model))
		if err != nil {
			t.Error(err)
			continue
		}
		for _, c := range suite.Cases {
			if err := c.check(m); err == nil {
				right++
			} else if !strings.Contains(file, "external-java") || !strings.Contains(err.Error(), "are not supported") {
				t.Errorf("%s %s: %v", suite.Model, c.ID, err)
			}
		}
	}
	if t.Logf("%d of %d cases pass", right, total); total == 0 {
		t.Error("the corpus has no cases")
	}
}

func TestPublicCamundaModelsGetZeebesVerdict(t *testing.T) {
	folder := corpus(t, "camunda-models")
	index, err := os.ReadFile(filepath.Join(folder, "index.tsv"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(index)) {
		if fields := strings.Split(line, "\t"); strings.HasSuffix(fields[0], ".dmn") {
			data, _ := os.ReadFile(filepath.Join(folder, fields[0]))
			if _, err := Parse(fields[0], data, Options{}); (err == nil) != (fields[1] == "deploys") {
				t.Errorf("Zeebe's verdict is %q, ours %v", fields[1], err)
			}
		}
	}
}
