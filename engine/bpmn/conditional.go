package bpmn

import (
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// Condition is what a conditional event waits for.
type Condition struct {
	Expr *feel.Expression
	// VariableNames are the variables whose changes make the engine evaluate it again; empty for all.
	VariableNames []string
	// VariableEvents are the kinds of change that do, "create" and "update"; empty for both.
	VariableEvents []string
}

func conditionText(definition *node) string {
	if c := definition.child(bpmnNamespace, "condition"); c != nil {
		return c.text
	}
	return ""
}

// filterList reads an attribute of zeebe:conditionalFilter, a list separated by commas.
func filterList(definition *node, attr string) (items []string) {
	if filter := definition.extension("conditionalFilter"); filter != nil {
		for item := range strings.SplitSeq(filter.value(attr), ",") {
			if item = strings.TrimSpace(item); item != "" {
				items = append(items, item)
			}
		}
	}
	return items
}

func checkConditionalDefinition(m *model, n *node) {
	if n.parent == m.doc {
		return
	}
	if text := conditionText(n); text == "" {
		m.fail(n, noExpression)
	} else {
		m.formula(n, text)
	}
	for _, event := range filterList(n, "variableEvents") {
		if event != "create" && event != "update" {
			m.fail(n, "Variable event '%s' is not valid. Must be one of: create, update.", event)
		}
	}
}

// sameConditions rejects one condition at two events that are open at the same time.
func (m *model) sameConditions(at *node, events []*node) {
	for _, text := range duplicates(events, EventConditional, conditionText) {
		m.fail(at, "Multiple conditional event definitions with the same condition '%s' are not allowed.", text)
	}
}

func (b *builder) condition(definition *node) *Condition {
	c := &Condition{
		Expr:          b.compile(conditionText(definition)),
		VariableNames: filterList(definition, "variableNames"), VariableEvents: filterList(definition, "variableEvents"),
	}
	if c.VariableNames == nil {
		c.VariableNames = c.Expr.Variables()
	}
	return c
}
