package process

import (
	"slices"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// processInstanceModificationModify moves the tokens of a process instance: all that is asked for,
// or nothing. Elements are terminated before the new ones are activated, but a scope into which
// something comes does not end in between.
func processInstanceModificationModify(s *step.Step, command *record.Record) {
	v := command.Value.(*record.ProcessInstanceModification)
	root := s.View.ElementInstance(v.ProcessInstanceKey)
	if root == nil || root.FlowScopeKey >= 0 || root.Terminating() {
		s.Reject(command, record.NotFound, "Expected to modify process instance but no process instance found with key '%d'", v.ProcessInstanceKey)
		return
	}
	m := &modification{Step: s, value: v, root: root, definition: s.View.Definition(root.ProcessDefinitionKey)}
	if reason := m.check(); reason != "" {
		s.Reject(command, record.InvalidArgument, "%s", reason)
		return
	}
	for _, activate := range v.ActivateInstructions {
		for _, set := range activate.VariableInstructions {
			if rejectProtected(s, command, root.Key, set.Variables) {
				return
			}
		}
	}
	modified := *v
	modified.ActivateInstructions, modified.AncestorScopeKeys = nil, nil
	var made []int64
	for i, p := range m.placements {
		instruction := v.ActivateInstructions[i]
		instruction.AncestorScopeKeys = p.Enter(s, &made)
		modified.ActivateInstructions = append(modified.ActivateInstructions, instruction)
		for _, key := range instruction.AncestorScopeKeys {
			if !slices.Contains(modified.AncestorScopeKeys, key) {
				modified.AncestorScopeKeys = append(modified.AncestorScopeKeys, key)
			}
		}
	}
	for _, key := range m.ending {
		if !m.ends(s.View.ParentScope(key)) { // else it ends with its scope
			element.Terminate(s, key)
		}
	}
	s.Emit(v.ProcessInstanceKey, record.ProcessInstanceModificationModified, &modified)
	s.Respond(v.ProcessInstanceKey, record.ProcessInstanceModificationModified, &modified)
	for _, p := range m.placements {
		p.Activate(s)
	}
}

// modification is what a request comes to, found out before anything is changed.
type modification struct {
	*step.Step
	value      *record.ProcessInstanceModification
	root       *state.ElementInstance
	definition *state.Definition
	placements []*element.Placement // one for each activate instruction
	ending     []int64              // element instances to be terminated
}

// ends tells whether an element instance is to be terminated.
func (m *modification) ends(key int64) bool { return slices.Contains(m.ending, key) }

// end notes an element instance, and the scopes in which nothing is left then: neither another
// element instance, nor a token on its way or waiting for others, nor anything that is activated.
func (m *modification) end(key int64) {
	for key >= 0 && !m.ends(key) {
		m.ending = append(m.ending, key)
		scope := m.View.ElementInstance(m.View.ParentScope(key))
		if scope == nil || m.hasTokens(scope) || m.awaited(scope.Key) || m.goesOn(scope.Key) {
			return
		}
		key = scope.Key
	}
}

// hasTokens reports whether a token is under way in a scope. As in Zeebe, the remaining iterations of a sequential loop do not count.
func (m *modification) hasTokens(scope *state.ElementInstance) bool {
	_, e := m.View.Element(scope)
	return scope.Flows > 0 && (e.Loop == nil || !e.Loop.Sequential)
}

// awaited tells whether something is activated in a scope.
func (m *modification) awaited(scope int64) bool {
	for _, p := range m.placements {
		for key := p.Scope; key >= 0; key = m.View.ParentScope(key) {
			if key == scope {
				return true
			}
		}
	}
	return false
}

// goesOn tells whether a scope has an element instance that does not end with the modification.
func (m *modification) goesOn(scope int64) (any bool) {
	m.View.Children(scope, func(child *state.ElementInstance) bool {
		leaves := child.Terminating() && !element.Interrupted(m.View, child)
		any = !leaves && !m.ends(child.Key)
		return !any
	})
	return any
}
