package bpmn

import "github.com/payhub/payhub/engine/feel"

// Script is zeebe:script.
type Script struct {
	Expression     *feel.Expression
	ResultVariable string
}

func checkScriptTask(m *model, n *node) {
	if len(n.extensions("script"))+len(n.extensions("taskDefinition")) != 1 {
		m.fail(n, "Must have either one 'zeebe:script' or one 'zeebe:taskDefinition' extension element")
	} else if script := n.extension("script"); script != nil {
		m.requiredFormula(script, "expression")
		if script.value("resultVariable") == "" {
			m.fail(script, "Attribute 'resultVariable' must be present and not empty")
		}
	}
}

func buildScriptTask(b *builder, n *node, e *Element) {
	if script := n.extension("script"); script != nil {
		e.Script = &Script{Expression: b.compile(script.value("expression")), ResultVariable: script.value("resultVariable")}
		return
	}
	buildServiceTask(b, n, e)
}
