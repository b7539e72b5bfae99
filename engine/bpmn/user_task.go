package bpmn

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// UserTaskJobType is the type of the jobs of user tasks.
const UserTaskJobType = "io.camunda.zeebe:userTask"

// NativeTask is a user task with zeebe:userTask, which the engine manages itself.
type NativeTask struct {
	Headers    []Header
	Attributes []TaskAttribute
	Priority   *feel.Expression
	// ExternalForm is nil if the task has no externalReference.
	ExternalForm *feel.Expression
}

// MaxPriority is the highest priority of a user task; the lowest is 0.
const MaxPriority = 100

const defaultPriority = "50"

// TaskAttribute is an attribute of a user task. If the task runs as a job, it is a header.
type TaskAttribute struct {
	Name  string
	Kind  AttributeKind
	Value *feel.Expression
}

// AttributeKind is what a TaskAttribute evaluates to.
type AttributeKind uint8

// The kinds of attributes.
const (
	TextAttribute AttributeKind = iota
	ListAttribute
	DateAttribute
)

var taskAttributes = [...]struct {
	extension, name string
	kind            AttributeKind
}{
	{"assignmentDefinition", "assignee", TextAttribute},
	{"assignmentDefinition", "candidateGroups", ListAttribute},
	{"assignmentDefinition", "candidateUsers", ListAttribute},
	{"taskSchedule", "dueDate", DateAttribute},
	{"taskSchedule", "followUpDate", DateAttribute},
}

// extensionValue is an attribute of a zeebe extension element; empty if either is missing.
func (n *node) extensionValue(extension, attr string) string {
	if found := n.extension(extension); found != nil {
		return found.value(attr)
	}
	return ""
}

func checkUserTask(m *model, n *node) {
	if len(n.extensions("userTask")) > 1 {
		m.fail(n, exactlyOne+" when exists. Please check process definition XML and retain only one extension element.", "zeebe:userTask")
	}
	if form := n.extension("formDefinition"); form != nil {
		checkFormDefinition(m, form, n.extension("userTask") != nil)
	}
	for _, a := range taskAttributes {
		text := n.extensionValue(a.extension, a.name)
		m.parses(n, text)
		if _, ok := TaskDate(feel.String(text)); a.kind == DateAttribute && !ok && !strings.HasPrefix(text, "=") {
			m.fail(n, "Expected static value to be a valid DateTime String, but found '%s'.", text)
		}
	}
}

func checkPriority(m *model, n *node) {
	text := cmp.Or(n.value("priority"), defaultPriority)
	switch priority, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32); {
	case strings.HasPrefix(text, "="):
		m.parses(n, text)
	case err != nil:
		m.fail(n, "Expected static value to be a valid Number between 0 and 100, but found '%s'.", text)
	case priority < 0 || priority > MaxPriority:
		m.fail(n, "Priority must be a number between 0 and 100, but was '%s'.", text)
	}
}

func buildUserTask(b *builder, n *node, e *Element) {
	if form := n.extension("formDefinition"); form != nil && form.value("formId") != "" {
		e.Form = &LinkedForm{ID: b.compile(form.value("formId")), Binding: bindingOf(form), VersionTag: form.value("versionTag")}
	}
	var attributes []TaskAttribute
	for _, a := range taskAttributes {
		if text := n.extensionValue(a.extension, a.name); text != "" {
			attributes = append(attributes, TaskAttribute{a.name, a.kind, b.compile(text)})
		}
	}
	if n.extension("userTask") == nil {
		e.Task = &TaskDefinition{Type: b.compile(UserTaskJobType), Retries: b.compile("1"), Headers: taskHeaders(n), Attributes: attributes}
		if key := n.extensionValue("formDefinition", "formKey"); key != "" {
			e.Task.Headers = append(e.Task.Headers, Header{"io.camunda.zeebe:formKey", key})
		}
		return
	}
	priority := cmp.Or(strings.TrimSpace(n.extensionValue("priorityDefinition", "priority")), defaultPriority)
	e.UserTask = &NativeTask{Headers: taskHeaders(n), Attributes: attributes, Priority: b.compile(priority)}
	if reference := n.extensionValue("formDefinition", "externalReference"); reference != "" {
		e.UserTask.ExternalForm = b.compileUnchecked(reference)
	}
}

var zeroSeconds = regexp.MustCompile(`(T\d\d:\d\d):00([Z+-])`)

// TaskDate formats the due or follow-up date of a user task as Zeebe does, without seconds that are zero. Null and the empty
// string mean no date.
func TaskDate(v feel.Value) (date string, ok bool) {
	text, isText := timerText(v)
	if v.Kind() == feel.KindNull || isText && text == "" {
		return "", true
	}
	if d, isDateTime := v.AsDateTime(); isDateTime {
		text = withOffset(text)
		if _, name, named := strings.Cut(strings.TrimSuffix(text, "]"), "["); named {
			if rules, known := feel.ZoneRules(name); known {
				text = time.UnixMilli(d.UnixMilli(nil)).In(rules).Format(time.RFC3339Nano) + "[" + name + "]"
			}
		}
	}
	_, err := parseDate(text)
	return zeroSeconds.ReplaceAllString(text, "$1$2"), err == nil
}
