package bpmn

import "github.com/payhub/payhub/engine/feel"

// buildEvent fills in what an event waits for or throws.
func buildEvent(b *builder, n *node, e *Element) {
	e.Event = eventOf(n)
	if e.Event == EventNone {
		return
	}
	definition := n.definitions[0]
	switch e.Event {
	case EventMessage:
		e.Message = b.message(b.m.message(definition))
	case EventTimer:
		kind, _ := timerKind(definition)
		e.Timer = &Timer{Kind: kind, Expr: b.compile(timerSource(definition, kind))}
	case EventError:
		e.Error = b.errorRef(b.m.errorOf(definition))
	case EventSignal:
		e.Signal = b.compile(b.m.signalName(definition))
	case EventEscalation:
		e.Escalation = b.optional(b.m.escalationCode(definition))
	case EventConditional:
		e.Condition = b.condition(definition)
	case EventCompensation:
		buildCompensation(b, n, e)
	}
}

// optional compiles a text that may be empty, which gives nil.
func (b *builder) optional(text string) *feel.Expression {
	if text == "" {
		return nil
	}
	return b.compile(text)
}

// duplicates lists what two or more events of a type wait for, each once.
func duplicates(events []*node, t EventType, awaited func(definition *node) string) (twice []string) {
	count := map[string]int{}
	for _, event := range events {
		if eventOf(event) != t {
			continue
		}
		name := awaited(event.definitions[0])
		if count[name]++; count[name] == 2 {
			twice = append(twice, name)
		}
	}
	return twice
}
