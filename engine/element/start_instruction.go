package element

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// StartPlan starts a process instance at chosen elements. The scopes around them are activated without their input mappings
// and start events, but with their subscriptions.
type StartPlan struct {
	elements []*bpmn.Element
	scopes   []plannedScope // a scope precedes those in it; the first is the process
}

type plannedScope struct {
	element  *bpmn.Element
	openings []opening
	key      int64
}

// PlanStart evaluates the catch events of the scopes with the new instance's variables. It changes nothing.
func PlanStart(s *step.Step, d *state.Definition, elements []*bpmn.Element, variables record.Document) (*StartPlan, *Rejection) {
	p := &StartPlan{elements: elements}
	for _, e := range elements {
		p.add(e.Parent)
	}
	x := &Execution{Step: s, Definition: d, Key: -1, Value: RootValue(d, -1, 0)}
	x.ahead = (&mappingResult{}).with([]ScopeVariables{{Variables: variables}}, nil)
	for i := range p.scopes {
		scope := &p.scopes[i]
		for _, event := range subscribable(scope.element) {
			o, failure := x.evaluate(event)
			if failure != nil {
				return nil, &Rejection{record.InvalidArgument, fmt.Sprintf("Expected to subscribe to catch event(s) of '%s' but %s", scope.element.ID, failure.Message)}
			}
			scope.openings = append(scope.openings, o)
		}
	}
	return p, nil
}

func (p *StartPlan) add(scope *bpmn.Element) {
	if scope != nil && p.find(scope) < 0 {
		p.add(scope.Parent)
		p.scopes = append(p.scopes, plannedScope{element: scope})
	}
}

func (p *StartPlan) find(scope *bpmn.Element) int {
	return slices.IndexFunc(p.scopes, func(s plannedScope) bool { return s.element == scope })
}

// Start activates the process instance of the given record, the scopes and the elements.
func (p *StartPlan) Start(s *step.Step, d *state.Definition, root *record.ProcessInstance) {
	instance := &Execution{Step: s, Definition: d, Element: d.Graph.Root(), Key: root.ProcessInstanceKey, Value: root}
	placed := func(e *bpmn.Element) *record.ProcessInstance {
		v := instance.inScope(e, p.scopes[p.find(e.Parent)].key)
		v.Origin = record.Placed
		return v
	}
	for i := range p.scopes {
		x, scope := instance, &p.scopes[i]
		if i > 0 {
			x = &Execution{Step: s, Definition: d, Element: scope.element, Key: s.NextKey(), Value: placed(scope.element)}
		}
		scope.key = x.Key
		x.Emit(x.Key, record.ElementActivating, x.Value)
		x.activated()
		x.open(scope.openings)
	}
	// Activating at once keeps a scope from being empty while a deferred command waits.
	for _, e := range p.elements {
		Activate(s, 0, placed(e))
	}
}
