package element

import "github.com/payhub/payhub/engine/feel"

// CompletedBy implements feel.History. It reads the engine's own records and no variable, so no client can change the result.
func (v variableScope) CompletedBy(elementID string) (name string, exists bool) {
	instance := v.view.ElementInstance(v.scope)
	if instance == nil { // the expression of a start event
		return "", false
	}
	definition, _ := v.view.Element(instance)
	element := definition.Graph.Element(elementID)
	if element == nil {
		return "", false
	}
	if element.UserTask != nil {
		return v.view.CompletedBy(instance.ProcessInstanceKey, elementID), true
	}
	return v.view.ReportedActor(instance.ProcessInstanceKey, definition.BpmnProcessID+"/"+elementID), true
}

var _ feel.History = variableScope{}
