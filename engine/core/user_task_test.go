package core_test

import (
	"cmp"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/coretest"
	"github.com/payhub/payhub/engine/record"
)

// taskCommand makes the record of a task step.
func taskCommand(key int64, c *coretest.Task) (record.Record, error) {
	valueType, intent, value := c.Record(key)
	text, _ := json.Marshal(map[string]any{"valueType": valueType, "intent": intent, "recordType": "COMMAND", "value": value})
	read, _, err := record.ReadEnvelope(text)
	if job, ok := read.Value.(*record.Job); ok {
		var v struct {
			Result struct {
				record.JobResult
				CorrectedAttributes                                        []string
				ActivateElements                                           []record.AdHocElement
				IsCompletionConditionFulfilled, IsCancelRemainingInstances bool
			}
		}
		err = errors.Join(err, json.Unmarshal([]byte(cmp.Or(c.Value, "{}")), &v))
		v.Result.Corrections.ChangedAttributes = v.Result.CorrectedAttributes
		v.Result.AdHoc = record.AdHocSubProcessInstruction{
			ActivateElements: v.Result.ActivateElements, CompletionConditionFulfilled: v.Result.IsCompletionConditionFulfilled,
			CancelRemainingInstances: v.Result.IsCancelRemainingInstances,
		}
		job.Result = &v.Result.JobResult
	}
	if err != nil {
		return read, err
	}
	return record.NewCommand(key, read.Intent, read.Value), nil
}

// runSteps runs the steps of a scenario, separated by semicolons, and returns the id of the last step's request.
func runSteps(t *testing.T, r *coretest.Runner, steps string) uint64 {
	t.Helper()
	script, err := coretest.ParseScript("steps", "scenario s\n"+strings.ReplaceAll(steps, ";", "\n"))
	if err == nil {
		_, err = r.Run(script.Scenarios[0], false)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r.Backend.(*backend).request
}

func checkedRunner(t *testing.T) (*coretest.Runner, *backend) {
	t.Helper()
	b := &backend{checked: true}
	r, err := coretest.NewRunner(b, testdata+"/models")
	if err != nil {
		t.Fatal(err)
	}
	return r, b
}

func TestTaskCommandsGetTheirResponseAfterTheListeners(t *testing.T) {
	const deny = `task result task {"result":{"denied":true,"deniedReason":"no"}}`
	for _, c := range []struct{ command, then, want string }{
		{`task assign task {"assignee":"ann"}`, "complete task; complete task", "ASSIGNED"},
		{`task set task {"variables":{"a":1}}`, "complete task; complete task", "UPDATED"},
		{`task complete task`, "complete task; complete task", "COMPLETED"},
		{`task claim task {"assignee":"ann"}`, deny, "CLAIM Assignment of the User Task with key '<user task of task#1>' was denied by Task Listener. Reason to deny: 'no'"},
		{`task complete task`, "complete task;" + deny, "COMPLETE Completion of the User Task with key '<user task of task#1>' was denied by Task Listener. Reason to deny: 'no'"},
		{`task set task {"variables":{"a":1}}`, deny, "UPDATE Variable update for user task instance with key '<task#1>' was denied by Task Listener. Reason to deny: 'no'"},
		{`task update task`, "cancel task_listeners", "UPDATE Expected to finish the transition of user task with key '<user task of task#1>', but the task was canceled"},
	} {
		r, b := checkedRunner(t)
		request := runSteps(t, r, `deploy task_listeners.bpmn; create task_listeners {"key":"k"};`+c.command)
		if _, early := b.answers[request]; early {
			t.Errorf("%s: a response came before the listeners", c.command)
		}
		runSteps(t, r, c.then)
		response := b.answers[request]
		if got := strings.TrimSpace(response.IntentName() + " " + r.Model.Text(response.RejectionReason)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.command, got, c.want)
		}
	}
}

func TestAVariableResolvesTheIncidentOfACancelingListener(t *testing.T) {
	r, _ := checkedRunner(t)
	runSteps(t, r, `deploy task_listeners_expression.bpmn; create task_listeners_expression {"n":"n"}; complete task; complete task;
		cancel task_listeners_expression; set task {"x":"x"}; resolve task; complete task`)
	if got := r.Section("elements")[0]; !strings.HasSuffix(got, "terminated") {
		t.Errorf("got %s", got)
	}
}

func TestAModificationEndsAnInstanceAfterItsCancelingListener(t *testing.T) {
	r, _ := checkedRunner(t)
	runSteps(t, r, `deploy listeners_scopes.bpmn; create listeners_scopes {"key":"k"};
		modify listeners_scopes terminate task terminate other; complete task`)
	if got := r.Section("elements")[0]; !strings.HasSuffix(got, "terminated") {
		t.Errorf("got %s", got)
	}
}

func TestTheListenerOfAJournaledTaskIsNoIntent(t *testing.T) {
	j := journalTest{cluster: newCluster(t, 1, "listeners_task.bpmn")}
	j.owner = j.try(-1, record.CreatedOnceCreate, &record.CreatedOnce{
		API: "test", IdempotencyKey: "k", BpmnProcessID: "listeners_task", Version: -1,
		Extras: record.CreateExtras{JournalName: "order", Rules: record.JournalRules{JobTargets: []string{"out"}}},
	}).Key
	if got := j.entries(); len(got) != 1 {
		t.Errorf("got %q", got)
	}
}
