package element

import "github.com/payhub/payhub/engine/record"

// terminateIfInstructed requests the termination of the process instance if a runtime instruction names the element that has just ended, and
// reports whether it did. For a multi-instance activity the instruction means the body, not an iteration.
func (x *Execution) terminateIfInstructed() bool {
	root := x.View.ElementInstance(x.Value.ProcessInstanceKey)
	if root == nil || root.Origin&record.Instructed == 0 || root.Terminating() || x.Element.Parent.Loop != nil ||
		!x.View.TerminatesAfter(root.Key, x.Element.ID) {
		return false
	}
	x.Emit(root.Key, record.RuntimeInstructionInterrupted, &record.RuntimeInstruction{
		ProcessInstanceKey: root.Key, ElementID: x.Element.ID, TenantID: root.TenantID,
	})
	x.FollowUp(root.Key, record.TerminateElement, execution(x.Step, root).Value)
	return true
}
