package instances

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/hub/internal/cli/kit"
)

// formComponent is a Camunda form, or a group or field in one.
type formComponent struct {
	Type, Key, Path string
	Disabled        bool
	Validate        struct{ Required bool }
	Conditional     struct{ Hide string }
	Components      []formComponent
}

// checkTaskForm fails if a task would be completed without a required field of its form. The engine does not read forms.
func checkTaskForm(ctx context.Context, a *kit.App, task, vars string) error {
	const what = "task complete"
	given, err := kit.ReadVariables(what, vars)
	if err != nil {
		return err
	}
	form, data, err := readTaskForm(ctx, a, task)
	if err != nil { // a completion needs neither an operations store nor the permission to query it
		fmt.Fprintln(a.Err, "payhub: warning: the task's form was not checked: "+err.Error())
		return nil
	}
	maps.Copy(data, given)
	if missing := form.missing("", data); len(missing) > 0 {
		return kit.Usage(what, "the task's form requires "+strings.Join(missing, ", "), "set each field with --vars, or pass --ignore-form")
	}
	return nil
}

// readTaskForm returns the form of a task, which is empty if it has none, and the variables that the form is prefilled with.
func readTaskForm(ctx context.Context, a *kit.App, task string) (form formComponent, data kit.Variables, err error) {
	const what = "read the form"
	path, data := "/user-tasks/"+task, kit.Variables{}
	var deployed struct{ Schema string }
	err = a.CallHTTP(ctx, what, kit.HTTPCall{Method: http.MethodGet, Path: "/v2" + path + "/form"}, &deployed)
	if err != nil || deployed.Schema == "" {
		return form, data, err
	}
	if err := json.Unmarshal([]byte(deployed.Schema), &form); err != nil {
		return form, nil, err
	}
	visible, _, err := searchV2[struct{ Name, Value string }](ctx, a, what, path+"/variables", nil, 1000, "")
	for _, v := range visible {
		value, err := feel.FromJSON([]byte(v.Value))
		if err != nil { // it is masked
			value = feel.String(v.Value)
		}
		data[v.Name] = value
	}
	return form, data, err
}

// missing lists the required fields that are shown and have no value. prefix is the path of the groups around the component.
func (c formComponent) missing(prefix string, data kit.Variables) (fields []string) {
	if c.Disabled || c.Type == "dynamiclist" || c.hidden(data) {
		return nil
	}
	if c.Validate.Required && c.Key != "" && c.isEmpty(valueAt(data, prefix+c.Key)) {
		fields = append(fields, prefix+c.Key)
	}
	if c.Path != "" {
		prefix += c.Path + "."
	}
	for _, child := range c.Components {
		fields = append(fields, child.missing(prefix, data)...)
	}
	return fields
}

func (c formComponent) hidden(data kit.Variables) bool {
	condition, err := feel.Compile(c.Conditional.Hide)
	if err != nil {
		return false
	}
	value, _ := condition.Eval(kit.CurrentEnv(), data) // a failure gives null, which hides nothing
	hidden, _ := value.AsBool()
	return hidden
}

func (c formComponent) isEmpty(value feel.Value) bool {
	text := string(value.AppendJSON(nil))
	if c.Type == "checkbox" {
		return text != "true"
	}
	return slices.Contains([]string{"null", `""`, "[]"}, text)
}

// valueAt follows a dotted path; the result is null if there is no such value.
func valueAt(data kit.Variables, path string) feel.Value {
	names := strings.Split(path, ".")
	value := data[names[0]]
	for _, name := range names[1:] {
		object, ok := value.AsContext()
		if !ok {
			return feel.Null
		}
		value, _ = object.Get(name)
	}
	return value
}
