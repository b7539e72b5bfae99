package moneytask

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

type object = map[string]any

// A diagram names the version of each template, and Camunda Modeler shows no form if that version is missing. So every version stays.
const (
	versionWithText  = 1
	versionWithLists = 2
)

// Templates returns the element templates for Camunda Modeler, by the name of their file without its extension. That is the job type for
// the latest version. Unlike those of connectors they offer no result expression and no retries, because the hub needs a money task's
// result and repeats its operations by itself.
func Templates() (map[string][]byte, error) {
	templates := map[string][]byte{}
	for _, t := range tasks() {
		if t.builtIn {
			continue
		}
		versions := map[string]int{string(t.step): versionWithText}
		if slices.ContainsFunc(t.fields(), field.hasChoices) {
			versions = map[string]int{string(t.step): versionWithLists, string(t.step) + ".v1": versionWithText}
		}
		for name, version := range versions {
			text, err := json.MarshalIndent(t.template(version), "", "  ")
			if err != nil {
				return nil, err
			}
			templates[name] = append(text, '\n')
		}
	}
	return templates, nil
}

func (t task) template(version int) object {
	properties := []object{{"type": "Hidden", "value": t.step, "binding": object{"type": "zeebe:taskDefinition", "property": "type"}}}
	if version == versionWithLists {
		properties = append(properties, entryProperty())
	}
	for _, f := range t.fields() {
		if version == versionWithLists && f.hasChoices() {
			properties = append(properties, f.listOrText()...)
		} else {
			properties = append(properties, f.property())
		}
	}
	if t.step == contract.StepDeliver {
		properties = append(properties, object{
			"id": HeaderReceived, "label": "Funds received", "type": "Dropdown", "optional": true,
			"description": "Yes in a flow for incoming payments, so that lint expects no reserve task",
			"choices":     []choice{{"No", ""}, {"Yes", "true"}},
			"binding":     object{"type": "zeebe:taskHeader", "key": HeaderReceived},
		})
	}
	if t.fact != "" {
		properties = append(properties, object{
			"id": "result", "label": "Result variable", "type": "String", "optional": true,
			"description": t.fact + " by default; a flow with several of these tasks gives each its own",
			"binding":     object{"type": "zeebe:output", "source": "=" + t.fact},
		})
	}
	return object{
		"name": t.title, "id": "payhub:" + string(t.step), "description": strings.ReplaceAll(t.text, "`", ""), "version": version,
		"category": object{"id": "payhub-money", "name": "payhub money tasks"}, "icon": object{"contents": iconOf(t.step)},
		"appliesTo": []string{"bpmn:Task"}, "elementType": object{"value": "bpmn:ServiceTask"}, "properties": properties,
	}
}

// property is a text field even for an amount, because Camunda's number field accepts no expression.
func (f field) property() object {
	target := contract.VarRequest + "." + f.name
	p := object{
		"id": target, "label": strings.ToUpper(f.name[:1]) + f.name[1:], "description": f.description, "type": "String", "feel": "optional",
		"binding": object{"type": "zeebe:input", "name": target},
	}
	if f.required {
		p["constraints"] = object{"notEmpty": true}
	} else {
		p["optional"] = true
	}
	return p
}

// choice is an entry of a list. An empty value leaves the input out.
type choice struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

var partyTypes = []choice{
	{"None", ""},
	{"Phone number (MSISDN)", "MSISDN"},
	{"Account id", "ACCOUNT_ID"},
	{"IBAN", "IBAN"},
	{"Email address", "EMAIL"},
	{"Personal id", "PERSONAL_ID"},
	{"Business", "BUSINESS"},
	{"Device", "DEVICE"},
	{"Alias", "ALIAS"},
}

// choices are the values of the fields that have only a few, by the field's name. The first one is the default.
var choices = map[string][]choice{
	"bearer":            {{"The payer, on top", ""}, {"The payee, who gets less", "PAYEE"}},
	"party.partyIdType": partyTypes,
	"payee.partyIdType": partyTypes,
	"wait":              {{"Continue at once", ""}, {"Wait for the outcome", "=true"}},
	"type":              {{"A confirmation", ""}, {"A one-time code", "otp"}},
	"side":              {{"The payer", ""}, {"The payee", "payee"}},
}

func (f field) hasChoices() bool { return choices[f.name] != nil }

// A list accepts no expression, so the property entry can replace a task's lists with text fields.
const (
	entry       = "entry"
	entryByList = ""
	entryByText = "text"
)

func entryProperty() object {
	return object{
		"id": entry, "label": "Enter choices", "type": "Dropdown", "optional": true, "value": entryByList,
		"choices": []choice{{"From lists", entryByList}, {"As text or expressions", entryByText}},
		"binding": object{"type": "zeebe:property", "name": "payhub." + entry},
	}
}

func (f field) listOrText() []object {
	text := f.property()
	list := maps.Clone(text)
	delete(list, "feel")
	delete(list, "description")
	list["id"], list["type"], list["choices"], list["value"] = f.name+".list", "Dropdown", choices[f.name], ""
	list["condition"] = object{"property": entry, "equals": entryByList}
	text["condition"] = object{"property": entry, "equals": entryByText}
	return []object{list, text}
}
