package process

import (
	"fmt"
	"slices"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// whyForbidden applies a task's assignment to the user who sent a command; "" if the command may proceed. The engine checks it,
// because the operations store may lag behind a reassignment.
func whyForbidden(command *record.Record, task *record.UserTask) string {
	v, ok := command.Value.(*record.UserTask)
	if !ok || v.Request.User == "" {
		return ""
	}
	switch user := v.Request.User; {
	case v.Assignee != "" && v.Assignee != user:
		return fmt.Sprintf("user '%s' may not assign it to another user", user)
	case isAssignee(task, user, v.UserID):
	case task.Assignee != "":
		if command.Intent != record.UserTaskClaim { // a lost claim is a conflict
			return fmt.Sprintf("it is assigned to a user other than '%s'", user)
		}
	case !isCandidate(task, user, v.UserGroups):
		return fmt.Sprintf("user '%s' is not one of its candidate users or in one of its candidate groups", user)
	}
	return ""
}

// whyForbiddenByDistinct applies the header distinct to a command; "" if the command may proceed. It also rejects an assignment to a
// user who has completed a task of the group, because that user would only block this one.
func whyForbiddenByDistinct(s *step.Step, command *record.Record, task *record.UserTask) string {
	v, ok := command.Value.(*record.UserTask)
	if !ok || task.Distinct.Group == "" {
		return ""
	}
	completes := command.Intent == record.UserTaskComplete
	switch {
	case !completes && v.Assignee == "":
		return ""
	case !completes:
		return element.WhyNotDistinct(s, task, record.Actor{Name: v.Assignee, ID: v.UserID})
	case v.Actor.Name == "":
		return "only a signed-in user can complete it, because it has the header distinct"
	case !isNamed(task.Distinct.Users, task.Distinct.UserGroups, v.Actor.Name, v.UserGroups):
		return fmt.Sprintf("user '%s' is not an assignee or a candidate in its diagram, which the header distinct requires", v.Actor.Name)
	}
	return element.WhyNotDistinct(s, task, v.Actor)
}

// isAssignee reports whether a task is a user's. Names decide only if the task was assigned by name, as by its model.
func isAssignee(task *record.UserTask, name, id string) bool {
	if task.UserID != "" {
		return task.UserID == id
	}
	return task.Assignee == name
}

// isCandidate reports whether a user may work on an unassigned task. A task without candidates is open to every user.
func isCandidate(task *record.UserTask, user string, groups []string) bool {
	if len(task.CandidateUsers) == 0 && len(task.CandidateGroups) == 0 {
		return true
	}
	return isNamed(task.CandidateUsers, task.CandidateGroups, user, groups)
}

// isNamed reports whether a user is among some users, or is a member of one of some groups.
func isNamed(users, groups []string, user string, memberOf []string) bool {
	return slices.Contains(users, user) || slices.ContainsFunc(groups, func(group string) bool { return slices.Contains(memberOf, group) })
}
