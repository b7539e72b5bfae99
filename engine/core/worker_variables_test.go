package core_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestAWorkerSetsVariablesOnlyAtTheTaskOfItsJob(t *testing.T) {
	t.Run("plain", func(t *testing.T) { checkWorkersVariables(t, "") })
	t.Run("mapped", func(t *testing.T) { checkWorkersVariables(t, `<zeebe:output source="=out" target="out"/>`) })
}

func checkWorkersVariables(t *testing.T, outputs string) {
	j := journalTest{cluster: newCluster(t, 3)}
	j.deploy("loop.bpmn", strings.Replace(loopModel, "</zeebe:ioMapping>", outputs+"</zeebe:ioMapping>", 1))
	j.owner = j.create("k").Key
	batch := j.must(1, -1, record.JobBatchActivate, &record.JobBatch{
		Type: "bank.pay", Worker: "w", Timeout: 1000, MaxJobsToActivate: 1, TenantIDs: []string{record.DefaultTenant},
	}).Value.(*record.JobBatch)
	job, task := batch.JobKeys[0], batch.Jobs[0].ElementInstanceKey
	for types, want := range map[string]int64{"bank.*": job, "mail.send": 0, "!bank.pay\n*": 0} {
		if got := j.member(1).core.JobOfTask(task, types); got != want {
			t.Errorf("for a worker of %q, the task has the job %d", types, got)
		}
	}
	isRejected := func(scope int64, variables string) bool {
		got := j.try(job, record.VariableDocumentUpdate, &record.VariableDocument{ScopeKey: scope, Variables: j.document(variables)})
		return got.IsRejection()
	}
	if j.member(1).core.JobOfTask(j.owner, "*") != 0 || !isRejected(j.owner, `{"a":1}`) || !isRejected(task, `{"price":1}`) {
		t.Error("the worker can reach its instance, or a constant")
	}
	if isRejected(task, `{"a":1}`) {
		t.Error("the worker cannot set a variable")
	}
	if isRejected(task, `{"out":"done"}`) != (outputs != "") {
		t.Error("a protected variable must pass exactly if the job's completion could set it")
	}
	j.must(1, job, record.JobComplete, &record.Job{Variables: j.document(`{"out":"later"}`)})
	if !isRejected(task, `{"a":2}`) {
		t.Error("the worker can set variables after its job")
	}
}

func TestTheKeysOfAnAPIAreListedByTenant(t *testing.T) {
	j := newJournalTest(t)
	for _, key := range [][3]string{{"t", "rows", "1"}, {"t", "rows", "22"}, {"t", "rowsx", "3"}, {"other", "rows", "4"}, {"u", "a", "5"}} {
		j.try(-1, record.CreatedOnceCreate, &record.CreatedOnce{
			TenantID: key[0], API: key[1], IdempotencyKey: key[2], BpmnProcessID: "loop", Version: -1, Variables: j.document(`{"price":7}`),
		})
	}
	got, err := j.member(1).core.KeysOfAPI("rows")
	slices.Sort(got["t"])
	if want := map[string][]string{"t": {"1", "22"}, "other": {"4"}}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v and %v", got, err)
	}
}
