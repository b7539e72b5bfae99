package bpmn

import "cmp"

func checkServiceTask(m *model, n *node) {
	m.single(n, "taskDefinition")
}

// defaultRetries is what Zeebe takes when the model does not say.
const defaultRetries = "3"

func buildServiceTask(b *builder, n *node, e *Element) {
	definition := n.extension("taskDefinition")
	retries := cmp.Or(definition.value("retries"), defaultRetries)
	e.Task = &TaskDefinition{Type: b.compile(definition.value("type")), Retries: b.compile(retries), Headers: taskHeaders(n), Links: linkedResources(n)}
}

func taskHeaders(n *node) (all []Header) {
	headers := n.extension("taskHeaders")
	if headers == nil {
		return nil
	}
	for _, h := range headers.childrenNamed(zeebeNamespace, "header") {
		// Zeebe leaves out headers that lack one of the two.
		if key, value := h.value("key"), h.value("value"); key != "" && value != "" {
			all = append(all, Header{Key: key, Value: value})
		}
	}
	return all
}

// checkJobTask applies the rules of the other elements that run as a job.
func checkJobTask(m *model, n *node) {
	if n.extension("publishMessage") != nil {
		m.fail(n, notYet, "Elements of type 'zeebe:publishMessage'")
		return
	}
	m.single(n, "taskDefinition")
}
