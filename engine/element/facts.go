package element

import (
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// facts are the variables of a process instance on which its rules rely, and that nothing from outside its model may replace: the inputs
// of a strict instance, and each [record.Fact] of its journal. Any other instance has none.
type facts struct {
	*step.Step
	instance int64
	journal  *step.Journal // may be nil
	inputs   []string
}

func factsOf(s *step.Step, processInstance int64) facts {
	f := facts{Step: s, instance: processInstance, journal: step.JournalOf(s, processInstance)}
	if options, strict := strictOptions(s.View, processInstance); strict {
		f.inputs = []string{textOption(options, record.StrictProcess), record.StrictRole, record.StrictVariable}
	}
	return f
}

// IsFact reports whether only the model of a process instance, and the workers of its steps and sources, may set a variable.
func IsFact(s *step.Step, processInstance int64, name string) bool {
	return factsOf(s, processInstance).has(name)
}

func (f facts) has(name string) bool {
	if slices.Contains(f.inputs, name) {
		return true
	}
	if f.journal == nil || len(f.journal.FactSources(name)) == 0 {
		return false
	}
	for instance := f.View.ElementInstance(f.instance); !f.hasSource(f.View.Definition(instance.ProcessDefinitionKey), name); {
		if instance.ParentProcessInstanceKey < 0 {
			return false
		}
		caller := f.View.ElementInstance(instance.ParentElementInstanceKey)
		_, call := f.View.Element(caller)
		isReplaced := slices.ContainsFunc(call.Inputs, func(m bpmn.Mapping) bool { return m.Target[0] == name })
		if !call.Called.PropagateAllParentVariables || isReplaced {
			return false
		}
		instance = f.View.ElementInstance(caller.ProcessInstanceKey)
	}
	return true
}

// hasSource reports whether a model, or one that it calls, has a task that makes a variable a fact.
func (f facts) hasSource(definition *state.Definition, name string) bool {
	if f.journal == nil {
		return false
	}
	return slices.ContainsFunc(f.journal.FactSources(name), func(jobType string) bool {
		return step.HasStepTypes(f.View, definition, jobType)
	})
}

// dropped reports whether a variable is withheld from the element that receives it. A constant has a common name, such as amount, so
// output mappings may read the received one: it stays local to their element. receiver is nil if no mapping follows.
func (f facts) dropped(receiver *bpmn.Element, name string) bool {
	isMapped := receiver != nil && len(receiver.Outputs) > 0 && f.journal != nil && slices.Contains(f.journal.Constant, name)
	return !isMapped && f.has(name)
}

// withoutFacts removes the facts from variables that come from outside the model. Workers and messages often send back every variable that
// they were given, so this is no incident.
func (x *Execution) withoutFacts(receiver *bpmn.Element, doc record.Document) record.Document {
	if len(doc) == 0 {
		return doc
	}
	f := factsOf(x.Step, x.Value.ProcessInstanceKey)
	return without(doc, func(name string) bool { return f.dropped(receiver, name) })
}

func (x *Execution) hasJobThatSetsFacts() bool {
	job := x.View.Job(x.instance().JobKey)
	return job != nil && x.setsFacts(job.Type)
}

func (x *Execution) setsFacts(jobType string) bool {
	j := step.JournalOf(x.Step, x.Value.ProcessInstanceKey)
	return j != nil && (j.IsStep(jobType) || j.IsFactSource(jobType))
}

// calledResult is withoutFacts for the variables of a called instance. That returns only the facts of which it has a source.
func (x *Execution) calledResult(doc record.Document, called *state.Definition) record.Document {
	f := factsOf(x.Step, x.Value.ProcessInstanceKey)
	return without(doc, func(name string) bool { return f.dropped(x.Element, name) && !f.hasSource(called, name) })
}

// without removes variables from a document. It copies nothing if there are none to remove.
func without(doc record.Document, unwanted func(name string) bool) record.Document {
	var names []string
	for e := range doc.Each {
		if unwanted(e.Name) {
			names = append(names, e.Name)
		}
	}
	if len(names) == 0 {
		return doc
	}
	var kept record.Builder
	for e := range doc.Each {
		if !slices.Contains(names, e.Name) {
			kept.Add(e.Name, e.KeyOffset, e.Value)
		}
	}
	return kept.Document()
}
