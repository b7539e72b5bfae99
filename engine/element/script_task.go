package element

import "github.com/payhub/payhub/engine/record"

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
	value, failure := eval(x.Step, script.Expression, x.seen(x.Key))
	if failure != nil {
		return failure
	}
	var b record.Builder
	b.Add(script.ResultVariable, 0, value.AppendJSON(nil))
	result := b.Document()
	if failure := checkSize(result); failure != nil {
		return failure
	}
	x.triggering(x.Element.ID, result)
	x.activated()
	x.requestCompletion()
	return nil
}
