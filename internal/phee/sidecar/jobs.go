package sidecar

import (
	"encoding/json"
	"maps"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/payhub/payhub/engine/gatewaypb"
)

// activeJobs are the jobs that the connector works on, each until its report or its timeout. It is safe for concurrent use.
//
// A completion repeats the variables that were set on its task, because the hub reads a job's flags from its result. The flow has them
// anyway, so a job that is missing here can only leave its payment in doubt.
type activeJobs struct {
	mu               sync.Mutex
	byKey, byElement map[int64]*activeJob
}

type activeJob struct {
	element int64
	timeout *time.Timer
	// variables are those that the connector has set on the job's task.
	variables map[string]json.RawMessage
}

func newActiveJobs() *activeJobs {
	return &activeJobs{byKey: map[int64]*activeJob{}, byElement: map[int64]*activeJob{}}
}

func (a *activeJobs) add(jobs []*pb.ActivatedJob, timeout time.Duration) {
	for _, activated := range jobs {
		key := activated.GetKey()
		a.remove(key)
		a.mu.Lock()
		job := &activeJob{element: activated.GetElementInstanceKey(), variables: map[string]json.RawMessage{}}
		job.timeout = time.AfterFunc(timeout, func() { a.remove(key) })
		a.byKey[key], a.byElement[job.element] = job, job
		a.mu.Unlock()
	}
}

func (a *activeJobs) remove(key int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if job := a.byKey[key]; job != nil {
		job.timeout.Stop()
		delete(a.byKey, key)
		delete(a.byElement, job.element)
	}
}

// set adds variables to the job of an element instance.
func (a *activeJobs) set(element int64, variables string) error {
	given, err := decode(variables)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if job := a.byElement[element]; job != nil {
		maps.Copy(job.variables, given)
	}
	return nil
}

// result returns the variables that were set on a job, overwritten by those of its completion.
func (a *activeJobs) result(key int64, completion string) (string, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	job := a.byKey[key]
	if job == nil || len(job.variables) == 0 {
		return completion, nil
	}
	given, err := decode(completion)
	if err != nil {
		return "", err
	}
	maps.Copy(job.variables, given)
	merged, err := json.Marshal(job.variables)
	return string(merged), err
}

func decode(text string) (variables map[string]json.RawMessage, _ error) {
	if text != "" && json.Unmarshal([]byte(text), &variables) != nil {
		return nil, status.Error(codes.InvalidArgument, "the variables are not a JSON object")
	}
	return variables, nil
}
