package core_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

var (
	ann = record.Actor{Name: "ann", ID: "idp#1"}
	bob = record.Actor{Name: "bob", ID: "idp#2"}
)

// signing is an instance whose tasks a and b are open at once.
type signing struct {
	*testing.T
	b       *backend
	records []record.Record
}

func signature(id, extensions string) string {
	return fmt.Sprintf(`<sequenceFlow id="to_%[1]s" sourceRef="s" targetRef="%[1]s"/><userTask id="%[1]s"><extensionElements><z:userTask/>`+
		`<z:taskHeaders><z:header key="distinct" value="signatures"/></z:taskHeaders>%[2]s</extensionElements></userTask>`, id, extensions)
}

const signatories = `<z:assignmentDefinition candidateGroups="signatories"/>`

func startSigning(t *testing.T, elements, others string) *signing {
	b, answer := deployed(t, `<process id="p" isExecutable="true"><startEvent id="s"/>`+elements+`</process>`+others)
	if answer.Rejection != "" {
		t.Fatal(answer.Reason)
	}
	s := &signing{T: t, b: b}
	s.send(-1, record.ProcessInstanceCreationCreate, &record.ProcessInstanceCreation{
		BpmnProcessID: "p", Version: -1, ProcessDefinitionKey: -1, TenantID: record.DefaultTenant,
	})
	return s
}

// send returns the reason of a rejection.
func (s *signing) send(key int64, intent record.Intent, value record.Value) (rejection string) {
	command := core.Command{RequestID: 1, Record: record.NewCommand(key, intent, value)}
	out := s.b.core.Decide(core.Input{Now: s.b.now, Commands: []core.Command{command}})
	s.b.store.Apply(out.Batch.Rows)
	s.b.core.Committed(out.Batch)
	s.records = append(s.records, out.Batch.Records...)
	for _, response := range out.Responses {
		rejection += response.Record.RejectionReason
	}
	return rejection
}

// latest returns the key of an element's latest user task or job.
func (s *signing) latest(kind record.ValueType, element string) (key int64) {
	for _, r := range s.records {
		task, isTask := r.Value.(*record.UserTask)
		job, isJob := r.Value.(*record.Job)
		if r.ValueType == kind && (isTask && task.ElementID == element || isJob && job.ElementID == element) {
			key = r.Key
		}
	}
	return key
}

func (s *signing) complete(element string, by record.Actor, groups ...string) string {
	return s.send(s.latest(record.UserTaskValue, element), record.UserTaskComplete, &record.UserTask{
		Actor: by, UserID: by.ID, UserGroups: groups, Request: record.TaskRequest{User: by.Name},
	})
}

func (s *signing) want(got, part string) {
	s.Helper()
	if !strings.Contains(got, part) || part == "" && got != "" {
		s.Errorf("got %q, want %q", got, part)
	}
}

func (s *signing) exported() string {
	var text []byte
	for _, r := range s.records {
		switch v := r.Value.(type) {
		case *record.Variables:
			text = v.Document.AppendJSON(text)
		case *record.Incident:
			text = append(text, v.ErrorMessage...)
		}
	}
	return string(text)
}

func TestDistinctTasksCompareNamesAndSubjects(t *testing.T) {
	s := startSigning(t, signature("a", signatories)+signature("b", signatories), "")
	s.want(s.complete("a", ann, "signatories"), "")
	s.want(s.complete("b", ann, "signatories"), "needs a different user")
	s.want(s.complete("b", record.Actor{Name: "anne", ID: ann.ID}, "signatories"), "needs a different user")
	s.want(s.complete("b", record.Actor{Name: "ann"}, "signatories"), "needs a different user")
	s.want(s.complete("b", record.Actor{}), "only a signed-in user")
	s.want(s.complete("b", bob, "signatories"), "")
}

func TestDistinctTasksCoverCalledProcesses(t *testing.T) {
	const call = `<sequenceFlow id="to_c" sourceRef="s" targetRef="c"/>` +
		`<callActivity id="c"><extensionElements><z:calledElement processId="called"/></extensionElements></callActivity>`
	called := `<process id="called" isExecutable="true"><startEvent id="t"/>` +
		strings.Replace(signature("a", signatories), `sourceRef="s"`, `sourceRef="t"`, 1) + `</process>`
	s := startSigning(t, call+signature("b", signatories), called)
	s.want(s.complete("a", ann, "signatories"), "")
	s.want(s.complete("b", ann, "signatories"), "needs a different user")
}

func TestAUserCannotCompleteTwoDistinctTasksWhileTheirListenersRun(t *testing.T) {
	const heard = signatories + `<z:taskListeners><z:taskListener eventType="completing" type="check"/></z:taskListeners>`
	s := startSigning(t, signature("a", heard)+signature("b", heard), "")
	finishListener := func(element string) string {
		return s.send(s.latest(record.JobValue, element), record.JobComplete, &record.Job{TenantID: record.DefaultTenant})
	}
	s.want(s.complete("a", ann, "signatories"), "")
	s.want(s.complete("b", ann, "signatories"), "")
	s.want(finishListener("a"), "")
	s.want(finishListener("b"), "needs a different user")
	s.want(s.complete("b", bob, "signatories"), "")
	s.want(finishListener("b"), "")
}

func TestADistinctTaskThatCannotHoldItsRuleIsAnIncident(t *testing.T) {
	s := startSigning(t, signature("a", ""), "")
	s.want(s.exported(), "no assignee and no candidates")
}

func TestCompletedByReadsNoVariable(t *testing.T) {
	const task = `<sequenceFlow id="f" sourceRef="s" targetRef="a"/><userTask id="a"><extensionElements><z:userTask/><z:ioMapping>` +
		`<z:output source='=[completedBy("a"), completedBy("s"), completedBy("missing"), completedBy]' target="read"/>` +
		`</z:ioMapping></extensionElements></userTask><sequenceFlow id="again" sourceRef="a" targetRef="a"/>`
	own, err := record.ParseDocument([]byte(`{"completedBy":"eve"}`))
	if err != nil {
		t.Fatal(err)
	}
	s := startSigning(t, task, "")
	s.send(s.latest(record.UserTaskValue, "a"), record.UserTaskComplete, &record.UserTask{Actor: ann, Variables: own})
	s.want(s.exported(), `"read":["ann",null,null,"eve"]`)
	s.complete("a", record.Actor{})
	s.want(s.exported(), `"read":[null,null,null,null]`)
}
