package element

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// throwError throws an error from an element instance outwards. The failure says that no event catches it.
func throwError(x *Execution, code, message string, variables record.Document) *Failure {
	x.journalError(code, message)
	var others []string
	if x.throwOutwards(bpmn.EventError, code, variables, &others) != nil {
		return nil
	}
	text := fmt.Sprintf("Expected to throw an error event with the code '%s'", code)
	if message != "" {
		text += fmt.Sprintf(" with message '%s'", message)
	}
	text += ", but it was not caught."
	if len(others) > 0 {
		text += fmt.Sprintf(" Available error events are [%s]", strings.Join(others, ", "))
	} else {
		text += " No error events are available in the scope."
	}
	return &Failure{Type: record.ErrorTypeUnhandledErrorEvent, Message: text}
}

// throwOutwards triggers the nearest event that catches an error or an escalation, and returns it: at the instance itself, at
// the scopes around it, then at the call activity that called the process instance, and so on.
func (x *Execution) throwOutwards(t bpmn.EventType, code string, variables record.Document, others *[]string) *bpmn.Element {
	fromStep := len(variables) > 0 && x.hasJobThatSetsFacts()
	for key := x.Key; key >= 0; {
		e := x.View.ElementInstance(key)
		_, element := x.View.Element(e)
		events := element.Boundary
		if len(element.EventSubProcesses) > 0 && !e.Interrupted {
			events = slices.Concat(eventStarts(element), events)
		}
		if event := catcher(events, t, code, others); event != nil && triggerFrom(x.Step, key, event.ID, variables, fromStep) {
			return event
		}
		key = e.FlowScopeKey
		if element.Type == bpmn.ProcessElement {
			key = e.ParentElementInstanceKey
		}
	}
	return nil
}

// catcher finds the first event that names a code, else the first that catches all. The codes of the others are added to others.
func catcher(events []*bpmn.Element, t bpmn.EventType, code string, others *[]string) (all *bpmn.Element) {
	for _, event := range events {
		caught := event.Escalation
		if event.Error != nil {
			caught = event.Error.Code
		}
		switch {
		case event.Event != t:
		case caught == nil:
			all = cmp.Or(all, event)
		case caught.Source() == code:
			return event
		default:
			*others = append(*others, caught.Source())
		}
	}
	return all
}

// ThrowError throws an error on behalf of a job's element instance. It returns the failure, with
// the instance it belongs to, if nobody catches it.
func ThrowError(s *step.Step, e *state.ElementInstance, code, message string, variables record.Document) *Failure {
	return throwError(execution(s, e), code, message, variables)
}
