package core_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

func (j journalTest) foundAfter(days int) bool {
	j.Helper()
	if err := j.Advance(time.Duration(days) * 24 * time.Hour); err != nil {
		j.Fatal(err)
	}
	found := j.member(1).core.Lookup(core.LookupRequest{TenantID: "t", API: "test", IdempotencyKey: "k"})
	bound := j.member(2).core.Lookup(core.LookupRequest{TenantID: "t", API: "alias", IdempotencyKey: "k"})
	if found.Found != bound.Found || found.Found && (len(found.Journal) == 0 || found.Variables.Len() == 0) {
		j.Errorf("the instance is kept in part: %+v; by its bound key: %t", found, bound.Found)
	}
	return found.Found
}

// newEndedJournalTest cancels the owner while it has an incident, and appends the named entries.
func newEndedJournalTest(t *testing.T, names ...string) journalTest {
	j := newJournalTest(t)
	j.must(2, -1, record.BoundKeyBind, &record.BoundKey{TenantID: "t", API: "alias", Key: "k", ProcessInstanceKey: j.owner})
	j.must(1, j.owner, record.JournalAppend, &record.Journal{Name: "stalled", Incident: "no progress"})
	j.must(1, j.owner, record.ProcessInstanceCancel, &record.ProcessInstance{})
	for _, name := range names {
		j.must(1, j.owner, record.JournalAppend, &record.Journal{Name: name})
	}
	return j
}

func TestAPinnedJournalExpiresOneRetentionAfterItIsUnpinned(t *testing.T) {
	j := newEndedJournalTest(t, record.JournalPin, "other")
	for _, days := range []int{90, 1, 400, 30} {
		if !j.foundAfter(days) {
			t.Fatal("a pinned journal has expired")
		}
	}
	j.must(1, j.owner, record.JournalAppend, &record.Journal{Name: record.JournalUnpin})
	if !j.foundAfter(89) || j.foundAfter(1) {
		t.Error("it does not expire 90 days after it was unpinned")
	}
}

func TestAJournalExpiresWithoutAPin(t *testing.T) {
	if j := newEndedJournalTest(t, "other"); !j.foundAfter(89) || j.foundAfter(1) {
		t.Error("it does not expire after 90 days")
	}
}

func TestOtherJobsAreJournaledOnceAfterASelectedJob(t *testing.T) {
	task := func(id, jobType, next string) string {
		return `<serviceTask id="` + id + `"><extensionElements><zeebe:taskDefinition type="` + jobType + `"/></extensionElements>` +
			`</serviceTask><sequenceFlow id="after_` + id + `" sourceRef="` + id + `" targetRef="` + next + `"/>`
	}
	head, _, _ := strings.Cut(loopModel, `<serviceTask`)
	j := journalTest{cluster: newCluster(t, 1)}
	j.deploy("loop.bpmn", head+task("w", "screen", "x")+task("x", "bank.pay", "y")+task("y", "own", "z")+task("z", "own", "e")+
		`<endEvent id="e"/></process></definitions>`)
	j.owner = j.create("k").Key
	for _, jobType := range []string{"screen", "bank.pay", "own", "own"} {
		batch := j.must(1, -1, record.JobBatchActivate, &record.JobBatch{
			Type: jobType, Worker: "w", Timeout: 1000, MaxJobsToActivate: 1, TenantIDs: []string{record.DefaultTenant},
		})
		j.must(1, batch.Value.(*record.JobBatch).JobKeys[0], record.JobComplete, &record.Job{})
	}
	want := []string{`CLIENT order 0 {"id":1}`, `JOB bank.pay 0 {}`, `RESULT bank.pay 2 {}`, `TASK own 0 {}`, `END COMPLETED 0 {}`}
	if got := j.entries(); !slices.Equal(got, want) {
		t.Errorf("the journal is\n%s", strings.Join(got, "\n"))
	}
}
