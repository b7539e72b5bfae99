package process

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// checkInstructions validates the start and runtime instructions of a creation. The plan is nil for an instance that begins at
// its none start event. The texts are Zeebe's.
func checkInstructions(s *step.Step, d *state.Definition, v *record.ProcessInstanceCreation) (*element.StartPlan, *element.Rejection) {
	invalid := func(kind, reason string) (*element.StartPlan, *element.Rejection) {
		return nil, &element.Rejection{Type: record.InvalidArgument, Reason: "Expected to create instance of process with " + kind + " instructions but " + reason}
	}
	for _, i := range v.RuntimeInstructions {
		if d.Graph.Element(i.AfterElementID) == nil {
			return invalid("runtime", fmt.Sprintf("no element found with id '%s' in process definition '%s'.", i.AfterElementID, d.BpmnProcessID))
		}
	}
	var elements []*bpmn.Element
	for _, i := range v.StartInstructions {
		if reason := whyNotStartable(d.Graph, i.ElementID); reason != "" {
			return invalid("start", reason)
		}
		elements = append(elements, d.Graph.Element(i.ElementID))
	}
	switch {
	case len(elements) > 0:
		return element.PlanStart(s, d, elements, v.Variables)
	case d.Graph.Root().NoneStart == nil:
		return nil, &element.Rejection{Type: record.InvalidState, Reason: noStartEvent}
	}
	return nil, nil
}

func inMultiInstance(e *bpmn.Element) bool {
	return e.Parent != nil && (e.Parent.Loop != nil || inMultiInstance(e.Parent))
}

func inAdHoc(e *bpmn.Element) bool {
	return e.Parent != nil && (e.Parent.AdHoc != nil || inAdHoc(e.Parent))
}

func whyNotStartable(graph *bpmn.Process, id string) string {
	e, kind := graph.Element(id), element.TypeOf(graph, id)
	switch {
	case kind == bpmn.Unspecified:
		return fmt.Sprintf("no element found with id '%s'.", id)
	case e != nil && inMultiInstance(e):
		return fmt.Sprintf("the element with id '%s' is inside a multi-instance subprocess. "+
			"The creation of elements inside a multi-instance subprocess is not supported.", id)
	case e != nil && inAdHoc(e):
		return fmt.Sprintf("the element with id '%s' is inside an ad-hoc subprocess. "+
			"The creation of elements inside an ad-hoc subprocess is not supported.", id)
	case !slices.Contains(activatable, kind):
		var supported list
		for _, t := range activatable {
			supported.add("%s", t)
		}
		return fmt.Sprintf("the element with id '%s' targets unsupported element type '%s'. Supported element types are: [%s]", id, kind, &supported)
	case len(e.Incoming) > 0 && e.Incoming[0].Source.Type == bpmn.EventBasedGateway:
		return fmt.Sprintf("the element with id '%s' belongs to an event-based gateway. "+
			"The creation of elements belonging to an event-based gateway is not supported.", id)
	}
	return ""
}
