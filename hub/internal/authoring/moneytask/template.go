package moneytask

import (
	"encoding/json"
	"strings"

	"github.com/payhub/payhub/flows/contract"
)

type object = map[string]any

// Templates returns the element templates for Camunda Modeler, by job type. Unlike those of connectors they offer no result mapping
// and no retries, because the hub needs a money task's result and repeats its operations by itself.
func Templates() (map[string][]byte, error) {
	templates := map[string][]byte{}
	for _, t := range tasks() {
		if t.builtIn {
			continue
		}
		text, err := json.MarshalIndent(t.template(), "", "  ")
		if err != nil {
			return nil, err
		}
		templates[string(t.step)] = append(text, '\n')
	}
	return templates, nil
}

func (t task) template() object {
	properties := []object{{"type": "Hidden", "value": t.step, "binding": object{"type": "zeebe:taskDefinition", "property": "type"}}}
	for _, f := range t.fields() {
		properties = append(properties, f.property())
	}
	if t.step == contract.StepDeliver {
		properties = append(properties, object{
			"id": HeaderReceived, "label": "Funds received", "type": "String", "optional": true,
			"description": "true in a flow for incoming payments, so that lint expects no reserve task",
			"binding":     object{"type": "zeebe:taskHeader", "key": HeaderReceived},
		})
	}
	return object{
		"name": t.title, "id": "payhub:" + string(t.step), "description": strings.ReplaceAll(t.text, "`", ""), "version": 1,
		"category":  object{"id": "payhub-money", "name": "payhub money tasks"},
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
