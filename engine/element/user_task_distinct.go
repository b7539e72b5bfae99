package element

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// fixDistinct gives a new task its rule, if its element has the header distinct.
func (x *Execution) fixDistinct(task *record.UserTask) *Failure {
	headers := x.Element.UserTask.Headers
	at := slices.IndexFunc(headers, func(h bpmn.Header) bool { return h.Key == record.DistinctHeader })
	if at < 0 {
		return nil
	}
	rule := record.Distinct{Group: headers[at].Value, Users: task.CandidateUsers, UserGroups: task.CandidateGroups}
	if task.Assignee != "" {
		rule.Users = append(slices.Clip(rule.Users), task.Assignee)
	}
	if len(rule.Users) == 0 && len(rule.UserGroups) == 0 {
		return &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf("Expected to create a user task with the header '%s', "+
			"but it has no assignee and no candidates, so no user could complete it.", record.DistinctHeader)}
	}
	task.Distinct = rule
	return nil
}

// WhyNotDistinct returns why a user cannot have a task that needs a different user; "" if they can, and for any other task.
func WhyNotDistinct(s *step.Step, task *record.UserTask, user record.Actor) string {
	if task.Distinct.Group == "" || !s.View.HasCompletedDistinct(task, user) {
		return ""
	}
	return fmt.Sprintf("user '%s' has already completed a task of '%s', and this one needs a different user", user.Name, task.Distinct.Group)
}

// denyRepeatedActor denies a completion whose user has completed another task of the group while the listeners ran.
func (x *Execution) denyRepeatedActor(pending *record.UserTask) (denied bool) {
	why := WhyNotDistinct(x.Step, pending, pending.Actor)
	if why == "" {
		return false
	}
	task := x.userTask()
	open := task.Task
	open.DeniedReason = why
	x.Emit(open.UserTaskKey, record.UserTaskCompletionDenied, &open)
	x.rejectRequest(task, "Expected to complete user task with key '%d', but %s", open.UserTaskKey, why)
	return true
}
