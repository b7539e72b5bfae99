package element

import "github.com/payhub/payhub/engine/bpmn"

// planCompensations maps the completed activities that can still be compensated. Zeebe deletes the subscription of an unmapped
// one. Here the migration is rejected instead, because that would silently drop the step that undoes the activity.
func (m *migration) planCompensations(instance int64) *Rejection {
	m.compensations = m.View.Compensations(instance)
	for _, c := range m.compensations {
		source := m.source.Graph.Element(c.CompensableActivityID)
		needed, target := source, m.target.Graph.Element(m.mapped[source.ID])
		if c.CompensationHandlerID != "" {
			needed, target = source.CompensationBoundary(), nil
			if boundary := m.target.Graph.Element(m.mapped[needed.ID]); boundary != nil && boundary.Type == bpmn.BoundaryEvent && boundary.Handler != nil {
				target, c.CompensationHandlerID = boundary.AttachedTo, boundary.Handler.ID
			}
		} else if target != nil && target.Type != source.Type {
			target = nil
		}
		if target == nil || m.mapped[source.Parent.ID] != target.Parent.ID {
			return invalidState("completed activity with id '%s' can still be compensated. Please map the element with id '%s' to one of the same type "+
				"in the corresponding flow scope.", source.ID, needed.ID)
		}
		c.ProcessDefinitionKey, c.CompensableActivityID = m.target.Key, target.ID
	}
	return nil
}
