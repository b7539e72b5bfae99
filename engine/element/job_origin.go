package element

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// noteSchedule gives the instance that a timer starts its due date, if one of its jobs needs that.
func noteSchedule(root *record.ProcessInstance, graph *bpmn.Process, due int64) {
	needsSchedule := func(e *bpmn.Element) bool {
		if e.Task == nil || e.Task.Type == nil {
			return false
		}
		jobType, _ := e.Task.Type.Static().AsString()
		return slices.Contains(record.ScheduledJobTypes(), jobType)
	}
	if slices.ContainsFunc(graph.Elements, needsSchedule) {
		root.Origin |= record.Scheduled
		root.BusinessID = time.UnixMilli(due).UTC().Format(time.RFC3339Nano)
	}
}

// withOrigin replaces [record.OriginVariable] among the variables of a job.
func withOrigin(s *step.Step, job *record.Job, variables record.Document) record.Document {
	b := builderWithout(variables, record.OriginVariable)
	root := s.View.Root(job.ProcessInstanceKey)
	if root == nil {
		return b.Document()
	}
	origin := record.JobOrigin{Root: root.Key}
	if root.Origin&record.Scheduled != 0 {
		origin.ScheduledAt = root.BusinessID
	}
	if once := s.View.CreatedOnceOf(root.Key); once != nil {
		origin.TenantID, origin.API, origin.Key = once.TenantID, once.API, once.IdempotencyKey
	}
	text, _ := json.Marshal(origin) // It has only strings and a number.
	b.Add(record.OriginVariable, 0, text)
	return b.Document()
}

// withLocals replaces [record.LocalsVariable] among the variables of a job.
func withLocals(s *step.Step, job *record.Job, variables record.Document) record.Document {
	names := []string{}
	for e := range s.View.StoredVariables(job.ElementInstanceKey).Each {
		names = append(names, e.Name)
	}
	text, _ := json.Marshal(names) // Strings always marshal.
	b := builderWithout(variables, record.LocalsVariable)
	b.Add(record.LocalsVariable, 0, text)
	return b.Document()
}
