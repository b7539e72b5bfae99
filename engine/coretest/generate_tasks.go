package coretest

import (
	"fmt"
	"strings"
)

// job adds an element that is no service task but runs as a job too.
func (g *generator) job(s *scope) *element {
	kind := g.one("sendTask", "scriptTask", "businessRuleTask", "userTask", "intermediateThrowEvent")
	e := g.add(s, kind, "", when(kind == "intermediateThrowEvent", "<bpmn:messageEventDefinition/>"))
	e.extensions = `<zeebe:taskDefinition type="work" retries="` + g.one("1", "=a") + `"/>`
	if kind == "userTask" {
		e.extensions = g.taskAttributes(`formKey="external"`)
	}
	e.extensions += g.headers() + g.mapping()
	if kind != "intermediateThrowEvent" {
		g.boundaries(s, e, true)
	}
	return e
}

func (g *generator) headers() string {
	return g.one("", "", `<zeebe:taskHeaders><zeebe:header key="channel" value="007"/></zeebe:taskHeaders>`,
		`<zeebe:properties><zeebe:property name="owner" value="payments"/></zeebe:properties>`)
}

// binding chooses among the versions of a resource. Only one of them is deployed together with the model.
func (g *generator) binding() string {
	binding := g.one("latest", `versionTag" versionTag="first`, "deployment")
	if binding == "deployment" && !g.linked {
		binding = "latest"
	}
	return ` bindingType="` + binding + `"`
}

func (g *generator) linkedResource() string {
	return when(g.pick(8) == 7, `<zeebe:linkedResources><zeebe:linkedResource resourceId="robot" resourceType="RPA" linkName="script"%s/>`+
		`</zeebe:linkedResources>`, g.binding())
}

func (g *generator) decision(s *scope) *element {
	e := g.add(s, "businessRuleTask", "", "")
	e.extensions = fmt.Sprintf(`<zeebe:calledDecision decisionId="%s" resultVariable="decided"%s/>`, g.one("fee", "rate"), g.binding()) + g.mapping()
	return e
}

func (g *generator) userTask(s *scope) *element {
	e := g.add(s, "userTask", "", "")
	e.extensions = "<zeebe:userTask/>" + g.taskAttributes(`externalReference="external"`) + g.headers() + g.mapping() +
		g.one("", `<zeebe:priorityDefinition priority="80"/>`, `<zeebe:priorityDefinition priority="=a * 10"/>`) +
		g.listeners("task", 3, "creating", "assigning", "updating", "completing", "canceling")
	g.boundaries(s, e, false)
	return e
}

// taskAttributes are those that native and job-based user tasks share. They name an external form differently.
func (g *generator) taskAttributes(externalForm string) string {
	return g.one("", `<zeebe:assignmentDefinition assignee="ann"/>`, `<zeebe:assignmentDefinition assignee="=c" candidateGroups="g, h" candidateUsers="=[c]"/>`) +
		g.one("", "", `<zeebe:taskSchedule dueDate="2040-01-01T10:00:00+01:00" followUpDate="=&quot;2039-01-01T00:00:00Z&quot;"/>`) +
		g.one("", "<zeebe:formDefinition "+externalForm+"/>", `<zeebe:formDefinition formId="review"`+g.binding()+"/>")
}

// listeners gives each event one or two listeners with a chance of one in odds. kind is "task" or "execution".
func (g *generator) listeners(kind string, odds int, events ...string) string {
	var b strings.Builder
	for _, event := range events {
		if g.pick(odds) < odds-1 {
			continue
		}
		for i := range 1 + g.pick(4)/3 {
			fmt.Fprintf(&b, `<zeebe:%sListener eventType="%s" type="%s"%s/>`, kind, event, []string{event, `=c + &quot;-listener&quot;`}[i], g.one("", ` retries="1"`))
		}
	}
	return when(b.Len() > 0, "<zeebe:%sListeners>%s</zeebe:%[1]sListeners>", kind, &b)
}

// executionListeners may give an element the listeners that its kind can have.
func (g *generator) executionListeners(kind, body string) string {
	events := []string{"start", "end"}
	switch {
	case !g.listens, kind == "boundaryEvent" && strings.Contains(body, "compensate"):
		return ""
	case kind == "startEvent", kind == "boundaryEvent":
		events = events[1:]
	case strings.HasSuffix(kind, "Gateway"), kind == "endEvent" && strings.Contains(body, "error"):
		events = events[:1]
	}
	return g.listeners("execution", 7, events...)
}
