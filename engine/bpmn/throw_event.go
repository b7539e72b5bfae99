package bpmn

import "slices"

func isThrow(n *node) bool { return n.name == "intermediateThrowEvent" || n.name == "endEvent" }

func checkThrowEvent(m *model, n *node) {
	if len(n.definitions) > 1 {
		m.fail(n, "Must have at most one event definition")
		return
	}
	switch eventOf(n) {
	case EventNone, EventSignal, EventEscalation, EventCompensation:
	case EventMessage:
		checkJobTask(m, n)
	case EventLink:
		checkLink(m, n)
	default:
		m.fail(n, "Intermediate throw events must be one of: none, message, link, signal, escalation or compensation")
	}
}

// buildThrowEvent builds an intermediate throw event or an end event. A worker sends the message of either.
func buildThrowEvent(b *builder, n *node, e *Element) {
	switch e.Event = eventOf(n); e.Event {
	case EventMessage:
		buildServiceTask(b, n, e)
	case EventLink:
		e.Link = b.elements[linkTargets(n)[0]]
	default:
		buildEvent(b, n, e)
	}
}

func checkLink(m *model, n *node) {
	switch name, targets := n.definitions[0].value("name"), linkTargets(n); {
	case name == "":
		m.fail(n, "Link name must be present and not empty.")
	case len(targets) == 0:
		m.fail(n, "Can't find a catch link event for the throw link event with the name '%s' in the same scope.", name)
	case len(targets) > 1 && n == targets[1]:
		m.fail(n, "Multiple intermediate catch link event definitions with the same name '%s' are not allowed.", name)
	case isThrow(n) && len(m.listed(n, "outgoing")) > 0:
		m.fail(n, "A link throw event must not have outgoing sequence flows")
	}
}

// linkTargets are the link catch events in the scope of a link event that have its name.
func linkTargets(link *node) []*node {
	return slices.DeleteFunc(link.parent.childrenNamed(bpmnNamespace, "intermediateCatchEvent"), func(c *node) bool {
		return eventOf(c) != EventLink || c.definitions[0].value("name") != link.definitions[0].value("name")
	})
}
