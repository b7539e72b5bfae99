package bpmn

import (
	"cmp"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// Listener is a job that blocks a transition of an element or of its user task.
type Listener struct {
	Event         string
	Type, Retries *feel.Expression
	// Headers are the task headers of its element.
	Headers []Header
}

// The events of execution listeners and task listeners, as jobs name them.
const (
	ListenStart      = "START"
	ListenEnd        = "END"
	ListenCreating   = "CREATING"
	ListenAssigning  = "ASSIGNING"
	ListenUpdating   = "UPDATING"
	ListenCompleting = "COMPLETING"
	ListenCanceling  = "CANCELING"
)

// listenerEvents maps the values of eventType, including the deprecated ones, by the name of the XML element.
var listenerEvents = map[string]map[string]string{
	"executionListener": {"start": ListenStart, "end": ListenEnd},
	"taskListener": {
		"creating": ListenCreating, "assigning": ListenAssigning, "updating": ListenUpdating, "completing": ListenCompleting,
		"canceling": ListenCanceling, "create": ListenCreating, "assignment": ListenAssigning, "update": ListenUpdating,
		"complete": ListenCompleting, "cancel": ListenCanceling,
	},
}

// Listener returns the listener of an event that follows the first skip ones; nil if there is none.
func (e *Element) Listener(event string, skip int32) *Listener {
	for i := range e.Listeners {
		if e.Listeners[i].Event != event {
			continue
		}
		if skip--; skip < 0 {
			return &e.Listeners[i]
		}
	}
	return nil
}

// listenerHosts are the elements that may have execution listeners, in the order of Zeebe's message.
var listenerHosts = []string{
	"process", "subProcess", "callActivity", "adHocSubProcess", "task", "sendTask", "serviceTask", "scriptTask", "userTask", "receiveTask",
	"businessRuleTask", "manualTask", "startEvent", "intermediateThrowEvent", "intermediateCatchEvent", "boundaryEvent", "endEvent",
	"exclusiveGateway", "inclusiveGateway", "parallelGateway", "eventBasedGateway",
}

// host is the BPMN element that an extension element belongs to.
func (n *node) host() *node { return cmp.Or(n.parent.parent, n.parent) }

func checkExecutionListeners(m *model, n *node) {
	host, listeners := n.host(), checkListeners(m, n, "executionListener")
	if len(listeners) > 0 && !slices.Contains(listenerHosts, host.name) {
		m.fail(n, "Execution listeners are not supported for the '%s' element. Currently, only [%s] elements can have execution listeners.",
			host.name, strings.Join(listenerHosts, ", "))
		return
	}
	counts := map[[2]string]int{}
	for _, l := range listeners {
		counts[[2]string{l.value("eventType"), l.value("type")}]++
	}
	var unsupported []string
	for _, l := range listeners {
		event := l.value("eventType")
		if id := [2]string{event, l.value("type")}; counts[id] > 1 {
			m.fail(n, "Found '%d' duplicates based on eventType[%s] and type[%s], these combinations should be unique.", counts[id], event, id[1])
			delete(counts, id)
		}
		if by := withoutListeners(host, event); by != "" && !slices.Contains(unsupported, event) {
			m.fail(host, "Execution listeners of type '%s' are not supported by %s", event, by)
			unsupported = append(unsupported, event)
		}
	}
}

// withoutListeners names the kind of element if it cannot have listeners of the event.
func withoutListeners(n *node, event string) string {
	switch {
	case event == "start" && n.name == "startEvent":
		return "start events"
	case event == "start" && n.name == "boundaryEvent":
		return "boundary events"
	case n.name == "boundaryEvent" && eventOf(n) == EventCompensation:
		return "[compensation] boundary events"
	case event == "end" && strings.HasSuffix(n.name, "Gateway"):
		return "gateway element"
	case event == "end" && n.name == "endEvent" && eventOf(n) == EventError:
		return "[error] end events"
	}
	return ""
}

func checkTaskListeners(m *model, n *node) {
	checkListeners(m, n, "taskListener")
	if host := n.host(); host.name != "userTask" || host.extension("userTask") == nil {
		m.fail(n, "Task listeners are only allowed on Camunda user tasks.")
	}
}

// checkListeners applies the rules of both kinds of listeners, and returns them.
func checkListeners(m *model, n *node, name string) []*node {
	listeners := n.childrenNamed(zeebeNamespace, name)
	for _, l := range listeners {
		m.notEmpty(l, "eventType", "type")
		if event := l.value("eventType"); event != "" && listenerEvents[name][event] == "" {
			m.fail(l, "Attribute 'eventType' is '%s', which is not an event of a zeebe:%s", event, name)
		}
	}
	return listeners
}

func (m *model) notEmpty(n *node, attrs ...string) {
	for _, attr := range attrs {
		if n.value(attr) == "" {
			m.fail(n, "Attribute '%s' must be present and not empty", attr)
		}
	}
}

func (b *builder) listeners(n *node, e *Element) {
	for _, name := range [...]string{"executionListener", "taskListener"} {
		list := n.extension(name + "s")
		if list == nil {
			continue
		}
		for _, l := range list.childrenNamed(zeebeNamespace, name) {
			e.Listeners = append(e.Listeners, Listener{
				Event: listenerEvents[name][l.value("eventType")], Headers: taskHeaders(n),
				Type: b.compileUnchecked(l.value("type")), Retries: b.compileUnchecked(cmp.Or(l.value("retries"), defaultRetries)),
			})
		}
	}
}

// compileUnchecked compiles an attribute that Zeebe does not parse at deployment. A syntax error becomes an incident.
func (b *builder) compileUnchecked(text string) *feel.Expression {
	defer func(before error) { b.err = before }(b.err)
	return b.compile(text)
}
