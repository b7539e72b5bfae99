package coretest

import (
	"fmt"
	"strings"
)

// userTask sends a command to the native user task of an element instance.
func (d *driver) userTask(e *ElementInstance) error {
	task := &Task{Verb: "complete", Target: e.Name, Value: d.one("", `{"variables":{"b":false,"own":1},"action":"approve"}`)}
	switch d.pick(8) {
	case 4:
		task.Verb, task.Value = "assign", d.one(`{"assignee":"bob"}`, `{"assignee":"ann"}`, "")
	case 5:
		task.Verb, task.Value = "claim", d.one(`{"assignee":"bob"}`, `{"assignee":"ann"}`)
	case 6:
		task.Verb, task.Value = "update", d.one(`{"priority":80,"changedAttributes":["priority"]}`, `{"candidateGroupsList":["k"],"changedAttributes":["candidateGroupsList","dueDate"]}`)
	case 7:
		task.Verb, task.Value = "set", d.one(`{"variables":{"a":1}}`, `{"variables":{"a":1},"updateSemantics":"LOCAL"}`)
	}
	return d.do(task)
}

// listenerResult completes the job of a task listener.
func (d *driver) listenerResult(j *Job) error {
	return d.do(&Task{Verb: "result", Target: j.Instance.Name, Value: d.one(
		"", "", `{"result":{"denied":true,"deniedReason":"no"}}`,
		`{"result":{"corrections":{"priority":1},"correctedAttributes":["priority"]}}`,
		`{"result":{"corrections":{"assignee":"cy","candidateUsersList":["u"]},"correctedAttributes":["assignee","candidateUsersList"]}}`,
	)})
}

// adHocResult completes the job of an ad-hoc sub-process.
func (d *driver) adHocResult(j *Job) error {
	members := d.one(d.adHocElements(j.Instance), d.adHocElements(j.Instance), `"isCompletionConditionFulfilled":true`)
	return d.do(&Task{Verb: "result", Target: j.Instance.Name, Value: fmt.Sprintf(
		`{"result":{"type":"AD_HOC_SUB_PROCESS",%s,"isCancelRemainingInstances":%v}}`, members, d.pick(4) == 3)})
}

func (d *driver) adHocActivation(e *ElementInstance) error {
	return d.do(&Task{Verb: "activate", Target: e.Name, Value: fmt.Sprintf(`{%s,"cancelRemainingInstances":%v}`, d.adHocElements(e), d.pick(4) == 3)})
}

// adHocElements chooses among the elements of an ad-hoc sub-process, whose ids follow from its own. The second may not exist.
func (d *driver) adHocElements(e *ElementInstance) string {
	var chosen []string
	for range 1 + d.pick(2) {
		chosen = append(chosen, fmt.Sprintf(`{"elementId":"%s-%d"}`, e.current, d.pick(4)/3))
	}
	return `"activateElements":[` + strings.Join(chosen, ",") + "]"
}
