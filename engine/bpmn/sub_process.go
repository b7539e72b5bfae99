package bpmn

func checkSubProcess(m *model, n *node) {
	starts := n.childrenNamed(bpmnNamespace, "startEvent")
	if len(starts) != 1 {
		m.fail(n, "Must have exactly one start event")
		return
	}
	if n.isSet("triggeredByEvent", false) {
		checkEventSubProcess(m, n, starts[0])
	} else if eventOf(starts[0]) != EventNone {
		m.fail(n, "Start events in subprocesses must be of type none")
	}
}
