package bpmn

import "slices"

func checkCompensationBoundary(m *model, n *node) {
	handlers := m.handlers[n]
	switch {
	case len(handlers) == 0 || len(m.listed(n, "outgoing")) > 0:
		m.fail(n, "Compensation boundary events must have a compensation association and no outgoing sequence flows")
	case !isActivity(handlers[0].name) || isEventSubProcess(handlers[0]) || processOf(handlers[0]) != processOf(n):
		m.fail(n, "The compensation handler '%s' must be an activity of the same process", handlers[0].id())
	}
}

func checkCompensationHandler(m *model, n *node) {
	if len(m.listed(n, "incoming")) > 0 {
		m.fail(n, "A compensation handler should have no incoming sequence flows")
	}
	if len(m.listed(n, "outgoing")) > 0 {
		m.fail(n, "A compensation handler should have no outgoing sequence flows")
	}
	if len(m.attached[n]) > 0 {
		m.fail(n, "A compensation handler should have no boundary events")
	}
}

func checkCompensationDefinition(m *model, n *node) {
	event := n.parent
	if event == m.doc {
		return
	}
	if !isThrow(event) {
		return
	}
	if !n.isSet("waitForCompletion", true) {
		kind := "intermediate throwing"
		if event.name == "endEvent" {
			kind = "end"
		}
		m.fail(event, "A compensation %s event waitForCompletion attribute must be true or not present", kind)
	}
	ref := n.value("activityRef")
	switch activity := m.byID[local(ref)]; {
	case ref == "":
	case activity == nil:
		m.fail(n, "The referenced compensation activity '%s' doesn't exist", ref)
	case !isScope(activity) && !slices.ContainsFunc(m.attached[activity], func(b *node) bool { return eventOf(b) == EventCompensation }):
		m.fail(n, "The referenced compensation activity '%s' must have either a compensation boundary event or be a subprocess", ref)
	case activity.parent != event.parent && (!isEventSubProcess(event.parent) || activity.parent != event.parent.parent):
		m.fail(n, "The referenced compensation activity '%s' must be in the same scope as the compensation throw event", ref)
	}
}

func buildCompensation(b *builder, n *node, e *Element) {
	if handlers := b.m.handlers[n]; len(handlers) > 0 {
		e.Handler = b.elements[handlers[0]]
		e.Handler.Event = EventCompensation // as in Zeebe's records
	} else if ref := n.definitions[0].value("activityRef"); ref != "" {
		e.Compensates = b.elements[b.m.byID[local(ref)]]
	}
}

// CompensationBoundary is the boundary event that leads to the activity's compensation handler; nil if there is none.
func (e *Element) CompensationBoundary() *Element {
	for _, boundary := range e.Boundary {
		if boundary.Handler != nil {
			return boundary
		}
	}
	return nil
}
