package rest

import (
	"encoding/json"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// completion is the body of POST /v2/jobs/{jobKey}/completion.
type completion struct {
	Variables  json.RawMessage `json:"variables"`
	Result     *jobResult      `json:"result"`
	LeaseToken unsupported     `json:"jobLeaseToken"`
	BusinessID unsupported     `json:"businessId"`
}

// jobResult denies or corrects the transition of a user task, or directs an ad-hoc sub-process. It means nothing for the job of an element.
type jobResult struct {
	Type         string  `json:"type"`
	Denied       *bool   `json:"denied"`
	DeniedReason *string `json:"deniedReason"`
	Corrections  struct {
		Assignee *string `json:"assignee"`
		changeset
	} `json:"corrections"`

	ActivateElements adHocElements `json:"activateElements"`
	Fulfilled        *bool         `json:"isCompletionConditionFulfilled"`
	CancelRemaining  *bool         `json:"isCancelRemainingInstances"`
}

func (r *jobResult) message() *gatewaypb.JobResult {
	if r == nil {
		return nil
	}
	c := &r.Corrections
	return &gatewaypb.JobResult{
		ActivateElements: r.ActivateElements.messages(), IsCompletionConditionFulfilled: r.Fulfilled, IsCancelRemainingInstances: r.CancelRemaining,
		Denied: r.Denied, DeniedReason: r.DeniedReason, Corrections: &gatewaypb.JobResultCorrections{
			Assignee: c.Assignee, DueDate: c.DueDate, FollowUpDate: c.FollowUpDate, Priority: c.Priority,
			CandidateUsers: stringList(c.CandidateUsers), CandidateGroups: stringList(c.CandidateGroups),
		},
	}
}

func stringList(values *[]string) *gatewaypb.StringList {
	if values == nil {
		return nil
	}
	return &gatewaypb.StringList{Values: *values}
}

func (a *api) completeJob(c *call) (any, error) {
	var body completion
	job, err := c.keyed("jobKey", &body)
	if err != nil {
		return nil, err
	}
	_, err = a.Engine.CompleteJob(c.Context(), &gatewaypb.CompleteJobRequest{JobKey: job, Variables: string(body.Variables), Result: body.Result.message()})
	return nil, err
}
