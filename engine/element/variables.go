package element

import (
	"bytes"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// setLocal gives a scope of the instance variables of its own.
func (x *Execution) setLocal(scope int64, doc record.Document) {
	SetLocal(x.Step, x.Value, scope, doc)
}

// propagate sets each variable where the nearest scope has it, else at the root.
func (x *Execution) propagate(scope int64, doc record.Document) {
	if len(doc) > 0 {
		w := newWrite(x.Step, x.Value)
		w.propagate(scope, doc)
		w.finish()
	}
}

// propagateResult propagates what a job, event or called process has returned to the instance.
func (x *Execution) propagateResult(scope int64, doc record.Document) {
	Propagate(x.Step, x.Value, scope, withoutOutputs(x.Step, scope, doc))
}

// withoutOutputs removes the output collection of a scope from variables that came from outside the model. Clients often return
// every variable that they got, and their stale copy must not replace the outputs of other iterations.
func withoutOutputs(s *step.Step, scope int64, doc record.Document) record.Document {
	if len(doc) == 0 {
		return doc
	}
	_, element := s.View.Element(s.View.ElementInstance(scope))
	name := outputCollection(element)
	if name == "" {
		return doc
	}
	var rest record.Builder
	doc.Each(func(e record.Entry) bool {
		if e.Name != name {
			rest.Add(e.Name, 0, e.Value)
		}
		return true
	})
	return rest.Document()
}

// SetLocal gives a scope variables of its own: new ones are created, those whose value differs
// are updated. v is any element instance of the same process instance.
func SetLocal(s *step.Step, v *record.ProcessInstance, scope int64, doc record.Document) {
	if len(doc) > 0 {
		w := newWrite(s, v)
		w.local(scope, doc)
		w.finish()
	}
}

// Propagate sets each variable in the nearest scope that has it with another value, from a scope
// outwards, else in the outermost one, the process instance. (As observed on Zeebe 8.8: a scope
// that has the variable with the same value already does not keep it from going further.)
// It does not replace the output collection of a loop around the scope.
func Propagate(s *step.Step, v *record.ProcessInstance, scope int64, doc record.Document) {
	if len(doc) > 0 {
		w := newWrite(s, v)
		w.keepsOutputs = true
		w.propagate(scope, doc)
		w.finish()
	}
}

// write is one write of variables, after which conditional events are evaluated once.
type write struct {
	*step.Step
	instance *record.ProcessInstance
	graph    *bpmn.Process
	changes  []change // kept only if the process has conditional events
	// keepsOutputs drops a propagating variable at an outer scope that collects outputs under its name.
	keepsOutputs bool
}

func newWrite(s *step.Step, v *record.ProcessInstance) write {
	return write{Step: s, instance: v, graph: s.View.Definition(v.ProcessDefinitionKey).Graph}
}

func (w *write) finish() {
	if len(w.changes) > 0 {
		triggerConditions(w.Step, w.graph, w.changes)
	}
}

func (w *write) local(scope int64, doc record.Document) {
	if doc = withoutConstants(w.Step, w.instance, scope, doc); len(doc) == 0 {
		return
	}
	present := w.View.StoredVariables(scope)
	if len(present) == 0 {
		first := w.NextKeys(doc.Len()) - scope
		w.emit(scope, record.VariableCreated, doc.WithKeys(first))
		return
	}
	var created, updated record.Builder
	finder := present.Finder()
	doc.Each(func(e record.Entry) bool {
		before, known := finder.Get(e.Name)
		switch {
		case !known:
			created.Add(e.Name, 0, e.Value)
		case !bytes.Equal(w.View.Value(before.Value), e.Value):
			updated.Add(e.Name, before.KeyOffset, e.Value)
		}
		return true
	})
	if created.Len() > 0 {
		first := w.NextKeys(created.Len()) - scope
		w.emit(scope, record.VariableCreated, created.Document().WithKeys(first))
	}
	if updated.Len() > 0 {
		w.emit(scope, record.VariableUpdated, updated.Document())
	}
}

// emit records created or updated variables of a scope.
func (w *write) emit(scope int64, intent record.Intent, doc record.Document) {
	v := w.instance
	w.Emit(scope, intent, &record.Variables{
		ScopeKey: scope, ProcessInstanceKey: v.ProcessInstanceKey, ProcessDefinitionKey: v.ProcessDefinitionKey,
		BpmnProcessID: v.BpmnProcessID, Document: doc, TenantID: v.TenantID,
	})
	w.note(scope, intent, doc)
}

// note remembers a change for the conditional events that depend on it.
func (w *write) note(scope int64, intent record.Intent, doc record.Document) {
	if w.graph.Has(bpmn.EventConditional) && anyWatches(w.graph, doc) {
		event := [...]string{record.VariableCreated: "create", record.VariableUpdated: "update"}[intent]
		w.changes = append(w.changes, change{scope, event, doc})
	}
}

func (w *write) propagate(scope int64, doc record.Document) {
	for scope >= 0 && len(doc) > 0 {
		parent := w.View.ParentScope(scope)
		if parent < 0 {
			w.local(scope, doc)
			return
		}
		if present := w.View.StoredVariables(scope); len(present) > 0 {
			var here, further record.Builder
			finder := present.Finder()
			doc.Each(func(e record.Entry) bool {
				before, known := finder.Get(e.Name)
				if known && !bytes.Equal(w.View.Value(before.Value), e.Value) {
					here.Add(e.Name, 0, e.Value)
				} else {
					further.Add(e.Name, 0, e.Value)
				}
				return true
			})
			w.local(scope, here.Document())
			doc = further.Document()
		}
		scope = parent
		if w.keepsOutputs {
			doc = withoutOutputs(w.Step, scope, doc)
		}
	}
}
