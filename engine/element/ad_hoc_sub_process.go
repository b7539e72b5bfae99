package element

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// adHocSubProcess runs the elements that an expression, a job worker or a client chooses, each in an inner instance of its own.
type adHocSubProcess struct{ subProcess }

// maxAdHocElements bounds the elements that are activated at once.
const maxAdHocElements = 10_000

// declareAdHoc creates the variables that input mappings and start listeners may read.
func (x *Execution) declareAdHoc() {
	adHoc := x.Element.AdHoc
	if adHoc == nil || x.listenersDone() > 0 {
		return
	}
	x.setLocal(x.Key, variable("adHocSubProcessElements", adHoc.Description))
	if adHoc.OutputCollection != "" {
		x.setLocal(x.Key, variable(adHoc.OutputCollection, feel.List()))
	}
}

func (adHocSubProcess) activate(x *Execution) *Failure {
	x.declareAdHoc()
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	chosen, failure := x.activeElements()
	if failure != nil {
		return failure
	}
	createJob, failure := x.adHocJob()
	if failure != nil {
		return failure
	}
	if failure := x.subscribeTo(slices.Concat(eventStarts(x.Element), x.Element.Boundary)); failure != nil {
		return failure
	}
	createJob()
	x.activated()
	x.activateAdHoc(chosen)
	return nil
}

// adHocJob evaluates the worker's next job, if there is a worker, and returns a function that creates it.
func (x *Execution) adHocJob() (create func(), _ *Failure) {
	if x.Element.Task == nil {
		return func() {}, nil
	}
	job, failure := x.newJob(x.Element.Task.Type, x.Element.Task.Retries)
	return func() {
		job.Kind, job.CustomHeaders = record.JobKindAdHocSubProcess, x.Definition.Headers(x.Element)
		x.createJob(job)
	}, failure
}

// activeElements evaluates the collection of the elements to start with.
func (x *Execution) activeElements() ([]record.AdHocElement, *Failure) {
	const failed = "Failed to activate ad-hoc elements. "
	expr := x.Element.AdHoc.ActiveElements
	if expr == nil {
		return nil, nil
	}
	value, failure := x.eval(expr, x.seen(x.Key))
	items, isList := value.AsList()
	if failure == nil && !isList {
		failure = wrongType(x.Step, expr, "'ARRAY'", value)
	}
	if failure != nil {
		return nil, &Failure{Type: failure.Type, Message: failed + failure.Message}
	}
	chosen := make([]record.AdHocElement, len(items))
	for i, item := range items {
		var isString bool
		if chosen[i].ElementID, isString = item.AsString(); !isString {
			return nil, &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
				failed+"Expected result of the expression '%s' to be 'ARRAY' containing 'STRING' items, but was 'ARRAY' containing at least one non-'STRING' item.", expr.Source())}
		}
	}
	if _, reason := x.checkAdHoc(chosen); reason != "" {
		return nil, &Failure{Type: record.ErrorTypeExtractValue, Message: reason}
	}
	return chosen, nil
}

// checkAdHoc returns why elements cannot be activated; an empty reason if they can.
func (x *Execution) checkAdHoc(chosen []record.AdHocElement) (_ record.RejectionType, reason string) {
	const expected = "Expected to activate activities for ad-hoc sub-process with key '%d', but "
	if len(chosen) > maxAdHocElements {
		return record.InvalidArgument, fmt.Sprintf(expected+"%d elements are more than the maximum of %d.", x.Key, len(chosen), maxAdHocElements)
	}
	var unknown []string
	for _, c := range chosen {
		if !slices.Contains(x.Element.AdHoc.Activatable, x.Definition.Graph.Element(c.ElementID)) {
			unknown = append(unknown, c.ElementID)
		}
	}
	if len(unknown) > 0 {
		reason = fmt.Sprintf(expected+"the given elements [%s] do not exist.", x.Key, strings.Join(unknown, ", "))
	}
	return record.NotFound, reason
}

func (x *Execution) activateAdHoc(chosen []record.AdHocElement) {
	adHoc := x.Element.AdHoc
	for _, c := range chosen {
		key, inner := x.NextKey(), x.inScope(adHoc.Inner, x.Key)
		x.Emit(key, record.ElementActivating, inner)
		x.Emit(key, record.ElementActivated, inner)
		var output record.Builder
		declareOutput(&output, adHoc.OutputElement)
		x.setLocal(key, output.Document())
		x.setLocal(key, x.withoutFacts(nil, c.Variables))
		child := x.inScope(x.Definition.Graph.Element(c.ElementID), key)
		child.Origin = record.Placed
		x.FollowUp(x.NextKey(), record.ActivateElement, child)
	}
}

// endAdHocPath collects the output of an inner instance or an event sub-process, completes it, and lets the ad-hoc
// sub-process continue or finish.
func (x *Execution) endAdHocPath(adHoc *bpmn.AdHoc) *Failure {
	scope := x.scope()
	scope.ahead = &mappingResult{}
	if failure := x.appendOutput(adHoc, scope); failure != nil {
		return failure
	}
	output := scope.ahead.document()
	if failure := checkSize(output); failure != nil {
		return failure
	}
	fulfilled := scope.instance().Loop.Fulfilled
	if adHoc.CompletionCondition != nil {
		var failure *Failure
		if fulfilled, failure = scope.evalBool(adHoc.CompletionCondition, scope.Key); failure != nil {
			return &Failure{Type: failure.Type, Message: "Failed to evaluate completion condition. " + failure.Message}
		}
	}
	createJob, failure := scope.adHocJob()
	if failure != nil {
		return failure
	}
	x.setLocal(scope.Key, output)
	x.emitCompleted()
	switch worker := scope.Element.Task != nil; {
	case fulfilled:
		scope.finishAdHoc(adHoc.CancelRemainingInstances && !worker)
	case worker: // it has one job at a time, which sees the newest results
		scope.cancelJob()
		createJob()
	case adHoc.CompletionCondition == nil:
		scope.completeIfIdle()
	}
	return nil
}

// appendOutput evaluates the output element and puts the longer collection among the variables that scope is about to get.
func (x *Execution) appendOutput(adHoc *bpmn.AdHoc, scope *Execution) *Failure {
	if adHoc.OutputElement == nil {
		return nil
	}
	value, failure := x.eval(adHoc.OutputElement, x.seen(x.Key))
	if failure != nil {
		return failure
	}
	collection, _ := scope.seen(scope.Key).Lookup(adHoc.OutputCollection)
	items, isList := collection.AsList()
	if !isList {
		return &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
			"The output collection has the wrong type. Expected ARRAY but was %s.", collection.TypeName())}
	}
	scope.ahead.set(adHoc.OutputCollection, feel.List(append(slices.Clip(items), value)...))
	return nil
}

// finishAdHoc has the sub-process completed when its remaining instances have ended.
func (x *Execution) finishAdHoc(cancelRemaining bool) {
	if !cancelRemaining || !x.terminateChildren() {
		x.completeIfIdle()
	}
}

func (a adHocSubProcess) complete(x *Execution) *Failure {
	x.cancelJob()
	if name := x.Element.AdHoc.OutputCollection; name != "" {
		x.propagate(x.Value.FlowScopeKey, x.View.Variables(x.Key).Only([]string{name}))
	}
	return a.subProcess.complete(x)
}

// CheckAdHocInstruction returns why an ad-hoc sub-process cannot follow an instruction; an empty reason if it can.
func CheckAdHocInstruction(s *step.Step, e *state.ElementInstance, v *record.AdHocSubProcessInstruction) (_ record.RejectionType, reason string) {
	return execution(s, e).checkAdHoc(v.ActivateElements)
}

// CompleteAdHocJob continues an ad-hoc sub-process with the variables and the checked result of its job.
func CompleteAdHocJob(s *step.Step, e *state.ElementInstance, variables record.Document, result *record.JobResult) {
	x := execution(s, e)
	x.propagateResult(e.Key, x.withoutFacts(nil, variables))
	if result != nil {
		v := result.AdHoc
		v.AdHocSubProcessInstanceKey, v.TenantID = e.Key, e.TenantID
		InstructAdHoc(s, e, &v)
	}
}

// InstructAdHoc carries out a checked instruction.
func InstructAdHoc(s *step.Step, e *state.ElementInstance, v *record.AdHocSubProcessInstruction) {
	x := execution(s, e)
	if v.CompletionConditionFulfilled {
		x.Emit(x.Key, record.AdHocSubProcessInstructionCompleted, v)
		x.finishAdHoc(v.CancelRemainingInstances)
		return
	}
	if v.CancelRemainingInstances {
		x.terminateChildren()
	}
	x.activateAdHoc(v.ActivateElements)
	x.Emit(x.Key, record.AdHocSubProcessInstructionActivated, v)
}
