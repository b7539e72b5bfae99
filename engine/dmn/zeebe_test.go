package dmn

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/feel"
)

// outcome is a verdict, output and trace in the form of testdata/zeebe.jsonl.
func outcome(xml, id string, vars []byte) string {
	m, err := Parse("m.dmn", []byte(xml), Options{})
	if err != nil {
		return "rejected"
	}
	result, err := evaluate(m, id, string(vars))
	text := string(result.Output.AppendJSON(nil))
	if err != nil {
		text = result.FailedDecisionID + " failed: " + err.Error()
	}
	for _, d := range result.Decisions {
		text += fmt.Sprintf("; %s/%s %s=%s", d.ID, d.Name, d.Type, d.Output.AppendJSON(nil))
		for _, in := range d.Inputs {
			text += fmt.Sprintf(" in %s/%s=%s", cmp.Or(in.ID, "null"), in.Name, in.Value.AppendJSON(nil))
		}
		for _, rule := range d.Rules {
			text += fmt.Sprintf(" rule %s#%d", cmp.Or(rule.ID, "null"), rule.Index)
			for _, out := range rule.Outputs {
				text += fmt.Sprintf(" %s/%s=%s", out.ID, cmp.Or(out.Name, "null"), out.Value.AppendJSON(nil))
			}
		}
	}
	return text
}

func evaluate(m *Model, id, vars string) (Result, error) {
	env := &feel.Env{}
	context, _ := feel.FromValidJSON([]byte(vars)).AsContext()
	return m.Evaluate(env, id, &frame{env: env, entries: context.Entries()})
}

// testdata/zeebe.jsonl has small models and what Zeebe 8.8.21's decision engine made of them. Where we differ on purpose,
// "ours" has our outcome and "why" the reason.
func TestOutcomesOfZeebe(t *testing.T) {
	lines, err := os.ReadFile("testdata/zeebe.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(lines)) {
		var c struct {
			Name, XML, ID, Zeebe, Ours string
			Vars                       json.RawMessage
		}
		if err := json.Unmarshal([]byte(line), &c); err != nil {
			t.Fatal(err)
		}
		if got, want := outcome(c.XML, c.ID, c.Vars), cmp.Or(c.Ours, c.Zeebe); got != want {
			t.Errorf("%s\n got %s\nwant %s", c.Name, got, want)
		}
	}
}
