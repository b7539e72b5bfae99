package bpmn

import "slices"

func checkEventSubProcess(m *model, n, start *node) {
	interrupting := start.isSet("isInterrupting", true)
	if interrupting && n.parent.name == "adHocSubProcess" {
		m.fail(n, "An interrupting event subprocess is not allowed inside an ad-hoc subprocess")
	}
	switch eventOf(start) {
	case EventMessage, EventSignal, EventEscalation, EventConditional:
	case EventError:
		if !interrupting {
			m.fail(n, "Non-Interrupting event of this type is not allowed")
		}
	case EventTimer:
		if kind, one := timerKind(start.definitions[0]); one && kind == TimerCycle && interrupting {
			m.fail(n, "Interrupting timer event with time cycle is not allowed.")
		}
	default:
		if eventOf(start) == EventCompensation && n.parent.name == "process" {
			m.fail(n, "A compensation event subprocess is not allowed on the process level")
		}
		m.fail(n, "Start events in event subprocesses must be one of: message, timer, error, signal or escalation")
	}
	if m.connected[n] || len(m.attached[n]) > 0 {
		m.fail(n, "An event sub-process must not have sequence flows or boundary events")
	}
}

func isEventSubProcess(n *node) bool {
	return n.name == "subProcess" && n.isSet("triggeredByEvent", false)
}

// checkCatches rejects two events of an element that would catch the same thing. An event sub-process may share an error, an
// escalation or a signal with a boundary event, but an instance has one subscription per message name.
func checkCatches(m *model, n *node) {
	var starts []*node
	for _, sub := range n.children {
		if isEventSubProcess(sub) {
			starts = append(starts, sub.childrenNamed(bpmnNamespace, "startEvent")...)
		}
	}
	m.sameNames(n, slices.Concat(m.attached[n], starts), everyEvent)
	for _, events := range [...][]*node{m.attached[n], starts} {
		m.sameCodes(n, events, EventError)
		m.sameCodes(n, events, EventEscalation)
		m.sameSignals(n, events)
		m.sameConditions(n, events)
	}
}

// StartsEventSubProcess reports whether the element is the start event of an event sub-process.
func (e *Element) StartsEventSubProcess() bool {
	return e.Type == StartEvent && e.Parent.Type == EventSubProcess
}
