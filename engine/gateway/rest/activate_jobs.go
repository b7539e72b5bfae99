package rest

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/payhub/payhub/engine/gatewaypb"
	"google.golang.org/grpc"
)

// activation is the body of POST /v2/jobs/activation. Times are ms.
type activation struct {
	Type           string   `json:"type"`
	Worker         string   `json:"worker"`
	Timeout        long     `json:"timeout"`
	MaxJobs        int32    `json:"maxJobsToActivate"`
	FetchVariables []string `json:"fetchVariable"`
	RequestTimeout long     `json:"requestTimeout"`
	Tenants        []tenant `json:"tenantIds"`
	// TenantFilter changes nothing, because every caller is assigned to the engine's only tenant.
	TenantFilter string      `json:"tenantFilter"`
	WithLease    unsupported `json:"withLease"`
}

// activated is its answer.
type activated struct {
	Jobs []activatedJob `json:"jobs"`
}

// activatedJob is a job that a worker has from now on, until the deadline.
type activatedJob struct {
	Key               int64           `json:"jobKey,string"`
	Type              string          `json:"type"`
	DefinitionID      string          `json:"processDefinitionId"`
	DefinitionVersion int32           `json:"processDefinitionVersion"`
	DefinitionKey     int64           `json:"processDefinitionKey,string"`
	InstanceKey       int64           `json:"processInstanceKey,string"`
	ElementID         string          `json:"elementId"`
	ElementKey        int64           `json:"elementInstanceKey,string"`
	CustomHeaders     json.RawMessage `json:"customHeaders"`
	Worker            string          `json:"worker"`
	Retries           int32           `json:"retries"`
	Deadline          int64           `json:"deadline"` // ms since the epoch
	Variables         json.RawMessage `json:"variables"`
	Tenant            string          `json:"tenantId"`
	Kind              string          `json:"kind"`
	ListenerEvent     string          `json:"listenerEventType"`
	Tags              []string        `json:"tags"`
	UserTask          *listenedTask   `json:"userTask,omitempty"`
}

// listenedTask is the user task of a task listener's job.
type listenedTask struct {
	Key               int64    `json:"userTaskKey,string"`
	Action            string   `json:"action"`
	Assignee          string   `json:"assignee,omitempty"`
	CandidateGroups   []string `json:"candidateGroups"`
	CandidateUsers    []string `json:"candidateUsers"`
	ChangedAttributes []string `json:"changedAttributes"`
	DueDate           string   `json:"dueDate,omitempty"`
	FollowUpDate      string   `json:"followUpDate,omitempty"`
	FormKey           int64    `json:"formKey,string,omitempty"`
	Priority          int32    `json:"priority"`
}

func listenedTaskOf(t *gatewaypb.UserTaskProperties) *listenedTask {
	if t == nil {
		return nil
	}
	return &listenedTask{
		Key: t.GetUserTaskKey(), Action: t.GetAction(), Assignee: t.GetAssignee(), CandidateGroups: list(t.GetCandidateGroups()),
		CandidateUsers: list(t.GetCandidateUsers()), ChangedAttributes: list(t.GetChangedAttributes()), DueDate: t.GetDueDate(),
		FollowUpDate: t.GetFollowUpDate(), FormKey: t.GetFormKey(), Priority: t.GetPriority(),
	}
}

// activateJobs leases jobs, all in one answer. It waits for some as the gRPC call does.
func (a *api) activateJobs(c *call) (any, error) {
	var body activation
	if err := c.read(&body); err != nil {
		return nil, err
	}
	if body.MaxJobs < 1 {
		return nil, invalid("maxJobsToActivate is %d, expected 1 or more", body.MaxJobs)
	}
	if !slices.Contains([]string{"", "PROVIDED", "ASSIGNED"}, body.TenantFilter) {
		return nil, invalid("tenantFilter is %q, expected PROVIDED or ASSIGNED", body.TenantFilter)
	}
	ctx, leave := context.WithCancel(c.Context())
	defer leave()
	defer context.AfterFunc(a.Ending, leave)()
	jobs := collector{ctx: ctx}
	err := a.Engine.ActivateJobs(&gatewaypb.ActivateJobsRequest{
		Type: body.Type, Worker: body.Worker, Timeout: int64(body.Timeout), MaxJobsToActivate: body.MaxJobs,
		FetchVariable: body.FetchVariables, RequestTimeout: int64(body.RequestTimeout),
	}, &jobs)
	if err != nil && len(jobs.found) == 0 && a.Ending.Err() == nil {
		return nil, err
	}
	return activated{list(jobs.found)}, nil // what was leased before an error must reach the worker
}

// collector is the stream of an ActivateJobs call. The call uses Context and Send alone.
type collector struct {
	grpc.ServerStream
	ctx   context.Context
	found []activatedJob
}

// Context implements grpc.ServerStream.
func (s *collector) Context() context.Context { return s.ctx }

// Send implements grpc.ServerStreamingServer.
func (s *collector) Send(response *gatewaypb.ActivateJobsResponse) error {
	for _, j := range response.GetJobs() {
		s.found = append(s.found, activatedJob{
			Key: j.GetKey(), Type: j.GetType(), DefinitionID: j.GetBpmnProcessId(), DefinitionVersion: j.GetProcessDefinitionVersion(),
			DefinitionKey: j.GetProcessDefinitionKey(), InstanceKey: j.GetProcessInstanceKey(), ElementID: j.GetElementId(),
			ElementKey: j.GetElementInstanceKey(), CustomHeaders: document(j.GetCustomHeaders()), Worker: j.GetWorker(), Retries: j.GetRetries(),
			Deadline: j.GetDeadline(), Variables: document(j.GetVariables()), Tenant: j.GetTenantId(), Kind: j.GetKind().String(),
			ListenerEvent: j.GetListenerEventType().String(), Tags: list(j.GetTags()), UserTask: listenedTaskOf(j.GetUserTask()),
		})
	}
	return nil
}
