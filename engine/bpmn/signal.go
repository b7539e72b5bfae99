package bpmn

func (m *model) signal(definition *node) *node { return m.reference(definition, "signalRef", "signal") }

func (m *model) signalName(definition *node) string {
	if signal := m.signal(definition); signal != nil {
		return signal.value("name")
	}
	return ""
}

func checkSignal(m *model, n *node) {
	if m.used[n].others == 0 {
		return // earlier releases accepted any signal that no event refers to
	}
	if n.value("name") == "" {
		m.fail(n, "Name must be present and not empty")
	}
	m.parses(n, n.value("name"))
}

func checkSignalDefinition(m *model, n *node) {
	if n.parent == m.doc {
		return
	}
	if m.signal(n) == nil {
		m.fail(n, "Must reference a signal")
	}
}

// sameSignals rejects two signals of one name among events that are open at the same time.
func (m *model) sameSignals(at *node, events []*node) {
	for _, name := range duplicates(events, EventSignal, m.signalName) {
		if name != "" {
			m.fail(at, "Multiple signal event definitions with the same name '%s' are not allowed.", name)
		}
	}
}
