package coretest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Task is a command around a user task or an ad-hoc sub-process. Target is an element instance or, for "result", a job. The command counts as accepted
// when it is not rejected at once: task listeners delay the response, and the records show the outcome.
//
//	task assign|claim|update|complete INSTANCE [{members of a USER_TASK record}]
//	task set INSTANCE {members of a VARIABLE_DOCUMENT record}
//	task result JOB {members of a JOB record}
//	task activate INSTANCE {members of an AD_HOC_SUB_PROCESS_INSTRUCTION record}
type Task struct{ Verb, Target, Value string }

func (*Task) verb() string { return "task" }

func readTask(a *arguments, value string) Command {
	return &Task{Verb: a.next("a verb"), Target: a.next("an instance"), Value: value}
}

// Record returns the value type, the intent and the value of the command for the key that the runner found.
func (t *Task) Record(key int64) (valueType, intent string, value map[string]any) {
	d := json.NewDecoder(strings.NewReader(cmp.Or(t.Value, "{}")))
	d.UseNumber()
	_ = d.Decode(&value) // the parser has checked it
	switch t.Verb {
	case "result":
		return "JOB", "COMPLETE", value
	case "activate":
		value["adHocSubProcessInstanceKey"] = key
		return "AD_HOC_SUB_PROCESS_INSTRUCTION", "ACTIVATE", value
	case "set":
		value["scopeKey"] = key
		return "VARIABLE_DOCUMENT", "UPDATE", value
	}
	value["userTaskKey"] = key
	return "USER_TASK", strings.ToUpper(t.Verb), value
}

func (r *Runner) taskKey(t *Task) (int64, error) {
	if t.Verb == "result" {
		return r.worker(t.Target)
	}
	key, err := r.Model.InstanceKey(t.Target)
	if e := r.Model.byKey[key]; e != nil && t.Verb != "set" && t.Verb != "activate" {
		key = cmp.Or(e.userTask, unknownKey)
	}
	return key, err
}

// taskIsOpen reports whether the instance's native user task is in no transition.
func (e *ElementInstance) taskIsOpen() bool {
	return !strings.HasSuffix(e.lastTask.Intent, "ING") && e.lastTask.Intent != "CORRECTED"
}

var unset = []string{`""`, "[]", "{}", "-1", "null"}

// userTask shows the members of each event that differ from those of the event before.
func (m *Model) userTask(r *Record) {
	instance := m.instance(r)
	instance.userTask, m.names[r.Key] = r.Key, "user task of "+instance.Name
	changed := map[string]any{}
	for _, name := range []string{
		"assignee", "candidateGroupsList", "candidateUsersList", "dueDate", "followUpDate", "priority", "formKey",
		"externalFormReference", "customHeaders", "variables", "action", "changedAttributes", "deniedReason",
	} {
		before := instance.lastTask
		if now := encode(r.Value[name]); before != nil && now != encode(before.Value[name]) || before == nil && !slices.Contains(unset, now) {
			changed[name] = r.Value[name]
		}
	}
	instance.lastTask = r
	m.entry("jobs", r.Key, m.names[r.Key]).add("%s%s", intent(r), when(len(changed) > 0, " %s", m.Text(object(changed))))
}

// listener names the kind of a listener's job; it is empty for other jobs.
func listener(r *Record) string {
	if !strings.HasSuffix(r.Text("jobKind"), "_LISTENER") {
		return ""
	}
	return fmt.Sprintf(" %s %s", r.Text("jobKind"), r.Text("jobListenerEventType"))
}
