package element

import (
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/record"
)

// jobHeaders are the headers of the element's job: those of the model and, for a user task, its evaluated attributes and form.
func (x *Execution) jobHeaders() (record.Document, *Failure) {
	static := x.Definition.Headers(x.Element)
	if len(x.Element.Task.Attributes) == 0 && x.Element.Form == nil {
		return static, nil
	}
	var b record.Builder
	static.Each(func(e record.Entry) bool {
		b.Set(e.Name, 0, e.Value)
		return true
	})
	for _, a := range x.Element.Task.Attributes {
		evaluate := x.evalText
		switch a.Kind {
		case bpmn.ListAttribute:
			evaluate = x.evalNames
		case bpmn.DateAttribute:
			evaluate = x.evalDate
		}
		text, failure := evaluate(a.Value)
		if failure != nil {
			return nil, failure
		}
		if text != "" {
			b.Set("io.camunda.zeebe:"+a.Name, 0, record.AppendJSONString(nil, text))
		}
	}
	if x.Element.Form != nil {
		form, failure := x.linkedForm()
		if failure != nil {
			return nil, failure
		}
		b.Set("io.camunda.zeebe:formKey", 0, fmt.Appendf(nil, `"%d"`, form.FormKey))
	}
	return b.Document(), nil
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

// evalNames evaluates a list of strings, or splits a static value at its commas, and returns it as JSON.
func (x *Execution) evalNames(e *feel.Expression) (string, *Failure) {
	value, failure := eval(x.Step, e, x.seen(x.Key))
	if failure != nil {
		return "", failure
	}
	names, isList := value.AsList()
	switch {
	case e.IsStatic():
		for name := range strings.SplitSeq(e.Text(), ",") {
			names = append(names, feel.String(strings.TrimSpace(name)))
		}
	case !isList:
		return "", wrongType(x.Step, e, "'ARRAY'", value)
	case slices.ContainsFunc(names, func(v feel.Value) bool { return v.Kind() != feel.KindString }):
		return "", &Failure{Type: record.ErrorTypeExtractValue, Message: fmt.Sprintf("Expected result of the expression '%s' to be 'ARRAY' "+
			"containing 'STRING' items, but was 'ARRAY' containing at least one non-'STRING' item.", e.Source())}
	}
	return string(feel.List(names...).AppendJSON(nil)), nil
}

// evalDate evaluates a due or follow-up date; empty means none.
func (x *Execution) evalDate(e *feel.Expression) (string, *Failure) {
	value, failure := eval(x.Step, e, x.seen(x.Key))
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
