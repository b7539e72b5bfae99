package bpmn

import "strings"

func (m *model) escalation(definition *node) *node {
	return m.reference(definition, "escalationRef", "escalation")
}

// escalationCode is empty for an event that catches all.
func (m *model) escalationCode(definition *node) string {
	if escalation := m.escalation(definition); escalation != nil {
		return escalation.value("escalationCode")
	}
	return ""
}

func checkEscalation(m *model, n *node) {
	if m.used[n].others > 0 && n.value("escalationCode") == "" {
		m.fail(n, "EscalationCode must be present and not empty")
	}
}

func checkEscalationDefinition(m *model, n *node) {
	if n.parent == m.doc {
		return
	}
	switch code := m.escalationCode(n); {
	case !isThrow(n.parent):
		if strings.HasPrefix(code, "=") {
			m.fail(n, "The escalationCode of the escalation catch event is not allowed to be an expression")
		}
	case m.escalation(n) == nil:
		m.fail(n, "Must reference an escalation")
	default:
		m.parses(n, code)
	}
}
