package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// Activate processes ACTIVATE_ELEMENT: key is the instance to be made, 0 for a new key, or the
// one whose activation failed before. The command is void if its scope is ending.
func Activate(s *step.Step, key int64, v *record.ProcessInstance) {
	definition := s.View.Definition(v.ProcessDefinitionKey)
	x := &Execution{Step: s, Definition: definition, Element: definition.Graph.ElementOf(v.ElementID, v.BpmnElementType), Key: key, Value: v}
	existing := (*state.ElementInstance)(nil)
	if key > 0 {
		existing = s.View.ElementInstance(key)
	}
	if existing == nil {
		if !canActivate(x) {
			return
		}
		if key <= 0 {
			x.Key = s.NextKey()
		}
		x.Emit(x.Key, record.ElementActivating, v)
		if parent := x.Element.Parent; parent != nil && parent.Loop != nil {
			x.beginIteration(parent.Loop)
			if !parent.Loop.Sequential { // one starts the next, so that a long collection spreads over many decisions
				defer x.scope().startIteration()
			}
		}
		if x.orphaned() {
			Terminate(s, x.Key)
			return
		}
	} else if existing.State != record.ElementActivating {
		return
	}
	if failure := x.checkLimits(); failure != nil {
		x.raise(failure)
		return
	}
	x.activate()
}

// activate runs the next start listener or, when none is left, the behaviour.
func (x *Execution) activate() {
	if !x.awaitStartListeners() {
		x.raise(behaviours[x.Element.Type].activate(x))
	}
}

// canActivate tells whether the scope still wants the element: it must be active, and a parallel
// gateway must have been reached by every incoming flow.
func canActivate(x *Execution) bool {
	if x.Value.FlowScopeKey < 0 {
		return true
	}
	scope := x.View.ElementInstance(x.Value.FlowScopeKey)
	if scope == nil || !scope.Admits(x.Key) {
		return false
	}
	if root := x.View.Root(x.Value.ProcessInstanceKey); root != nil && root.Terminating() {
		return false // otherwise a call hierarchy could grow faster than it is terminated
	}
	if x.Element.Type == bpmn.InclusiveGateway && x.Value.Origin&record.Placed == 0 {
		return x.joinReady(scope.Key)
	}
	if x.Element.Type == bpmn.ParallelGateway && x.Value.Origin&record.Placed == 0 {
		for _, flow := range x.Element.Incoming {
			if x.View.TakenFlows(scope.Key, x.Element.Index, flow.Index) == 0 {
				return false
			}
		}
	}
	return true
}

// orphaned tells whether the call activity that called the process instance ended before the
// instance began, which can be when its activation was put off.
func (x *Execution) orphaned() bool {
	return x.Value.FlowScopeKey < 0 && x.Value.ParentElementInstanceKey >= 0 && x.View.ElementInstance(x.Value.ParentElementInstanceKey) == nil
}

// Complete processes COMPLETE_ELEMENT. The command is void if the instance is not active any
// more, or its scope is ending, or a boundary event that interrupts it was first: then its
// termination is on the way. So it is for a scope into which a modification has put something since.
func Complete(s *step.Step, key int64) {
	e := s.View.ElementInstance(key)
	if e == nil || e.State != record.ElementActivated && (e.State != record.ElementCompleting || e.JobKey != 0) {
		return
	}
	if scope := s.View.ElementInstance(e.FlowScopeKey); e.FlowScopeKey >= 0 && (scope == nil || !scope.Admits(key)) {
		return
	}
	x := execution(s, e)
	if e.State == record.ElementActivated {
		if e.Children > 0 || e.Flows > 0 { // so it is while an event sub-process runs
			return
		}
		if event := s.View.ProcessEvent(key); event != nil && isBoundaryOf(x.Element, event.TargetElementID) {
			return
		}
		x.Emit(key, record.ElementCompleting, x.Value)
	} else if e.ListenersDone > 0 {
		x.resumeEndListeners()
		return
	}
	x.raise(behaviours[x.Element.Type].complete(x))
}

// Terminate processes TERMINATE_ELEMENT. The command is void if the instance is gone or ending.
func Terminate(s *step.Step, key int64) {
	e := s.View.ElementInstance(key)
	if e == nil || e.State == record.ElementTerminating {
		return
	}
	x := execution(s, e)
	x.Emit(key, record.ElementTerminating, x.Value)
	x.resolveIncidents()
	x.cancelJob()
	behaviours[x.Element.Type].terminate(x)
}

// activated records that the instance is active.
func (x *Execution) activated() { x.Emit(x.Key, record.ElementActivated, x.Value) }

// requestCompletion has the instance completed.
func (x *Execution) requestCompletion() { x.FollowUp(x.Key, record.CompleteElement, x.Value) }

// passThrough records an activated and at once completing instance.
func (x *Execution) passThrough() {
	x.activated()
	x.Emit(x.Key, record.ElementCompleting, x.Value)
}

// completed records the end of the instance and takes the given flows; without any, its
// execution path ends here. End listeners run first.
func (x *Execution) completed(flows []*bpmn.SequenceFlow) {
	if x.awaitEndListeners() {
		return
	}
	if loop := x.Element.Parent.Loop; loop != nil {
		x.raise(x.endIteration(loop))
		return
	}
	if adHoc := x.Element.Parent.AdHoc; adHoc != nil {
		x.raise(x.endAdHocPath(adHoc))
		return
	}
	x.emitCompleted()
	if len(flows) == 0 { // first, so that an instance whose last element has a runtime instruction completes, as in Zeebe
		if scope := x.scope(); scope != nil {
			behaviours[scope.Element.Type].(container).childCompleted(scope)
		}
	}
	if x.terminateIfInstructed() {
		return
	}
	for _, flow := range flows {
		x.take(flow)
	}
	x.retryJoins()
}

// take sends a token along a flow.
func (x *Execution) take(flow *bpmn.SequenceFlow) {
	taken := x.inScope(flow.Target, x.Value.FlowScopeKey)
	taken.ElementID, taken.BpmnElementType, taken.BpmnEventType = flow.ID, bpmn.SequenceFlowElement.String(), bpmn.EventUnspecified.String()
	x.Emit(x.NextKey(), record.SequenceFlowTaken, taken)
	x.FollowUp(0, record.ActivateElement, x.inScope(flow.Target, x.Value.FlowScopeKey))
}

// terminated records the end of a terminated instance. If the event that ended it was an
// interrupting boundary event, that goes on; else the scope is told.
func (x *Execution) terminated() {
	event := x.View.ProcessEvent(x.Key)
	scope := x.scope()
	x.Emit(x.Key, record.ElementTerminated, x.Value)
	if scope == nil || x.terminateIfInstructed() && !scope.instance().Terminating() {
		return
	}
	defer x.retryJoins()
	if event != nil && scope.instance().Open() {
		if target := x.Definition.Graph.Element(event.TargetElementID); target != nil && target.Type == bpmn.BoundaryEvent {
			x.activateBoundary(target, event.Variables)
			return
		}
	}
	behaviours[scope.Element.Type].(container).childTerminated(scope)
}

// terminateChildren has everything in the scope terminated and tells whether there was anything.
func (x *Execution) terminateChildren() (any bool) {
	x.View.Children(x.Key, func(child *state.ElementInstance) bool {
		x.FollowUp(child.Key, record.TerminateElement, execution(x.Step, child).Value)
		any = true
		return true
	})
	return any
}
