package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// emitCompleted records that the instance has completed. An activity can be compensated from now on; a handler ends its
// compensation.
func (x *Execution) emitCompleted() {
	compensates := x.Definition.Graph.Has(bpmn.EventCompensation)
	if compensates {
		x.registerCompensation()
	}
	x.Emit(x.Key, record.ElementCompleted, x.Value)
	if compensates && x.Value.Origin&record.Placed != 0 {
		x.handlerCompleted()
	}
}

// registerCompensation subscribes an activity that has a handler, and a scope in which such an activity has completed.
func (x *Execution) registerCompensation() {
	handler := ""
	if boundary := x.Element.CompensationBoundary(); boundary != nil {
		handler = boundary.Handler.ID
	} else if _, isScope := behaviours[x.Element.Type].(container); !isScope || x.Element.Type == bpmn.EventSubProcess ||
		!x.View.HasCompensationsIn(x.Value.ProcessInstanceKey, x.Key) {
		return
	}
	x.Emit(x.NextKey(), record.CompensationSubscriptionCreated, &record.CompensationSubscription{
		TenantID: x.Value.TenantID, ProcessInstanceKey: x.Value.ProcessInstanceKey, ProcessDefinitionKey: x.Value.ProcessDefinitionKey,
		CompensableActivityID: x.Element.ID, CompensableActivityScopeKey: x.Value.FlowScopeKey, CompensableActivityInstanceKey: x.Key,
		CompensationHandlerID: handler, ThrowEventInstanceKey: -1, CompensationHandlerInstanceKey: -1,
	})
}

// throwCompensation starts the handlers of the completed activities in the event's scope, all at once, and waits for them. In
// an event sub-process the scope around it counts too.
func (x *Execution) throwCompensation() {
	x.activated()
	if x.Element.Parent.Type == bpmn.EventSubProcess {
		x.compensateIn(x.View.ParentScope(x.Value.FlowScopeKey), x.Element.Compensates)
	}
	x.compensateIn(x.Value.FlowScopeKey, x.Element.Compensates)
	if x.View.CompensationOf(x.Key) == nil {
		x.requestCompletion()
	}
}

// compensateIn triggers the compensations in a scope, or those of one activity, and all that lie inside them.
func (x *Execution) compensateIn(scope int64, only *bpmn.Element) {
	for _, c := range x.View.CompensationsIn(x.Value.ProcessInstanceKey, scope) {
		if c.Triggered() || only != nil && only.ID != c.CompensableActivityID {
			continue
		}
		c.ThrowEventID, c.ThrowEventInstanceKey = x.Element.ID, x.Key
		if c.CompensationHandlerID != "" {
			c.CompensationHandlerInstanceKey = x.startHandler(x.Definition.Graph.Element(c.CompensableActivityID).CompensationBoundary())
		}
		x.Emit(c.Key, record.CompensationSubscriptionTriggered, &c.CompensationSubscription)
		x.compensateIn(c.CompensableActivityInstanceKey, nil)
	}
}

// startHandler passes through a compensation boundary event and has its handler activated. Both run beside the throw event,
// because the scope of their activity may have ended.
func (x *Execution) startHandler(boundary *bpmn.Element) (handlerKey int64) {
	key, passed := x.NextKey(), x.inScope(boundary, x.Value.FlowScopeKey)
	for _, intent := range [...]record.Intent{record.ElementActivating, record.ElementActivated, record.ElementCompleting, record.ElementCompleted} {
		x.Emit(key, intent, passed)
	}
	handler := x.inScope(boundary.Handler, x.Value.FlowScopeKey)
	handler.Origin = record.Placed
	handlerKey = x.NextKey()
	x.FollowUp(handlerKey, record.ActivateElement, handler)
	return handlerKey
}

// handlerCompleted ends the compensation that the instance handles, and those of the scopes that only waited for it. The throw
// event continues after its last one.
func (x *Execution) handlerCompleted() {
	c := x.View.CompensationOf(x.Key)
	if c == nil || c.CompensationHandlerInstanceKey != x.Key {
		return
	}
	throw := c.ThrowEventInstanceKey
	for {
		x.Emit(c.Key, record.CompensationSubscriptionCompleted, &c.CompensationSubscription)
		if x.View.HasCompensationsIn(c.ProcessInstanceKey, c.CompensableActivityScopeKey) {
			break
		}
		if c = x.View.CompensationOf(c.CompensableActivityScopeKey); c == nil || c.CompensationHandlerID != "" {
			break
		}
	}
	if e := x.View.ElementInstance(throw); e != nil && x.View.CompensationOf(throw) == nil {
		execution(x.Step, e).requestCompletion()
	}
}

// dropCompensations deletes the compensations of a process instance that ends.
func (x *Execution) dropCompensations() {
	if x.Definition.Graph.Has(bpmn.EventCompensation) {
		for _, c := range x.View.Compensations(x.Key) {
			x.dropCompensation(c)
		}
	}
}

// dropCompensationsIn deletes the compensations inside a scope that is terminated.
func (x *Execution) dropCompensationsIn(scope int64) {
	if x.Definition.Graph.Has(bpmn.EventCompensation) {
		for _, c := range x.View.CompensationsIn(x.Value.ProcessInstanceKey, scope) {
			x.dropCompensation(c)
			x.dropCompensationsIn(c.CompensableActivityInstanceKey)
		}
	}
}

func (x *Execution) dropCompensation(c *state.Compensation) {
	x.Emit(c.Key, record.CompensationSubscriptionDeleted, &c.CompensationSubscription)
}
