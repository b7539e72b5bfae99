package bpmn

func checkInclusiveGateway(m *model, n *node) {
	m.needsFormat2(n, "an inclusive gateway")
	checkExclusiveGateway(m, n)
}

func buildInclusiveGateway(b *builder, n *node, e *Element) {
	buildExclusiveGateway(b, n, e)
	e.Parent.InclusiveGateways = append(e.Parent.InclusiveGateways, e)
}
