package bpmn

func buildInclusiveGateway(b *builder, n *node, e *Element) {
	buildExclusiveGateway(b, n, e)
	e.Parent.InclusiveGateways = append(e.Parent.InclusiveGateways, e)
}
