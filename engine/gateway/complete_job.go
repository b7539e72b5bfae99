package gateway

import (
	"context"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
)

// CompleteJob implements gatewaypb.GatewayServer. A result means nothing for the job of an element, as on Zeebe.
func (s *Server) CompleteJob(ctx context.Context, request *gatewaypb.CompleteJobRequest) (*gatewaypb.CompleteJobResponse, error) {
	defer s.underWay.reported(request.GetJobKey())
	variables, err := parseVariables(request.GetVariables())
	if err != nil {
		return nil, err
	}
	result, err := jobResult(request.GetResult())
	if err != nil {
		return nil, err
	}
	command := record.NewCommand(request.GetJobKey(), record.JobComplete, &record.Job{Variables: variables, Result: result, TenantID: record.DefaultTenant})
	if _, err := s.submitKeyed(ctx, command, "Expected to complete job with key '%d', but no such job was found"); err != nil {
		return nil, err
	}
	return &gatewaypb.CompleteJobResponse{}, nil
}

// jobResult reads the result of a task listener or an ad-hoc sub-process. It is nil if it decides nothing.
func jobResult(r *gatewaypb.JobResult) (*record.JobResult, error) {
	if r == nil {
		return nil, nil
	}
	adHoc, err := adHocInstruction(r)
	if err != nil {
		return nil, err
	}
	result := &record.JobResult{Denied: r.GetDenied(), DeniedReason: r.GetDeniedReason(), AdHoc: adHoc}
	if c := r.GetCorrections(); c != nil {
		result.Corrections = record.UserTask{
			Assignee: c.GetAssignee(), DueDate: c.GetDueDate(), FollowUpDate: c.GetFollowUpDate(), Priority: c.GetPriority(),
			CandidateUsers: c.GetCandidateUsers().GetValues(), CandidateGroups: c.GetCandidateGroups().GetValues(),
		}
		for _, attribute := range [...]struct {
			name  string
			given bool
		}{
			{record.TaskAssignee, c.Assignee != nil},
			{record.TaskDueDate, c.DueDate != nil},
			{record.TaskFollowUpDate, c.FollowUpDate != nil},
			{record.TaskCandidateUsers, c.CandidateUsers != nil},
			{record.TaskCandidateGroups, c.CandidateGroups != nil},
			{record.TaskPriority, c.Priority != nil},
		} {
			if attribute.given {
				result.Corrections.ChangedAttributes = append(result.Corrections.ChangedAttributes, attribute.name)
			}
		}
	}
	if !result.Denied && result.Corrections.ChangedAttributes == nil &&
		adHoc.ActivateElements == nil && !adHoc.CompletionConditionFulfilled && !adHoc.CancelRemainingInstances {
		return nil, nil
	}
	return result, checkTaskAttributes(&result.Corrections)
}
