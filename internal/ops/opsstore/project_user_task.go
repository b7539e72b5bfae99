package opsstore

import (
	"strings"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/ops"
)

// userTask keeps a task's state and its attributes as of the last finished transition, because listeners may deny the current one.
func (p projection) userTask(r *record.Record, v *record.UserTask) {
	task := &ops.UserTask{
		Key: r.Key, InstanceKey: v.ProcessInstanceKey, ElementKey: v.ElementInstanceKey, DefinitionKey: v.ProcessDefinitionKey,
		ProcessID: v.BpmnProcessID, ElementID: v.ElementID, Version: v.ProcessDefinitionVersion, Assignee: v.Assignee,
		CandidateGroups: v.CandidateGroups, CandidateUsers: v.CandidateUsers, Priority: v.Priority, DueAt: record.TaskMillis(v.DueDate),
		FollowUpAt: record.TaskMillis(v.FollowUpDate), CreatedAt: v.CreationTimestamp, FormKey: max(0, v.FormKey),
		ExternalForm: v.ExternalFormReference, Headers: v.CustomHeaders.String(),
	}
	states := p.Tasks.States
	switch r.Intent {
	case record.UserTaskCorrected:
		return
	case record.UserTaskClaiming:
		states[r.Key] = "ASSIGNING"
		return
	case record.UserTaskAssigning, record.UserTaskUpdating, record.UserTaskCompleting, record.UserTaskCanceling:
		states[r.Key] = r.IntentName()
		return
	case record.UserTaskCreating:
		states[r.Key], task.Assignee = r.IntentName(), ""
	case record.UserTaskCompleted, record.UserTaskCanceled:
		states[r.Key], task.EndedAt = r.IntentName(), r.Timestamp
	case record.UserTaskMigrated:
	default:
		states[r.Key] = "CREATED"
	}
	p.Tasks.Attributes[r.Key] = task
}

// form keeps a deployed form. Every partition records it; that of its key counts.
func (p projection) form(r *record.Record, v *record.Form) {
	if r.Intent == record.FormCreated && record.PartitionOf(r.Key) == p.Partition {
		schema := strings.TrimPrefix(string(v.Resource), "\ufeff")
		p.Tasks.Forms = append(p.Tasks.Forms, ops.Form{Key: r.Key, ID: v.FormID, Version: v.Version, Schema: schema})
	}
}
