package element

// startEvent is where a token begins. One that an event started has the event's variables.
type startEvent struct{}

func (startEvent) activate(x *Execution) *Failure {
	x.activated()
	x.requestCompletion()
	return nil
}

func (t startEvent) complete(x *Execution) *Failure {
	mapped := x.mapEventOutputs
	if x.Element.StartsEventSubProcess() {
		mapped = x.mapOutputs
	}
	if failure := mapped(); failure != nil {
		return failure
	}
	if x.awaitEndListeners() {
		return nil
	}
	return t.finish(x)
}

func (startEvent) finish(x *Execution) *Failure {
	// The scope subscribes only now, because a correlation key may be among the start event's variables.
	if starts := eventStarts(x.Element.Parent); len(starts) > 0 {
		if failure := x.scope().subscribeTo(starts); failure != nil {
			return failure
		}
	}
	x.completed(x.Element.Outgoing)
	return nil
}

func (startEvent) terminate(x *Execution) { x.terminated() }
