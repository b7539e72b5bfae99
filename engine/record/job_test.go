package record

import (
	"reflect"
	"testing"
)

func TestAJobResultSurvivesTheCodec(t *testing.T) {
	result := &JobResult{Denied: true, DeniedReason: "no", Corrections: UserTask{
		CandidateGroups: []string{"a"}, CandidateUsers: []string{}, ChangedAttributes: []string{TaskCandidateGroups}, TenantID: DefaultTenant,
	}}
	command := NewCommand(1, JobComplete, &Job{Result: result})
	got, err := DecodeRecord(command.Append(nil))
	if err != nil || !reflect.DeepEqual(got.Value.(*Job).Result, result) {
		t.Errorf("got %+v, %v", got.Value, err)
	}
}

func TestTheJobOfAnElementKeepsFormat1(t *testing.T) {
	c := NewEncoder(nil)
	(&Job{Type: "work"}).Fields(&c)
	if got := string(c.Bytes()[:5]); got != "\x04work" {
		t.Errorf("the job begins with %q", got)
	}
}
