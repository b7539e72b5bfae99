package process

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// checkListenerResult returns the reason why the job of a task listener cannot be completed as v wants; empty if it can.
func checkListenerResult(s *step.Step, job *state.Job, v *record.Job) string {
	e := s.View.ElementInstance(job.ElementInstanceKey)
	where := fmt.Sprintf("(job key '%d', type '%s', processInstanceKey '%d')", job.Key, job.Type, e.ProcessInstanceKey)
	if v.Variables.Len() > 0 {
		return "Task Listener job completion with variables payload provided is not yet supported " + where + ".\n"
	}
	if v.Result == nil {
		return ""
	}
	task, corrected, correctable := s.View.UserTask(e.UserTaskKey), v.Result.Corrections.ChangedAttributes, record.CorrectableAttributes()
	unknown := slices.IndexFunc(corrected, func(name string) bool { return !slices.Contains(correctable, name) })
	switch {
	case v.Result.Denied && !element.Deniable(task):
		return "Denying result is not supported for '" + job.ListenerEvent + "' task listener jobs " + where +
			". Only the following listener event types support denying: [ASSIGNING, COMPLETING, UPDATING].\n"
	case v.Result.Denied && len(corrected) > 0:
		return "Expected to complete task listener job with corrections, but the job result is denied " + where +
			". The corrections would be reverted by the denial. Either complete the job with corrections without setting denied, " +
			"or complete the job with a denied result but no corrections.\n"
	case task.State == record.UserTaskCreating && task.InitialAssignee != "" && slices.Contains(corrected, record.TaskAssignee):
		return "Expected to complete task listener job, but correcting the assignee on 'CREATING' event is not supported when the user task " +
			"has an assignee defined in the model " + where + ". Use the 'CREATING' event to set an assignee only if it was not defined. " +
			"Use the 'ASSIGNING' event to correct an assignee that is already defined.\n"
	case unknown >= 0:
		return "Expected to complete task listener job with a corrections result, but property '" + corrected[unknown] + "' cannot be corrected " +
			where + ". Only the following properties can be corrected: [" + strings.Join(correctable, ", ") + "].\n"
	}
	return ""
}
