package gateway

import (
	"context"
	"strings"

	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// SubmitUserTask assigns, claims, updates or completes a user task, and returns when its task listeners are done. Zeebe's gRPC
// API has no such call; the REST API uses it.
func (s *Server) SubmitUserTask(ctx context.Context, key int64, intent record.Intent, task record.UserTask) error {
	if err := checkTaskAttributes(&task); err != nil {
		return err
	}
	task.UserTaskKey, task.FormKey, task.TenantID = key, -1, record.DefaultTenant
	command := record.NewCommand(key, intent, &task)
	_, err := s.submitKeyed(ctx, command, "Expected to "+strings.ToLower(command.IntentName())+" user task with key '%d', but no such user task was found")
	return err
}

// checkTaskAttributes validates the attributes of an update or a correction.
func checkTaskAttributes(task *record.UserTask) error {
	if task.Priority < 0 || task.Priority > 100 {
		return status.Errorf(codes.InvalidArgument, "The value for priority is '%d' but must be within the [0,100] range", task.Priority)
	}
	for _, date := range [...]struct{ name, text string }{{"due date", task.DueDate}, {"follow-up date", task.FollowUpDate}} {
		if date.text != "" && record.TaskMillis(date.text) == 0 {
			return status.Errorf(codes.InvalidArgument, "The provided %s '%s' cannot be parsed as a date according to RFC 3339, section 5.6", date.name, date.text)
		}
	}
	return nil
}
