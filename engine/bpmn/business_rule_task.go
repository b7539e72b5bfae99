package bpmn

import "github.com/payhub/payhub/engine/feel"

// CalledDecision is zeebe:calledDecision.
type CalledDecision struct {
	ID             *feel.Expression
	ResultVariable string
	Binding        Binding
	VersionTag     string
}

func checkBusinessRuleTask(m *model, n *node) {
	if len(n.extensions("calledDecision"))+len(n.extensions("taskDefinition")) != 1 {
		m.fail(n, "Must have either one 'zeebe:calledDecision' or one 'zeebe:taskDefinition' extension element")
	} else if called := n.extension("calledDecision"); called != nil {
		m.required(called, "decisionId")
		if called.value("resultVariable") == "" {
			m.fail(called, "Attribute 'resultVariable' must be present and not empty")
		}
		checkBinding(m, called)
	}
}

func buildBusinessRuleTask(b *builder, n *node, e *Element) {
	called := n.extension("calledDecision")
	if called == nil {
		buildServiceTask(b, n, e)
		return
	}
	e.Decision = &CalledDecision{
		ID: b.compile(called.value("decisionId")), ResultVariable: called.value("resultVariable"),
		Binding: bindingOf(called), VersionTag: called.value("versionTag"),
	}
}
