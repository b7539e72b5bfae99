package element

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/record"
)

// jobHeaders are the headers of the element's job: those of the model, and a user task's attributes or a service task's links.
func (x *Execution) jobHeaders() (record.Document, *Failure) {
	static := x.Definition.Headers(x.Element)
	if len(x.Element.Task.Links) > 0 {
		return x.withLinkedResources(static)
	}
	if len(x.Element.Task.Attributes) == 0 && x.Element.Form == nil {
		return static, nil
	}
	task, failure := x.evalAttributes(x.Element.Task.Attributes)
	if failure != nil {
		return nil, failure
	}
	task.CustomHeaders = static
	return attributeHeaders(task).Document(), nil
}

// attributeHeaders are the custom headers of a user task and those of its attributes that are set.
func attributeHeaders(task *record.UserTask) *record.Builder {
	b := builderWith(task.CustomHeaders)
	setTaskHeader(b, "assignee", task.Assignee)
	setTaskHeader(b, "candidateGroups", listText(task.CandidateGroups))
	setTaskHeader(b, "candidateUsers", listText(task.CandidateUsers))
	setTaskHeader(b, "dueDate", task.DueDate)
	setTaskHeader(b, "followUpDate", task.FollowUpDate)
	if task.FormKey > 0 {
		setTaskHeader(b, "formKey", strconv.FormatInt(task.FormKey, 10))
	}
	return b
}

func setTaskHeader(b *record.Builder, name, value string) {
	if value != "" {
		b.Set(record.TaskHeaderPrefix+name, 0, record.AppendJSONString(nil, value))
	}
}

// listText is a list as JSON; empty for nil.
func listText(names []string) string {
	if names == nil {
		return ""
	}
	items := make([]feel.Value, len(names))
	for i, name := range names {
		items[i] = feel.String(name)
	}
	return string(feel.List(items...).AppendJSON(nil))
}

// evalAttributes evaluates the assignment, schedule and linked form of a user task.
func (x *Execution) evalAttributes(attributes []bpmn.TaskAttribute) (task *record.UserTask, failure *Failure) {
	task = &record.UserTask{FormKey: -1}
	for _, a := range attributes {
		switch a.Name {
		case "assignee":
			task.Assignee, failure = x.evalText(a.Value)
		case "candidateGroups":
			task.CandidateGroups, failure = x.evalNames(a.Value)
		case "candidateUsers":
			task.CandidateUsers, failure = x.evalNames(a.Value)
		case "dueDate":
			task.DueDate, failure = x.evalDate(a.Value)
		case "followUpDate":
			task.FollowUpDate, failure = x.evalDate(a.Value)
		}
		if failure != nil {
			return nil, failure
		}
	}
	if x.Element.Form != nil {
		form, failure := x.linkedForm()
		if failure != nil {
			return nil, failure
		}
		task.FormKey = form.FormKey
	}
	return task, nil
}

// evalNativeTask evaluates all attributes of a native user task.
func (x *Execution) evalNativeTask() (*record.UserTask, *Failure) {
	native := x.Element.UserTask
	task, failure := x.evalAttributes(native.Attributes)
	if failure == nil && native.ExternalForm != nil {
		task.ExternalFormReference, failure = x.evalText(native.ExternalForm)
	}
	if failure == nil {
		task.Priority, failure = x.evalPriority(native.Priority)
	}
	if failure == nil {
		failure = x.fixDistinct(task)
	}
	if failure != nil {
		return nil, failure
	}
	task.CustomHeaders = headerDocument(native.Headers)
	return task, nil
}

func headerDocument(headers []bpmn.Header) record.Document {
	var b record.Builder
	for _, h := range headers {
		b.Set(h.Key, 0, record.AppendJSONString(nil, h.Value))
	}
	return b.Document()
}

func (x *Execution) evalPriority(e *feel.Expression) (int32, *Failure) {
	priority, failure := x.evalInt(e, x.Key)
	if failure != nil {
		return 0, failure
	}
	if value, _ := x.eval(e, x.seen(x.Key)); !e.IsStatic() && !isWhole(value) {
		return 0, &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf(
			"Expected result of the expression '%s' to be an integer, but was a decimal.", e.Source())}
	}
	if priority < 0 || priority > bpmn.MaxPriority {
		return 0, &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf("Expected priority to be in the range [0,100] but was '%d'.", priority)}
	}
	return int32(priority), nil
}

func isWhole(number feel.Value) bool {
	_, fraction, _ := strings.Cut(string(number.AppendJSON(nil)), ".")
	return strings.Trim(fraction, "0") == ""
}

// linkedForm finds the version of a form that the user task is bound to.
func (x *Execution) linkedForm() (*record.Form, *Failure) {
	id, failure := x.evalText(x.Element.Form.ID)
	if failure != nil {
		return nil, failure
	}
	binding, tag := x.Element.Form.Binding, x.Element.Form.VersionTag
	form := x.View.FindForm(x.Value.TenantID, id, func(f *record.Form) bool { return x.binds(binding, tag, f.VersionTag, f.DeploymentKey) })
	if form != nil {
		return form, nil
	}
	message := fmt.Sprintf("Expected to find a form with id '%s', but no form with this id is found, at least a form with this id should "+
		"be available. To resolve the Incident please deploy a form with the same id", id)
	if binding != bpmn.BindingLatest {
		message = x.notBound("use a", "form", id, binding, tag)
	}
	return nil, &Failure{Type: record.ErrorTypeFormNotFound, Message: message}
}

// evalNames evaluates a list of strings, or splits a static value at its commas. The result is not nil.
func (x *Execution) evalNames(e *feel.Expression) ([]string, *Failure) {
	names := []string{}
	if e.IsStatic() {
		for name := range strings.SplitSeq(e.Text(), ",") {
			names = append(names, strings.TrimSpace(name))
		}
		return names, nil
	}
	value, failure := x.eval(e, x.seen(x.Key))
	if failure != nil {
		return nil, failure
	}
	items, isList := value.AsList()
	if !isList {
		return nil, wrongType(x.Step, e, "'ARRAY'", value)
	}
	for _, item := range items {
		name, isText := item.AsString()
		if !isText {
			return nil, &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf("Expected result of the expression '%s' to be 'ARRAY' "+
				"containing 'STRING' items, but was 'ARRAY' containing at least one non-'STRING' item.", e.Source())}
		}
		names = append(names, name)
	}
	return names, nil
}

// evalDate evaluates a due or follow-up date; empty means none.
func (x *Execution) evalDate(e *feel.Expression) (string, *Failure) {
	value, failure := x.eval(e, x.seen(x.Key))
	if failure != nil {
		return "", failure
	}
	date, ok := bpmn.TaskDate(value)
	if ok {
		return date, nil
	}
	if text, isText := value.AsString(); isText {
		return "", &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf("Invalid date-time format '%s' for expression '%s'.", text, e.Source())}
	}
	return "", wrongType(x.Step, e, "one of '[DATE_TIME, STRING]'", value)
}
