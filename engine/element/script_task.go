package element

// scriptTask evaluates a FEEL expression or, without one, has a worker do a job.
type scriptTask struct{ serviceTask }

func (t scriptTask) activate(x *Execution) *Failure {
	script := x.Element.Script
	if script == nil {
		return t.serviceTask.activate(x)
	}
	if failure := x.mapInputs(); failure != nil {
		return failure
	}
	value, failure := x.eval(script.Expression, x.seen(x.Key))
	if failure != nil {
		return failure
	}
	result := variable(script.ResultVariable, value)
	if failure := checkSize(result); failure != nil {
		return failure
	}
	if failure := x.resultKeepsConstants(result); failure != nil {
		return failure
	}
	x.triggering(x.Element.ID, result)
	x.activated()
	x.requestCompletion()
	return nil
}
