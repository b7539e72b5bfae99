package bpmn

import "slices"

func checkEventSubProcess(m *model, n, start *node) {
	m.needsFormat2(n, "an event sub-process")
	interrupting := start.isSet("isInterrupting", true)
	switch eventOf(start) {
	case EventMessage:
	case EventError:
		if !interrupting {
			m.fail(n, "Non-Interrupting event of this type is not allowed")
		}
	case EventTimer:
		if kind, one := timerKind(start.definitions[0]); one && kind == TimerCycle && interrupting {
			m.fail(n, "Interrupting timer event with time cycle is not allowed.")
		}
	case EventSignal, EventEscalation:
		m.notYetEvent(start)
	default:
		m.fail(n, "Start events in event subprocesses must be one of: message, timer, error, signal or escalation")
	}
	connected := slices.ContainsFunc(n.parent.childrenNamed(bpmnNamespace, "sequenceFlow"), func(f *node) bool {
		return local(f.value("sourceRef")) == n.id() || local(f.value("targetRef")) == n.id()
	})
	if connected || len(m.attached[n]) > 0 {
		m.fail(n, "An event sub-process must not have sequence flows or boundary events")
	}
}

// catching are the events that an instance of an element waits for: its boundary events and the start events of its event
// sub-processes.
func (m *model) catching(n *node) []*node {
	events := slices.Clone(m.attached[n])
	for _, sub := range n.childrenNamed(bpmnNamespace, "subProcess") {
		if sub.isSet("triggeredByEvent", false) {
			events = append(events, sub.childrenNamed(bpmnNamespace, "startEvent")...)
		}
	}
	return events
}

// StartsEventSubProcess reports whether the element is the start event of an event sub-process.
func (e *Element) StartsEventSubProcess() bool {
	return e.Type == StartEvent && e.Parent.Type == EventSubProcess
}
