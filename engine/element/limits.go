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

// The limits of a multi-instance activity. A loop is finite, so each item of an instance's largest one raises the limits above.
const (
	maxItems       = 500_000
	maxCollection  = 16 << 20 // bytes of the input collection, and of the output collection
	stepsPerItem   = 50
	writtenPerItem = 8 << 10
	// maxLoopWritten applies while a loop's items account for all steps. An iteration may copy every variable, as a call does by default.
	maxLoopWritten = 4 << 30
)

// checkLimits fails the activation of an element in an instance that is over a limit.
func (x *Execution) checkLimits() *Failure {
	const hint = " This is likely an endless loop. Cancel the root process instance, or resolve this incident to continue."
	root := x.View.Root(x.Value.ProcessInstanceKey)
	if root == nil || x.Value.FlowScopeKey < 0 {
		return nil
	}
	steps := maxSteps + stepsPerItem*root.LargestLoop
	written := maxWritten + writtenPerItem*int64(root.LargestLoop)
	withinLoop := root.Steps <= stepsPerItem*root.LargestLoop
	switch {
	case root.Steps > steps:
		return &Failure{Type: record.ErrorTypeUnknown, Message: fmt.Sprintf(
			"The process instance has activated more than %d elements without waiting for a job, message or timer."+hint, steps)}
	case withinLoop && root.Written > maxLoopWritten:
		return &Failure{Type: record.ErrorTypeUnknown, Message: fmt.Sprintf(
			"The iterations of a loop have written more than %d GiB of variables. Pass each one only its item, for example with "+
				"propagateAllParentVariables=\"false\", or resolve this incident to continue.", maxLoopWritten>>30)}
	case !withinLoop && root.Written > written:
		return &Failure{Type: record.ErrorTypeUnknown, Message: fmt.Sprintf(
			"The process instance has written more than %d MiB of variables without waiting for a job, message or timer."+hint, written>>20)}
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

// checkItems fails for a loop over too many items.
func checkItems(items int) *Failure {
	if items <= maxItems {
		return nil
	}
	return &Failure{Type: record.ErrorTypeIOMapping, Message: fmt.Sprintf(
		"Expected the input collection to have at most %d items, but it has %d. Split it over several loops.", maxItems, items)}
}

// checkCollection fails for an input or output collection that is too large.
func checkCollection(kind string, size int) *Failure {
	if size <= maxCollection {
		return nil
	}
	return &Failure{Type: record.ErrorTypeIOMapping, Message: fmt.Sprintf(
		"Expected the %s collection to have at most %d bytes, but it has %d. Make its items smaller.", kind, maxCollection, size)}
}
