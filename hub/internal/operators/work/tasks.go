package work

import (
	"context"
	"slices"

	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// tasks are the user tasks that have not ended.
func tasks(d Dependencies) source {
	stored := ops.NewOpenWork(d.Store)
	return source{kind: "tasks", count: stored.Tasks, list: func(ctx context.Context, q query) ([]Item, error) {
		return fromStore(stored.TaskRows, func(t ops.UserTask) Item { return taskItem(ctx, t) })(ctx, q)
	}}
}

func taskItem(ctx context.Context, t ops.UserTask) Item {
	item := Item{
		key: decimal(t.Key), About: Subject{Task: t.Key, Instance: t.InstanceKey},
		Facts: Facts{Flow: t.ProcessID, Step: t.ElementID},
	}
	if t.State != "CREATED" || !mayComplete(ctx, t) {
		return item
	}
	complete := post("complete-task", "Complete it", nil, "/v2/user-tasks/{key}/completion", item.key)
	complete.Effect = "the task is completed, and its flow continues"
	if t.FormKey != 0 || t.ExternalForm != "" {
		complete.Inputs = []string{"variables"}
	}
	item.propose(complete)
	item.favour(complete.ID)
	return item
}

// mayComplete applies the engine's rule for assignees and candidates to the store's copy of a task.
func mayComplete(ctx context.Context, t ops.UserTask) bool {
	user := auth.TaskUser(ctx, true)
	if user == "" {
		return true
	}
	if t.Assignee != "" {
		return t.Assignee == user
	}
	access, _ := auth.FromContext(ctx)
	isForAll := len(t.CandidateUsers) == 0 && len(t.CandidateGroups) == 0
	isInGroup := slices.ContainsFunc(t.CandidateGroups, func(group string) bool { return slices.Contains(access.Groups, group) })
	return isForAll || isInGroup || slices.Contains(t.CandidateUsers, user)
}
