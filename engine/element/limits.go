package element

import (
	"fmt"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// The limits of a root process instance, together with the instances that it has called. They turn a runaway model into an
// incident.
const (
	maxDescendants = 10_000   // called process instances that are active at once
	maxSteps       = 100_000  // elements activated between two wait states
	maxWritten     = 64 << 20 // bytes of variables written between two wait states
	maxResult      = 4 << 20  // bytes of the variables that one element computes
)

// checkLimits fails the activation of an element in an instance that is over a limit.
func (x *Execution) checkLimits() *Failure {
	const hint = " This is likely an endless loop. Cancel the root process instance, or resolve this incident to continue."
	root := x.View.Root(x.Value.ProcessInstanceKey)
	switch {
	case root == nil || x.Value.FlowScopeKey < 0:
	case root.Steps > maxSteps:
		return &Failure{Type: record.ErrorTypeUnknown, Message: fmt.Sprintf(
			"The process instance has activated more than %d elements without waiting for a job, message or timer."+hint, maxSteps)}
	case root.Written > maxWritten:
		return &Failure{Type: record.ErrorTypeUnknown, Message: fmt.Sprintf(
			"The process instance has written more than %d MiB of variables without waiting for a job, message or timer."+hint, maxWritten>>20)}
	case root.Descendants >= maxDescendants && x.Element.Type == bpmn.CallActivity:
		return &Failure{Type: record.ErrorTypeCalledElement, Message: fmt.Sprintf(
			"The root process instance has reached the maximum of %d active called process instances. "+
				"Cancel it if this was unintentional, or resolve this incident when some of them have ended.", maxDescendants)}
	}
	return nil
}

// checkSize fails for computed variables that are too large.
func checkSize(variables record.Document) *Failure {
	if len(variables) <= maxResult {
		return nil
	}
	return &Failure{Type: record.ErrorTypeIOMapping, Message: fmt.Sprintf(
		"Expected the resulting variables to have at most %d bytes, but they have %d.", maxResult, len(variables))}
}
