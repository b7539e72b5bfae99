package coretest

import (
	"fmt"
	"strings"
)

var (
	// A model throws only the first two signals, and only catch events wait for those: nothing triggers itself without end.
	signalNames     = []string{"opened", "closed", "recalled", "audited"}
	escalationCodes = []string{"LATE", "LARGE"}
)

func eventDeclarations() string {
	var b strings.Builder
	for i, name := range signalNames {
		fmt.Fprintf(&b, "  <bpmn:signal id=\"s%d\" name=\"%s\"/>\n", i, name)
	}
	for i, code := range escalationCodes {
		fmt.Fprintf(&b, "  <bpmn:escalation id=\"x%d\" escalationCode=\"%s\"/>\n", i, code)
	}
	return b.String()
}

func signalEvent(i int) string {
	return fmt.Sprintf(`<bpmn:signalEventDefinition signalRef="s%d"/>`, i)
}

func escalationEvent(i int) string {
	return fmt.Sprintf(`<bpmn:escalationEventDefinition escalationRef="x%d"/>`, i)
}

// compensationEvent has an id because Zeebe fails to deploy one without.
func (g *generator) compensationEvent(attributes string) string {
	g.count++
	return fmt.Sprintf(`<bpmn:compensateEventDefinition id="d_%d"%s/>`, g.count, attributes)
}

// thrown is the definition of a throw or end event. An event sub-process throws no escalation, which could start it again.
func (g *generator) thrown() string {
	switch n := g.pick(5); {
	case n < 2 && g.handling == 0:
		return escalationEvent(n)
	case n == 2:
		return g.compensationEvent("")
	}
	return signalEvent(g.pick(2))
}

func (g *generator) throw(s *scope) *element {
	e := g.add(s, "intermediateThrowEvent", "", when(g.pick(6) < 5, "%s", g.thrown()))
	e.extensions = g.mapping()
	return e
}

func (g *generator) catchSignal(s *scope) *element {
	e := g.add(s, "intermediateCatchEvent", "", signalEvent(g.pick(2)))
	e.extensions = g.mapping()
	return e
}

func (g *generator) script(s *scope) *element {
	e := g.add(s, "scriptTask", "", "")
	e.extensions = `<zeebe:script expression="=a + 1" resultVariable="computed"/>` + g.mapping()
	return e
}

func (g *generator) link(s *scope) (first, last *element) {
	body := fmt.Sprintf(`<bpmn:linkEventDefinition id="%%s_%d" name="l_%[1]d"/>`, g.count)
	return g.add(s, "intermediateThrowEvent", "", fmt.Sprintf(body, "from")), g.add(s, "intermediateCatchEvent", "", fmt.Sprintf(body, "to"))
}

// compensable adds a task with a compensation handler.
func (g *generator) compensable(s *scope) *element {
	e := g.service(s)
	g.handler(s, e)
	return e
}

func (g *generator) handler(s *scope, activity *element) {
	boundary := g.add(s, "boundaryEvent", fmt.Sprintf(` attachedToRef="%s"`, activity.id), g.compensationEvent(""))
	handler := g.add(s, "serviceTask", ` isForCompensation="true"`, "")
	handler.id = fmt.Sprint("undo_", g.count)
	handler.extensions = `<zeebe:taskDefinition type="undo"/>`
	s.associations = append(s.associations, fmt.Sprintf(`<bpmn:association id="a_%d" sourceRef="%s" targetRef="%s"/>`, g.count, boundary.id, handler.id))
}

// saga adds an activity with a handler, a block, and an event that compensates the activity or both.
func (g *generator) saga(s *scope, depth int) (first, last *element) {
	first = g.activity(s, depth)
	g.handler(s, first)
	a, b := g.block(s, depth-1)
	last = g.add(s, "intermediateThrowEvent", "", g.compensationEvent(when(g.pick(3) == 0, ` activityRef="%s"`, first.id)))
	g.flow(s, first, a, "")
	g.flow(s, b, last, "")
	return first, last
}

// escalating adds a sub-process that throws an escalation, which a boundary event or an event sub-process may catch.
func (g *generator) escalating(s *scope, depth int) *element {
	inner, code := &scope{}, g.pick(len(escalationCodes))
	start, throw := g.add(inner, "startEvent", "", ""), g.add(inner, "intermediateThrowEvent", "", escalationEvent(code))
	first, last := g.block(inner, depth-1)
	g.flow(inner, start, first, "")
	g.flow(inner, last, throw, "")
	if g.pick(2) == 0 {
		g.flow(inner, throw, g.service(inner), "")
	}
	g.eventSubProcesses(inner, depth)
	e := g.add(s, "subProcess", "", inner.String())
	catch := []string{escalationEvent(code), `<bpmn:escalationEventDefinition/>`}[g.pick(2)]
	boundary := g.add(s, "boundaryEvent", fmt.Sprintf(` attachedToRef="%s" cancelActivity="%v"`, e.id, g.pick(2) == 0), catch)
	g.flow(s, boundary, g.service(s), "")
	return e
}

func (g *generator) activity(s *scope, depth int) *element {
	switch n := g.pick(6); {
	case n < 2:
		return g.service(s)
	case n == 2:
		return g.userTask(s)
	case n == 3 && g.calls:
		return g.call(s)
	}
	return g.subProcess(s, depth)
}

func (g *generator) multiInstance(s *scope, depth int) *element {
	e := g.activity(s, depth)
	e.body = fmt.Sprintf(`<bpmn:multiInstanceLoopCharacteristics isSequential="%v"><bpmn:extensionElements>`+
		`<zeebe:loopCharacteristics inputCollection="%s" inputElement="item"%s/></bpmn:extensionElements>%s</bpmn:multiInstanceLoopCharacteristics>`,
		g.pick(2) == 0, []string{"=[1, 2]", "=[1, 2]", "=[c]", "=[]"}[g.pick(4)], when(g.pick(2) == 0, ` outputCollection="items" outputElement="=item * 2"`),
		when(g.pick(4) == 0, "<bpmn:completionCondition>=again</bpmn:completionCondition>")) + e.body
	if g.pick(4) == 0 {
		g.handler(s, e)
	}
	return e
}

func (g *generator) adHoc(s *scope, depth int) *element {
	inner := &scope{}
	e := g.add(s, "adHocSubProcess", "", "")
	var active []string
	for i := range 1 + g.pick(2) {
		first := g.add(inner, "serviceTask", "", "")
		first.id, first.extensions = fmt.Sprintf("%s-%d", e.id, i), `<zeebe:taskDefinition type="work"/>`+g.mapping()
		g.boundaries(inner, first, true)
		if g.pick(2) == 0 {
			next, _ := g.block(inner, depth-1)
			g.flow(inner, first, next, "")
		}
		active = append(active, "&quot;"+first.id+"&quot;")
	}
	for _, e := range inner.nodes {
		if e.kind == "endEvent" { // an ad-hoc sub-process has none
			e.kind = "intermediateThrowEvent"
		}
	}
	output := when(g.pick(2) == 0, ` outputCollection="outputs" outputElement="=own"`)
	e.body, e.extensions = inner.String(), `<zeebe:taskDefinition type="agent"/><zeebe:adHoc`+output+"/>"
	if g.pick(3) < 2 {
		e.attributes = when(g.pick(3) == 0, ` cancelRemainingInstances="false"`)
		e.body += when(g.pick(2) == 0, "<bpmn:completionCondition>=b</bpmn:completionCondition>")
		e.extensions = fmt.Sprintf(`<zeebe:adHoc activeElementsCollection="=[%s]"%s/>`, strings.Join(active, ", "), output)
	}
	g.boundaries(s, e, true)
	return e
}

// eventSubProcesses may add event sub-processes to a scope, each for another event.
func (g *generator) eventSubProcesses(s *scope, depth int) {
	if depth <= 0 {
		return
	}
	bodies := []string{
		fmt.Sprintf(`<bpmn:errorEventDefinition errorRef="e%d"/>`, g.pick(len(errorCodes))), g.timerEvent("timeDuration", "PT3H"),
		signalEvent(3), g.messageEvent(3), escalationEvent(g.pick(len(escalationCodes))),
	}
	g.handling++
	for i, body := range bodies {
		if g.pick(8) < 7 {
			continue
		}
		inner := &scope{}
		start := g.add(inner, "startEvent", fmt.Sprintf(` isInterrupting="%v"`, i == 0 || g.pick(2) == 0), body)
		first, last := g.block(inner, depth-2)
		g.flow(inner, start, first, "")
		g.flow(inner, last, g.add(inner, "endEvent", "", ""), "")
		g.add(s, "subProcess", ` triggeredByEvent="true"`, inner.String())
	}
	g.handling--
}
