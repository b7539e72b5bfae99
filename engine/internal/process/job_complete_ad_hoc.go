package process

import (
	"fmt"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// checkAdHocResult returns why an ad-hoc sub-process cannot follow the result of its job; an empty reason if it can.
func checkAdHocResult(s *step.Step, job *state.Job, v *record.AdHocSubProcessInstruction) (_ record.RejectionType, reason string) {
	if v.CompletionConditionFulfilled && len(v.ActivateElements) > 0 {
		return record.InvalidArgument, fmt.Sprintf("Expected to complete ad-hoc sub-process job, but the job result contains elements to be "+
			"activated while the completion condition is fulfilled (job key '%d').", job.Key)
	}
	return element.CheckAdHocInstruction(s, s.View.ElementInstance(job.ElementInstanceKey), v)
}
