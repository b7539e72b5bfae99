package process

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/state"
)

// check finds out what each instruction means, or says what is wrong with the request. The texts
// are Zeebe's where it has one.
func (m *modification) check() (reason string) {
	for _, check := range []func() string{
		m.checkElements, m.checkEventGateways, m.checkTerminated, m.checkAncestors, m.checkScopes, m.checkMissing, m.checkVariables, m.checkRequired,
	} {
		if reason = check(); reason != "" {
			return fmt.Sprintf("Expected to modify instance of process '%s' but %s", m.definition.BpmnProcessID, reason)
		}
	}
	for _, p := range m.placements {
		if at, failure := p.Prepare(m.Step); failure != nil {
			return fmt.Sprintf("Expected to subscribe to catch event(s) of '%s' but %s", at.ID, failure.Message)
		}
	}
	return ""
}

// list collects what is wrong, each once.
type list []string

func (l *list) add(format string, values ...any) {
	text := fmt.Sprintf(format, values...)
	for _, known := range *l {
		if known == text {
			return
		}
	}
	*l = append(*l, text)
}

func (l *list) String() string { return strings.Join(*l, ", ") }

// activatable are the types of elements that a token can be put on.
var activatable = []bpmn.ElementType{
	bpmn.SubProcess, bpmn.IntermediateCatchEvent, bpmn.EndEvent, bpmn.ServiceTask, bpmn.ReceiveTask, bpmn.ManualTask,
	bpmn.Task, bpmn.ExclusiveGateway, bpmn.ParallelGateway, bpmn.EventBasedGateway, bpmn.CallActivity,
	bpmn.SendTask, bpmn.ScriptTask, bpmn.BusinessRuleTask, bpmn.UserTask, bpmn.IntermediateThrowEvent,
	bpmn.MultiInstanceBody, bpmn.InclusiveGateway, bpmn.AdHocSubProcess, bpmn.EventSubProcess,
}

func (m *modification) checkElements() string {
	graph := m.definition.Graph
	var unknown, unsupported, types, supported list
	for _, t := range activatable {
		supported.add("%s", t)
	}
	for _, i := range m.value.ActivateInstructions {
		kind := bpmn.SequenceFlowElement
		if e := graph.Element(i.ElementID); e != nil {
			kind = e.Type
			m.placements = append(m.placements, &element.Placement{Element: e})
		} else if graph.Flow(i.ElementID) == nil {
			unknown.add("'%s'", i.ElementID)
			continue
		}
		if !strings.Contains(", "+supported.String()+",", ", "+kind.String()+",") {
			unsupported.add("'%s'", i.ElementID)
			types.add("'%s'", kind)
		}
	}
	switch {
	case len(unknown) > 0:
		return "it contains one or more activate instructions with an element that could not be found: " + unknown.String()
	case len(unsupported) > 0:
		return fmt.Sprintf("it contains one or more activate instructions for elements that are unsupported: %s. "+
			"The activation of elements with type %s is not supported. Supported element types are: [%s].", &unsupported, &types, &supported)
	}
	return ""
}

func (m *modification) checkEventGateways() string {
	var behind list
	for _, p := range m.placements {
		if in := p.Element.Incoming; len(in) > 0 && in[0].Source.Type == bpmn.EventBasedGateway {
			behind.add("'%s'", p.Element.ID)
		}
	}
	if len(behind) == 0 {
		return ""
	}
	return fmt.Sprintf("it contains one or more activate instructions for elements that are unsupported: %s. "+
		"The activation of events belonging to an event-based gateway is not supported.", &behind)
}

func (m *modification) checkTerminated() string {
	var unknown list
	for _, i := range m.value.TerminateInstructions {
		e := m.View.ElementInstance(i.ElementInstanceKey)
		if e == nil || e.ProcessInstanceKey != m.root.Key || e.Terminating() || element.Interrupted(m.View, e) {
			unknown.add("'%d'", i.ElementInstanceKey)
		}
	}
	if len(unknown) == 0 {
		return ""
	}
	return "it contains one or more terminate instructions with an element instance that could not be found: " + unknown.String()
}

func (m *modification) checkAncestors() string {
	var unknown, foreign, others list
	for n, i := range m.value.ActivateInstructions {
		if i.AncestorScopeKey <= 0 {
			continue
		}
		p := m.placements[n]
		p.Alone, p.Scope = true, i.AncestorScopeKey
		e := m.View.ElementInstance(i.AncestorScopeKey)
		if e == nil || !e.Open() {
			unknown.add("'%d'", i.AncestorScopeKey)
		} else if e.ProcessInstanceKey != m.root.Key {
			foreign.add("'%d'", i.AncestorScopeKey)
		} else if _, ancestor := m.View.Element(e); !lies(p.Element, ancestor) {
			others.add("- instance '%d' of element '%s' is not an ancestor of element '%s'", e.Key, ancestor.ID, p.Element.ID)
		}
	}
	switch {
	case len(unknown) > 0:
		return "it contains one or more activate instructions with an ancestor scope key that does not exist, or is not in an active state: " + unknown.String()
	case len(foreign) > 0:
		return "it contains one or more activate instructions with an ancestor scope key that does not belong to the modified process instance: " + foreign.String()
	case len(others) > 0:
		return "it contains one or more activate instructions with an ancestor scope key that is not an ancestor of the element to activate:\n" + strings.Join(others, "\n")
	}
	return ""
}

// lies tells whether an element lies in another one, however deep.
func lies(e, in *bpmn.Element) bool {
	for e = e.Parent; e != nil; e = e.Parent {
		if e == in {
			return true
		}
	}
	return false
}

// checkScopes finds the instance in which each element is activated: the only one of the innermost
// scope around it that has any.
func (m *modification) checkScopes() string {
	for _, p := range m.placements {
		var around []*bpmn.Element // outermost first
		for e := p.Element.Parent; e != nil && e.Parent != nil; e = e.Parent {
			around = append([]*bpmn.Element{e}, around...)
		}
		if p.Alone {
			_, ancestor := m.View.Element(m.View.ElementInstance(p.Scope))
			for len(around) > 0 && ancestor.Parent != nil && around[0] != ancestor {
				around = around[1:]
			}
			if ancestor.Parent != nil {
				around = around[1:]
			}
			p.Missing = around
			continue
		}
		there := []int64{m.root.Key}
		for len(around) > 0 {
			inner := m.instances(there, around[0])
			if len(inner) == 0 {
				break
			}
			there, around = inner, around[1:]
		}
		if len(there) > 1 {
			return fmt.Sprintf("element '%s' could be activated in any of the element instances %s. "+
				"Please choose one as the ancestor scope key of the activation.", p.Element.ID, keys(there))
		}
		p.Scope, p.Missing = there[0], around
	}
	return ""
}

// checkMissing rejects an activation that would have to create a scope that only a collection can start.
func (m *modification) checkMissing() string {
	for _, p := range m.placements {
		switch scope := m.View.ElementInstance(p.Scope); {
		case scope.Interrupted:
			return fmt.Sprintf("it would activate element '%s' in the element instance '%d', which an event has interrupted.", p.Element.ID, p.Scope)
		case !scope.Active():
			return fmt.Sprintf("it would activate element '%s' in the element instance '%d', which is still starting or already ending.", p.Element.ID, p.Scope)
		}
		for _, e := range p.Missing {
			switch {
			case e.Loop != nil || e.Parent.Loop != nil:
				return fmt.Sprintf("it contains one or more activate instructions that would result in the activation of "+
					"multi-instance element '%s', which is currently unsupported.", e.ID)
			case e.AdHoc != nil:
				return fmt.Sprintf("it would have to activate the ad-hoc sub-process '%s'. This is currently unsupported.", e.ID)
			}
		}
	}
	return ""
}

// instances are those of an element in some scopes. One that runs its listeners or is interrupted counts, so that no second one is created.
func (m *modification) instances(scopes []int64, of *bpmn.Element) (found []int64) {
	for _, scope := range scopes {
		m.View.Children(scope, func(child *state.ElementInstance) bool {
			if int(child.ElementIndex) == of.Index && !child.Terminating() {
				found = append(found, child.Key)
			}
			return true
		})
	}
	return found
}

func keys(of []int64) string {
	var l list
	for _, key := range of {
		l.add("'%d'", key)
	}
	return l.String()
}

func (m *modification) checkVariables() string {
	var unknown list
	for n, i := range m.value.ActivateInstructions {
		p := m.placements[n]
		for _, v := range i.VariableInstructions {
			scope := m.definition.Graph.Root()
			if v.ElementID != "" {
				scope = m.definition.Graph.Element(v.ElementID)
			}
			switch {
			case scope == nil:
				unknown.add("'%s'", v.ElementID)
			case scope != p.Element && !lies(p.Element, scope):
				return "it contains one or more variable instructions with a scope element that doesn't belong to the activating element's flow scope. " +
					"These variables should be set before or after the modification."
			}
			p.Variables = append(p.Variables, element.ScopeVariables{Element: scope, Variables: v.Variables})
		}
	}
	if len(unknown) == 0 {
		return ""
	}
	return "it contains one or more variable instructions with a scope element id that could not be found: " + unknown.String()
}

// checkRequired sees to it that no element is activated in what is terminated, and that a called
// instance does not end: its call activity would wait for ever.
func (m *modification) checkRequired() string {
	for _, i := range m.value.TerminateInstructions {
		m.end(i.ElementInstanceKey)
	}
	var torn list
	for _, p := range m.placements {
		for key := p.Scope; key >= 0; key = m.View.ParentScope(key) {
			if m.ends(key) {
				torn.add("element '%s' requires flow scope instance '%d' which is being terminated", p.Element.ID, key)
				break
			}
		}
	}
	switch {
	case len(torn) > 0:
		return "it contains one or more activate instructions for elements whose required flow scope instance is also being terminated: " + torn.String() +
			". Please provide a valid ancestor scope key for the activation or avoid terminating the required flow scope."
	case m.root.ParentElementInstanceKey >= 0 && m.ends(m.root.Key):
		return "the given instructions would terminate the instance. The instance was created by a call activity in the parent process. " +
			"To terminate this instance please modify the parent process instead."
	}
	return ""
}
