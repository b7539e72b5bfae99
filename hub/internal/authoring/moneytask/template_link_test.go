package moneytask

import (
	"encoding/json"
	"encoding/xml"
	"testing"

	"github.com/payhub/payhub/flows"
)

// Camunda Modeler shows a task's form only if the task names the id and the version of its template.
func TestTheBuiltInMoneyTasksNameTheirTemplates(t *testing.T) {
	templates, err := Templates()
	if err != nil {
		t.Fatal(err)
	}
	type link struct {
		ID      string `xml:"modelerTemplate,attr"`
		Version int    `xml:"modelerTemplateVersion,attr"`
	}
	for _, flow := range flows.Payments() {
		var model struct {
			Tasks []struct {
				link
				Job struct {
					Type string `xml:"type,attr"`
				} `xml:"extensionElements>taskDefinition"`
			} `xml:"process>serviceTask"`
		}
		if err := xml.Unmarshal(flow.BPMN(), &model); err != nil || len(model.Tasks) == 0 {
			t.Fatalf("%s has %d tasks: %v", flow.File, len(model.Tasks), err)
		}
		for _, task := range model.Tasks {
			var want link
			if template := templates[task.Job.Type]; template != nil {
				if err := json.Unmarshal(template, &want); err != nil {
					t.Fatal(err)
				}
			}
			if task.link != want {
				t.Errorf("%s: the task %s names the template %v, want %v", flow.File, task.Job.Type, task.link, want)
			}
		}
	}
}
