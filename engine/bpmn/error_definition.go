package bpmn

import "strings"

func checkErrorDefinition(m *model, n *node) {
	e := m.errorOf(n)
	switch n.parent.name {
	case "endEvent":
		switch {
		case e == nil:
			m.fail(n, "Must reference an error")
		case e.value("errorCode") == "":
			m.fail(n, "ErrorCode must be present and not empty")
		default:
			m.parses(n, e.value("errorCode"))
		}
	default:
		if e != nil && strings.HasPrefix(e.value("errorCode"), "=") {
			m.fail(n, "The errorCode of the error catch event is not allowed to be an expression")
		}
	}
}

// sameCodes rejects two error or escalation events that would catch the same code.
func (m *model) sameCodes(at *node, events []*node, t EventType) {
	what := strings.ToLower(t.String())
	codes := duplicates(events, t, func(definition *node) string {
		if e := m.reference(definition, what+"Ref", what); e != nil {
			return e.value(what + "Code")
		}
		return ""
	})
	for _, code := range codes {
		if code == "" {
			m.fail(at, "The same scope can not contain more than one %[1]s catch event without %[1]s code. "+
				"An %[1]s catch event without %[1]s code catches all %[1]ss.", what)
		} else {
			m.fail(at, "Multiple %[1]s catch events with the same %[1]s code '%[2]s' are not supported on the same scope.", what, code)
		}
	}
}

func (b *builder) errorRef(n *node) *ErrorRef {
	if n == nil {
		return &ErrorRef{}
	}
	ref := &ErrorRef{ID: n.id()}
	if code := n.value("errorCode"); code != "" {
		ref.Code = b.compile(code)
	}
	return ref
}
