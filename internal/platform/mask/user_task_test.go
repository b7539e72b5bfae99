package mask_test

import (
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/platform/mask"
)

func TestUserTaskRecordsAreMasked(t *testing.T) {
	m, err := mask.New(mask.Options{Fields: []string{"msisdn"}, Patterns: mask.Patterns, Key: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	variables, _ := record.ParseDocument([]byte(`{"msisdn":"0700000111","approved":true}`))
	task := &record.UserTask{Assignee: "amina@bank.example", CandidateGroups: []string{"reviewers"}, Variables: variables}
	got := string(m.JSON(record.AppendEnvelope(nil, &record.Record{ValueType: record.UserTaskValue, Value: task}, 1, "")))
	if strings.Contains(got, "0700000111") || !strings.Contains(got, "amina") || !strings.Contains(got, "reviewers") {
		t.Errorf("got %s", got)
	}
}
