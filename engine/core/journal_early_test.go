package core_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
)

func TestEarlyJobsAreJournaledIfTheRulesNameAHarmlessOne(t *testing.T) {
	task := func(id, jobType, next string) string {
		return `<serviceTask id="` + id + `"><extensionElements><zeebe:taskDefinition type="` + jobType + `"/></extensionElements>` +
			`</serviceTask><sequenceFlow id="after_` + id + `" sourceRef="` + id + `" targetRef="` + next + `"/>`
	}
	const end = `<endEvent id="e"/></process></definitions>`
	head, _, _ := strings.Cut(loopModel, `<serviceTask`)
	j := journalTest{cluster: newCluster(t, 1)}
	j.deploy("check.bpmn", strings.Replace(head, `"loop"`, `"check"`, 1)+task("w", "own", "e")+end)
	j.deploy("loop.bpmn", head+task("w", "lookup", "c")+
		`<callActivity id="c"><extensionElements><zeebe:calledElement processId="check"/></extensionElements></callActivity>`+
		`<sequenceFlow id="after_c" sourceRef="c" targetRef="x"/>`+task("x", "own", "y")+task("y", "bank.pay", "z")+task("z", "own", "e")+end)
	j.owner = j.try(-1, record.CreatedOnceCreate, &record.CreatedOnce{
		TenantID: "t", API: "test", IdempotencyKey: "k", BpmnProcessID: "loop", Version: -1,
		Extras: record.CreateExtras{JournalName: "order", Rules: record.JournalRules{JobTypes: []string{"bank.", "!lookup"}}},
	}).Key
	for _, jobType := range []string{"lookup", "own", "own", "bank.pay", "own"} {
		batch := j.must(1, -1, record.JobBatchActivate, &record.JobBatch{
			Type: jobType, Worker: "w", Timeout: 1000, MaxJobsToActivate: 1, TenantIDs: []string{record.DefaultTenant},
		})
		j.must(1, batch.Value.(*record.JobBatch).JobKeys[0], record.JobComplete, &record.Job{})
	}
	want := []string{
		`CLIENT order 0 {}`, `EARLY_TASK own 0 {"process":["check"]}`, `EARLY_TASK own 0 {"process":[]}`, `JOB bank.pay 0 {}`,
		`TASK own 0 {}`, `END COMPLETED 0 {}`,
	}
	if got := j.entries(); !slices.Equal(got, want) {
		t.Errorf("the journal is\n%s", strings.Join(got, "\n"))
	}
}
