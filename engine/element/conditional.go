package element

import (
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

func conditionalSubscription(d *state.Definition, event *bpmn.Element, processInstance, instance int64) *record.ConditionalSubscription {
	return &record.ConditionalSubscription{
		ScopeKey: instance, ElementInstanceKey: instance, ProcessInstanceKey: processInstance, ProcessDefinitionKey: d.Key,
		BpmnProcessID: d.BpmnProcessID, CatchEventID: event.ID, Interrupting: triggersOnce(event), Condition: event.Condition.Expr.Text(),
		VariableNames: event.Condition.VariableNames, VariableEvents: event.Condition.VariableEvents, TenantID: d.TenantID,
	}
}

// openCondition subscribes the instance to a conditional event, which triggers at once if its condition holds already.
func (x *Execution) openCondition(event *bpmn.Element) {
	key, v := x.NextKey(), conditionalSubscription(x.Definition, event, x.Value.ProcessInstanceKey, x.Key)
	x.Emit(key, record.ConditionalSubscriptionCreated, v)
	if holds(x.Step, event.Condition, x.seen(x.Key)) {
		x.FollowUp(key, record.ConditionalSubscriptionTrigger, v)
	}
}

func closeConditions(s *step.Step, d *state.Definition, owner int64, matches func(id string) bool) {
	if !d.Graph.Has(bpmn.EventConditional) {
		return
	}
	for _, sub := range s.View.ConditionalSubscriptionsOf(owner) {
		if matches(sub.CatchEventID) {
			s.Emit(sub.Key, record.ConditionalSubscriptionDeleted, &sub.ConditionalSubscription)
		}
	}
}

// holds reports whether a condition is true. One that fails or gives no boolean does not hold, and raises no incident: its
// variables may be set later.
func holds(s *step.Step, c *bpmn.Condition, scope feel.Scope) bool {
	value, err := c.Expr.Eval(&s.Env, scope)
	truth, _ := value.AsBool()
	return err == nil && truth
}

// StartConditionHolds reports whether variables satisfy the conditional start event of a process.
func StartConditionHolds(s *step.Step, sub *state.ConditionalSubscription, variables record.Document) bool {
	c := s.View.Definition(sub.ProcessDefinitionKey).Graph.Element(sub.CatchEventID).Condition
	return watches(c, variables) && holds(s, c, DocumentScope(variables))
}

// watches reports whether a condition depends on one of the variables.
func watches(c *bpmn.Condition, variables record.Document) bool {
	return len(c.VariableNames) == 0 || slices.ContainsFunc(c.VariableNames, func(name string) bool {
		_, found := variables.Get(name)
		return found
	})
}

// anyWatches reports whether any condition of a process depends on one of the variables. If none does, a write need not visit
// every element instance in its scope, which may be a large loop.
func anyWatches(graph *bpmn.Process, variables record.Document) bool {
	return slices.ContainsFunc(graph.Elements, func(e *bpmn.Element) bool { return e.Condition != nil && watches(e.Condition, variables) })
}

// change is a set of variables that were created or updated in a scope.
type change struct {
	scope     int64
	event     string // "create" or "update"
	variables record.Document
}

// triggerConditions evaluates the conditions that can see changed variables, from the outermost scope inwards. Each
// subscription triggers at most once, and an interrupting one ends the search in its scope.
func triggerConditions(s *step.Step, graph *bpmn.Process, changes []change) {
	triggered := map[int64]bool{}
	for _, changed := range slices.Backward(changes) { // variables propagate outwards
		for scopes := []int64{changed.scope}; len(scopes) > 0; scopes = scopes[1:] {
			if e := s.View.ElementInstance(scopes[0]); e == nil || !e.Active() || triggerConditionsOf(s, graph, e.Key, changed, triggered) {
				continue
			}
			s.View.Children(scopes[0], func(child *state.ElementInstance) bool {
				scopes = append(scopes, child.Key)
				return true
			})
		}
	}
}

func triggerConditionsOf(s *step.Step, graph *bpmn.Process, instance int64, changed change, triggered map[int64]bool) (interrupted bool) {
	for _, sub := range s.View.ConditionalSubscriptionsOf(instance) {
		c := graph.Element(sub.CatchEventID).Condition
		concerned := (len(c.VariableEvents) == 0 || slices.Contains(c.VariableEvents, changed.event)) && watches(c, changed.variables)
		if !triggered[sub.Key] && concerned && holds(s, c, Scope(s, instance)) {
			triggered[sub.Key] = true
			s.FollowUp(sub.Key, record.ConditionalSubscriptionTrigger, &sub.ConditionalSubscription)
		}
		if triggered[sub.Key] && sub.Interrupting {
			return true
		}
	}
	return false
}
