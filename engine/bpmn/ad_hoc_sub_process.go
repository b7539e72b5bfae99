package bpmn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// AdHoc is what an ad-hoc sub-process runs. Its expressions may be nil. If the element has a Task, a job worker chooses the
// elements and decides when it is complete.
type AdHoc struct {
	// Inner is the scope that each activated element gets for itself and for what follows it.
	Inner *Element
	// Activatable are the elements without incoming flows, in document order.
	Activatable []*Element
	// Description is the value of the variable adHocSubProcessElements.
	Description              feel.Value
	ActiveElements           *feel.Expression
	CompletionCondition      *feel.Expression
	CancelRemainingInstances bool
	OutputCollection         string
	OutputElement            *feel.Expression
}

func adHocValue(n *node, attr string) string {
	if adHoc := n.extension("adHoc"); adHoc != nil {
		return adHoc.value(attr)
	}
	return ""
}

func isFlowNode(n *node) bool {
	return isActivity(n.name) || strings.HasSuffix(n.name, "Event") || strings.HasSuffix(n.name, "Gateway")
}

func checkAdHoc(m *model, n *node) {
	if !slices.ContainsFunc(n.children, isFlowNode) {
		m.fail(n, "Must have at least one activity.")
	}
	if n.child(bpmnNamespace, "startEvent") != nil {
		m.fail(n, "Must not contain a start event.")
	}
	if n.child(bpmnNamespace, "endEvent") != nil {
		m.fail(n, "Must not contain an end event.")
	}
	if n.isSet("triggeredByEvent", false) {
		m.fail(n, "An ad-hoc sub-process cannot be an event sub-process")
	}
	condition := n.child(bpmnNamespace, "completionCondition")
	if n.extension("taskDefinition") != nil {
		const withWorker = "Must not define %s in combination with zeebe:taskDefinition."
		if !n.isSet("cancelRemainingInstances", true) {
			m.fail(n, withWorker, "cancelRemainingInstances")
		}
		if condition != nil {
			m.fail(n, withWorker, "completionCondition")
		}
		if adHocValue(n, "activeElementsCollection") != "" {
			m.fail(n, withWorker, "activeElementsCollection")
		}
	}
	if condition != nil {
		m.formula(n, condition.text)
	}
	if element, collection := adHocValue(n, "outputElement"), adHocValue(n, "outputCollection"); (element == "") != (collection == "") {
		m.fail(n, "OutputElement and OutputCollection must both be set, or neither of them set. outputElement:%s and outputCollection:%s.",
			cmp.Or(element, "null"), cmp.Or(collection, "null"))
	}
	for _, attr := range [...]string{"activeElementsCollection", "outputElement"} {
		if text := adHocValue(n, attr); text != "" {
			m.formula(n.extension("adHoc"), text)
		}
	}
}

// innerInstance adds the scope around the elements of an ad-hoc sub-process. Its id is the one that Zeebe records.
func (b *builder) innerInstance(n *node, adHoc *Element) *Element {
	inner := b.add(n, AdHocSubProcessInnerInstance, adHoc)
	inner.ID += "#innerInstance"
	b.process.byID[inner.ID] = inner
	adHoc.AdHoc = &AdHoc{Inner: inner}
	return inner
}

func buildAdHoc(b *builder, n *node, e *Element) {
	a := e.AdHoc
	a.ActiveElements = b.optional(adHocValue(n, "activeElementsCollection"))
	a.OutputCollection, a.OutputElement = adHocValue(n, "outputCollection"), b.optional(adHocValue(n, "outputElement"))
	a.CancelRemainingInstances = n.isSet("cancelRemainingInstances", true)
	if c := n.child(bpmnNamespace, "completionCondition"); c != nil {
		a.CompletionCondition = b.optional(c.text)
	}
	if n.extension("taskDefinition") != nil {
		buildServiceTask(b, n, e)
	}
	var described []feel.Value
	for _, c := range n.children {
		if child := b.elements[c]; child != nil && child.Parent == a.Inner && child.Type != BoundaryEvent && len(child.Incoming) == 0 {
			a.Activatable, described = append(a.Activatable, child), append(described, b.describe(c, child))
		}
	}
	a.Description = feel.List(described...)
}
