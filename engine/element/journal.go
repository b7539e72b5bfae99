package element

import (
	"slices"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/step"
)

// withoutConstants drops the variables that the journal's rules make constant, if the scope is the journal's owner. Workers and
// messages often send back every variable that they were given, so this is no incident.
func withoutConstants(s *step.Step, v *record.ProcessInstance, scope int64, doc record.Document) record.Document {
	if scope != v.ProcessInstanceKey || v.ParentProcessInstanceKey >= 0 {
		return doc
	}
	j := step.JournalOf(s, scope)
	if j == nil {
		return doc
	}
	var kept record.Builder
	doc.Each(func(e record.Entry) bool {
		if !slices.Contains(j.Constant, e.Name) {
			kept.Add(e.Name, e.KeyOffset, e.Value)
		}
		return true
	})
	if kept.Len() == doc.Len() {
		return doc
	}
	return kept.Document()
}

// journalError journals a BPMN error, caught or not.
func (x *Execution) journalError(code, message string) {
	if j := step.JournalOf(x.Step, x.Value.ProcessInstanceKey); j != nil {
		var b record.Builder
		b.Add("errorMessage", 0, record.AppendJSONString(nil, message))
		j.Append(record.JournalError, code, 0, b.Document())
	}
}
