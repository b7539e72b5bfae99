package instances

import (
	"encoding/xml"
	"strings"
)

// flowGraph is what of a model says which way a token can go: its elements, in the model's order, and what follows each.
type flowGraph struct {
	steps []flowStep
	next  map[string][]string
}

// flowStep is an element that a token can be at.
type flowStep struct {
	id, kind string // kind is BPMN's name of it: serviceTask
	job      string // the job type of a service task, as the model writes it
	parent   string // the sub-process around it, empty for the process
}

// readGraph reads a model. Of what is no BPMN, nothing is known: it has no steps.
func readGraph(model string) flowGraph {
	g := flowGraph{next: map[string][]string{}}
	d := xml.NewDecoder(strings.NewReader(model))
	var open []string // the ids of the elements around the place, "" for those that are no steps
	for {
		token, err := d.Token()
		if err != nil {
			break
		}
		switch e := token.(type) {
		case xml.StartElement:
			open = append(open, g.element(e, open))
		case xml.EndElement:
			open = open[:len(open)-1]
		}
	}
	g.joinScopes()
	return g
}

// element notes one element of the model and returns its id if it is a step.
func (g *flowGraph) element(e xml.StartElement, open []string) string {
	attribute := func(name string) string {
		for _, a := range e.Attr {
			if a.Name.Local == name {
				return a.Value
			}
		}
		return ""
	}
	around := ""
	for _, id := range open {
		if id != "" {
			around = id
		}
	}
	name := e.Name.Local
	switch {
	case name == "sequenceFlow":
		g.next[attribute("sourceRef")] = append(g.next[attribute("sourceRef")], attribute("targetRef"))
	case name == "taskDefinition" && len(g.steps) > 0:
		g.steps[len(g.steps)-1].job = attribute("type")
	case strings.HasSuffix(name, "Event") || strings.HasSuffix(name, "Gateway") || strings.HasSuffix(strings.ToLower(name), "task") ||
		name == "callActivity" || name == "subProcess":
		g.steps = append(g.steps, flowStep{id: attribute("id"), kind: name, parent: around})
		if at := attribute("attachedToRef"); at != "" {
			g.next[at] = append(g.next[at], attribute("id"))
		}
		return attribute("id")
	}
	return ""
}

// joinScopes leads from the ends of each sub-process to what follows it, and from the sub-process to its start. Outer ones come
// first in a model, so that what follows an outer one follows the ends of an inner one, too.
func (g *flowGraph) joinScopes() {
	after := map[string][]string{}
	for _, s := range g.steps {
		after[s.id] = g.next[s.id]
		if s.kind == "endEvent" && s.parent != "" {
			g.next[s.id] = append(g.next[s.id], after[s.parent]...)
			after[s.id] = g.next[s.id]
		}
	}
	for _, s := range g.steps {
		if s.kind == "startEvent" && s.parent != "" {
			g.next[s.parent] = append(g.next[s.parent], s.id)
		}
	}
}

// step finds an element.
func (g *flowGraph) step(id string) (flowStep, bool) {
	for _, s := range g.steps {
		if s.id == id {
			return s, true
		}
	}
	return flowStep{}, false
}

// from are the elements that a token comes by that begins at one, which is among them.
func (g *flowGraph) from(id string) map[string]bool {
	seen := map[string]bool{id: true}
	for ahead := []string{id}; len(ahead) > 0; ahead = ahead[1:] {
		for _, next := range g.next[ahead[0]] {
			if !seen[next] {
				seen[next] = true
				ahead = append(ahead, next)
			}
		}
	}
	return seen
}
