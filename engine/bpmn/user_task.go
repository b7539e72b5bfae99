package bpmn

import (
	"regexp"
	"strings"
	"time"

	"github.com/payhub/payhub/engine/feel"
)

// UserTaskJobType is the type of the jobs of user tasks.
const UserTaskJobType = "io.camunda.zeebe:userTask"

// TaskAttribute is an attribute of a user task, which its job carries as a header.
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
	m.needsFormat2(n, "<"+n.name+">")
	if n.extension("userTask") != nil || n.extension("taskListeners") != nil {
		m.fail(n, notYet, "Native user tasks (zeebe:userTask) and task listeners")
	} else if form := n.extension("formDefinition"); form != nil {
		checkFormDefinition(m, form)
	}
	for _, a := range taskAttributes {
		text := n.extensionValue(a.extension, a.name)
		m.parses(n, text)
		if _, ok := TaskDate(feel.String(text)); a.kind == DateAttribute && !ok && !strings.HasPrefix(text, "=") {
			m.fail(n, "Expected static value to be a valid DateTime String, but found '%s'.", text)
		}
	}
}

func buildUserTask(b *builder, n *node, e *Element) {
	e.Task = &TaskDefinition{Type: b.compile(UserTaskJobType), Retries: b.compile("1"), Headers: taskHeaders(n)}
	if key := n.extensionValue("formDefinition", "formKey"); key != "" {
		e.Task.Headers = append(e.Task.Headers, Header{"io.camunda.zeebe:formKey", key})
	}
	if form := n.extension("formDefinition"); form != nil && form.value("formId") != "" {
		e.Form = &LinkedForm{ID: b.compile(form.value("formId")), Binding: bindingOf(form), VersionTag: form.value("versionTag")}
	}
	for _, a := range taskAttributes {
		if text := n.extensionValue(a.extension, a.name); text != "" {
			e.Task.Attributes = append(e.Task.Attributes, TaskAttribute{a.name, a.kind, b.compile(text)})
		}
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
