package bpmn

import "github.com/payhub/payhub/engine/feel"

func checkStartEvent(m *model, n *node) {
	if len(n.definitions) > 1 {
		m.fail(n, "Start event can't have more than one type")
		return
	}
	if eventOf(n) == EventTimer {
		m.checkTimerOf(n, n.definitions[0], timerDepth(!n.parent.isSet("triggeredByEvent", false)))
	}
	if n.parent.name != "process" {
		return // its sub-process says which types it may have
	}
	switch eventOf(n) {
	case EventMessage:
		m.constantName(n, "message", m.messageOfEvent(n))
	case EventSignal:
		m.constantName(n, "signal", m.signal(n.definitions[0]))
	case EventLink, EventTerminate, EventEscalation, EventCompensation:
		m.fail(n, unsupportedDef)
	case EventError:
		m.fail(n, "A process cannot start with an error event; use an error boundary event where the error is thrown")
	}
}

// constantName refuses a start event whose message or signal name is no text
// that is known now: its subscription opens when the process is deployed.
func (m *model) constantName(event *node, what string, named *node) {
	if named == nil {
		return
	}
	name := named.value("name")
	expr, err := feel.Compile(name)
	if err != nil || name == "" {
		return
	}
	v, err := expr.Eval(&feel.Env{}, nil)
	if err != nil || v.TypeName() != "STRING" {
		m.fail(event, notConstant, what, name, v.TypeName())
	}
}
