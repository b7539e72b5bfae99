package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Placement is a token that a modification puts on an element. Sub-processes around it that are
// not there are made, without their input mappings, but with their subscriptions. First comes
// Prepare, which changes nothing, then Enter and Activate.
type Placement struct {
	Element *bpmn.Element
	// Scope is the innermost element instance around the element that is there.
	Scope int64
	// Missing are the sub-processes between both, outermost first.
	Missing []*bpmn.Element
	// Alone keeps others of the same modification out of the sub-processes that it makes.
	Alone bool
	// Variables are given to the scopes around the element and to the element itself.
	Variables []ScopeVariables

	openings [][]opening // of the catch events of Missing
}

// ScopeVariables are variables for the instance of an element.
type ScopeVariables struct {
	Element   *bpmn.Element
	Variables record.Document
}

// Prepare evaluates what the missing sub-processes' catch events wait for. The failure says
// which of them cannot be made, and why.
func (p *Placement) Prepare(s *step.Step) (at *bpmn.Element, failure *Failure) {
	scope := execution(s, s.View.ElementInstance(p.Scope))
	around := p.variablesAhead(s.View)
	for _, missing := range p.Missing {
		inside := around.with(p.Variables, missing)
		x := &Execution{Step: s, Definition: scope.Definition, Element: missing, Key: p.Scope, Value: scope.inScope(missing, p.Scope)}
		var openings []opening
		for _, event := range subscribable(missing) {
			x.ahead = around
			if event.Timer != nil { // it is read inside, see evaluate
				x.ahead = inside
			}
			o, failure := x.evaluate(event)
			if failure != nil {
				return missing, failure
			}
			openings = append(openings, o)
		}
		p.openings = append(p.openings, openings)
		around = inside
	}
	return nil, nil
}

// variablesAhead are the variables that will be new in the scopes that are there, as they will be
// seen in the innermost.
func (p *Placement) variablesAhead(view *state.View) *mappingResult {
	var scopes []int64
	for key := p.Scope; key >= 0; key = view.ParentScope(key) {
		scopes = append(scopes, key)
	}
	seen := &mappingResult{}
	for i := len(scopes) - 1; i >= 0; i-- {
		local := view.Variables(scopes[i])
		for n, name := range seen.names {
			if entry, ok := local.Get(name); ok {
				seen.values[n] = feel.FromValidJSON(entry.Value)
			}
		}
		_, element := view.Element(view.ElementInstance(scopes[i]))
		seen = seen.with(p.Variables, element)
	}
	return seen
}

// with is the result with the variables given to an element on top.
func (m *mappingResult) with(given []ScopeVariables, element *bpmn.Element) *mappingResult {
	out := &mappingResult{names: append([]string(nil), m.names...), values: append([]feel.Value(nil), m.values...)}
	for _, g := range given {
		if g.Element == element {
			g.Variables.Each(func(e record.Entry) bool {
				out.set(e.Name, feel.FromValidJSON(e.Value))
				return true
			})
		}
	}
	return out
}

// Enter gives the scopes around the element their variables and makes those that are missing.
// After it, Scope is the element's own flow scope. It returns all scopes, innermost first. made are
// the sub-processes that the modification has made for all.
func (p *Placement) Enter(s *step.Step, made *[]int64) []int64 {
	var scopes []int64
	for key := p.Scope; key >= 0; key = s.View.ParentScope(key) {
		scopes = append(scopes, key)
		x := execution(s, s.View.ElementInstance(key))
		p.give(x, x.Element, key)
	}
	for i, missing := range p.Missing {
		key := p.shared(s.View, missing, *made)
		x := p.at(s, missing, key)
		if key == 0 {
			x.Key = s.NextKey()
			x.Emit(x.Key, record.ElementActivating, x.Value)
		}
		p.give(x, missing, x.Key)
		if key == 0 {
			x.activated()
			x.open(p.openings[i])
			if !p.Alone {
				*made = append(*made, x.Key)
			}
		}
		p.Scope = x.Key
		scopes = append([]int64{x.Key}, scopes...)
	}
	p.Missing, p.openings = nil, nil
	return scopes
}

// shared finds the instance of a sub-process that was made for another placement, 0 if there is none.
func (p *Placement) shared(view *state.View, missing *bpmn.Element, made []int64) int64 {
	for _, key := range made {
		e := view.ElementInstance(key)
		if _, element := view.Element(e); element == missing && e.FlowScopeKey == p.Scope && !p.Alone {
			return key
		}
	}
	return 0
}

// Activate activates the element.
func (p *Placement) Activate(s *step.Step) {
	x := p.at(s, p.Element, s.NextKey())
	p.give(x, p.Element, x.Key)
	Activate(s, x.Key, x.Value)
}

// at is an instance of an element, about to be placed in the scope.
func (p *Placement) at(s *step.Step, element *bpmn.Element, key int64) *Execution {
	scope := execution(s, s.View.ElementInstance(p.Scope))
	value := scope.inScope(element, p.Scope)
	value.Origin = record.Placed
	return &Execution{Step: s, Definition: scope.Definition, Element: element, Key: key, Value: value}
}

// give gives the instance of an element the variables that are meant for it.
func (p *Placement) give(x *Execution, element *bpmn.Element, key int64) {
	for _, v := range p.Variables {
		if v.Element == element {
			x.setLocal(key, v.Variables)
		}
	}
}

// Interrupted tells whether a boundary event is about to end the instance and to go on instead.
func Interrupted(view *state.View, e *state.ElementInstance) bool {
	event := view.ProcessEvent(e.Key)
	if event == nil {
		return false
	}
	_, element := view.Element(e)
	return isBoundaryOf(element, event.TargetElementID)
}
