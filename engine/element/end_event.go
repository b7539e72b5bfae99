package element

import "github.com/payhub/payhub/engine/bpmn"

// endEvent is where a token ends: quietly, after it has thrown its event, or together with everything else in its scope.
type endEvent struct{ throwEvent }

// throwErrorEvent throws the end event's error at the scopes around it, which ends this instance.
func (x *Execution) throwErrorEvent() *Failure {
	code, failure := x.evalText(x.Element.Error.Code)
	if failure != nil {
		return failure
	}
	if failure := throwError(x, code, "", nil); failure != nil {
		return failure
	}
	x.activated()
	return nil
}

func (t endEvent) complete(x *Execution) *Failure {
	if failure := x.mapOutputs(); failure != nil {
		return failure
	}
	if x.awaitEndListeners() {
		return nil
	}
	return t.finish(x)
}

func (endEvent) finish(x *Execution) *Failure {
	x.completed(nil)
	if x.Element.Event == bpmn.EventTerminate {
		scope := x.scope()
		scope.unsubscribeFrom(func(id string) bool { return !isBoundaryOf(scope.Element, id) })
		scope.terminateChildren() // the scope completes when the last one has ended
	}
	return nil
}
