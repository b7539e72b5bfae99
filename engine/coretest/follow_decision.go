package coretest

import "fmt"

// decisionEvaluation leaves out the failure message, which is the decision engine's own.
func (m *Model) decisionEvaluation(r *Record) {
	e := m.entry("jobs", r.Key, fmt.Sprintf("decision %s at %s", r.Text("decisionId"), m.name(r.Int("elementInstanceKey"))))
	e.add("%s %s%s", intent(r), canonical(r.Text("decisionOutput")), when(r.Intent == "FAILED", " in %s", r.Text("failedDecisionId")))
	for _, d := range r.list("evaluatedDecisions") {
		e.add("%s %s %s", d.Text("decisionId"), d.Text("decisionType"), canonical(d.Text("decisionOutput")))
		for _, in := range d.list("evaluatedInputs") {
			e.add("input %s %q %s", in.Text("inputId"), in.Text("inputName"), canonical(in.Text("inputValue")))
		}
		for _, rule := range d.list("matchedRules") {
			for _, out := range rule.list("evaluatedOutputs") {
				e.add("rule %d %s output %s %q %s", rule.Int("ruleIndex"), rule.Text("ruleId"), out.Text("outputId"), out.Text("outputName"),
					canonical(out.Text("outputValue")))
			}
		}
	}
}

// list returns the objects in a list field of the value.
func (r *Record) list(field string) (objects []Record) {
	items, _ := r.Value[field].([]any)
	for _, item := range items {
		value, _ := item.(map[string]any)
		objects = append(objects, Record{Value: value})
	}
	return objects
}
