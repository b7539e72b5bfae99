package workload

import (
	"encoding/json"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/engine/internal/sim/check"
	"github.com/payhub/payhub/engine/record"
)

// largeAmount is the smallest amount that size.dmn sends to a reviewer.
const largeAmount = 25

// review runs an instance with a decision, an inclusive gateway, listeners and a user task. Half of them are migrated while they run.
func (u *Users) review(t *task) {
	amount := t.rng.IntN(100)
	t.what = "create"
	u.create(t.Name(), reviewProcess, map[string]any{"amount": amount, "joined": 0}, func(instance int64) {
		t.what = "review"
		if t.rng.IntN(2) == 0 {
			u.w.After(t.rng.Int64N(1_000), func() { u.migrate(instance) })
		}
		u.w.After(t.rng.Int64N(4_000), func() { u.approve(t, instance) })
		u.end(t.Name(), func(found check.Found) {
			var result struct {
				Joined   int
				Approved bool
			}
			got := found.Variables.AppendJSON(nil)
			if err := json.Unmarshal(got, &result); err != nil || result.Joined != 1 || result.Approved != (amount >= largeAmount) {
				u.desk.Complain(check.RuleResult, fmt.Sprintf("the review of %d in instance %d ended with %s", amount, instance, got))
			}
			u.done(t)
		})
	})
}

// approve completes the instance's user task once a listener has reported it. The engine rejects that while a listener runs.
func (u *Users) approve(t *task, instance int64) {
	again := func(record.Record) { u.w.After(4*pause, func() { u.approve(t, instance) }) }
	switch key, known := u.userTasks[instance]; {
	case t.what == over:
	case !known:
		again(record.Record{})
	default:
		u.insist(record.PartitionOf(key), key, record.UserTaskComplete, &record.UserTask{
			UserTaskKey: key, FormKey: -1, TenantID: record.DefaultTenant, Variables: document(map[string]any{"approved": true}),
		}, again)
	}
}

// migrate moves an instance to the copy of its process. A rejection is a valid result: the instance may have ended, or be in a listener.
func (u *Users) migrate(instance int64) {
	v := &record.ProcessInstanceMigration{ProcessInstanceKey: instance, TargetProcessDefinitionKey: u.migrationTarget}
	for _, id := range []string{"work", "review", "join", "work_to_join", "review_to_join", "reminder", "remind"} {
		v.MappingInstructions = append(v.MappingInstructions, record.MappingInstruction{SourceElementID: id, TargetElementID: id})
	}
	u.insist(record.PartitionOf(instance), instance, record.ProcessInstanceMigrationMigrate, v, func(answer record.Record) {
		if !answer.IsRejection() {
			u.migrated++
		}
	})
}

// listen notes the user task of a task listener's job.
func (u *Users) listen(job *record.Job) {
	header, _ := job.CustomHeaders.Get(record.TaskHeaderPrefix + "userTaskKey")
	text, _ := strconv.Unquote(string(header.Value))
	if key, err := strconv.ParseInt(text, 10, 64); err == nil { // an execution listener has none
		u.userTasks[job.ProcessInstanceKey] = key
	}
}
