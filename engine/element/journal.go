package element

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// withoutConstants drops the constants of the journal's owner from what is written to it. Workers and messages often send back every
// variable that they were given, so this is no incident. A model's own write is checked before, by keepsConstants.
func withoutConstants(s *step.Step, v *record.ProcessInstance, scope int64, doc record.Document) record.Document {
	if scope != v.ProcessInstanceKey {
		return doc
	}
	names := constants(s, v, doc)
	if len(names) == 0 {
		return doc
	}
	return without(doc, func(name string) bool { return slices.Contains(names, name) })
}

// constants lists the variables of a document that are constant in a process instance. One that has no value yet may be set once.
func constants(s *step.Step, v *record.ProcessInstance, doc record.Document) (names []string) {
	if v.ParentProcessInstanceKey >= 0 {
		return nil
	}
	j := step.JournalOf(s, v.ProcessInstanceKey)
	doc.Each(func(e record.Entry) bool {
		if j != nil && slices.Contains(j.Constant, e.Name) {
			if now, ok := s.View.StoredVariables(v.ProcessInstanceKey).Get(e.Name); ok && string(now.Value) != "null" && string(now.Value) != `""` {
				names = append(names, e.Name)
			}
		}
		return j != nil
	})
	return names
}

// keepsConstants fails if the model's own result, propagated from a scope, would change a constant.
func (x *Execution) keepsConstants(scope int64, doc record.Document) *Failure {
	root := x.Value.ProcessInstanceKey
	for _, name := range constants(x.Step, x.Value, doc) {
		at := scope
		for ; at != root; at = x.View.ParentScope(at) {
			if _, local := x.View.StoredVariables(at).Get(name); local {
				break
			}
		}
		now, _ := variableScope{view: x.View, scope: root}.Lookup(name)
		if next, _ := doc.Get(name); at == root && !bytes.Equal(now.AppendJSON(nil), next.Value) {
			return &Failure{Type: record.ErrorTypeIOMapping, Message: fmt.Sprintf("Expected to set variable '%s', but it is a constant of the process "+
				"instance's journal. Write to another variable, and map that into the tasks that need it.", name)}
		}
	}
	return nil
}

// resultKeepsConstants is keepsConstants for a task's result variable, which stays local if the task has output mappings.
func (x *Execution) resultKeepsConstants(result record.Document) *Failure {
	if len(x.Element.Outputs) > 0 {
		return nil
	}
	return x.keepsConstants(x.Key, result)
}

// journalError journals a BPMN error, caught or not.
func (x *Execution) journalError(code, message string) {
	if j := step.JournalOf(x.Step, x.Value.ProcessInstanceKey); j != nil {
		var b record.Builder
		b.Add("errorMessage", 0, record.AppendJSONString(nil, message))
		j.Append(record.JournalError, code, 0, b.Document())
	}
}
