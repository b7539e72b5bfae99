package cluster

import (
	"context"
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
)

// queryTaskJob has a taskSearch as JSON. The response is the job's key.
const queryTaskJob = "task-job"

type taskSearch struct {
	Element  int64
	JobTypes string
}

// JobOfTask returns the key of the job that an element instance waits for, or 0 unless its type is among jobTypes. Those are patterns,
// as in a worker's command.
func JobOfTask(ctx context.Context, r Asker, element int64, jobTypes string) (job int64, err error) {
	body, _ := json.Marshal(taskSearch{element, jobTypes}) // a number and a string
	response, err := r.Query(ctx, record.PartitionOf(element), queryTaskJob, body)
	if err == nil {
		err = json.Unmarshal(response, &job)
	}
	return job, err
}

type taskCatalog interface {
	JobOfTask(element int64, jobTypes string) int64
}

func readTaskJob(catalog taskCatalog, body []byte) ([]byte, error) {
	var search taskSearch
	if err := json.Unmarshal(body, &search); err != nil {
		return nil, err
	}
	return json.Marshal(catalog.JobOfTask(search.Element, search.JobTypes))
}
