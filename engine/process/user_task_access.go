package process

import (
	"fmt"
	"slices"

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
	case task.Assignee == user:
	case task.Assignee != "":
		if command.Intent != record.UserTaskClaim { // a lost claim is a conflict
			return fmt.Sprintf("it is assigned to a user other than '%s'", user)
		}
	case len(task.CandidateUsers) > 0 && !slices.Contains(task.CandidateUsers, user) && len(task.CandidateGroups) == 0: // the members of a group are unknown
		return fmt.Sprintf("user '%s' is not one of its candidate users", user)
	}
	return ""
}
