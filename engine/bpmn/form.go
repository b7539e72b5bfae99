package bpmn

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/feel"
)

// Form is what the engine needs to know of a .form resource.
type Form struct {
	ID         string `json:"id"`
	VersionTag string `json:"versionTag"`
}

// ReadForm reads a form of the Camunda Modeler.
func ReadForm(resourceName string, resource []byte) (Form, error) {
	var form Form
	if err := json.Unmarshal(bytes.TrimPrefix(resource, []byte("\ufeff")), &form); err != nil {
		return form, fmt.Errorf("'%s': expected a JSON object with a string as its id: %w", resourceName, err)
	}
	if strings.TrimSpace(form.ID) == "" {
		return form, fmt.Errorf("'%s': Expected the form id to be present, but none given", resourceName)
	}
	return form, nil
}

// LinkedForm is a zeebe:formDefinition with a formId.
type LinkedForm struct {
	ID         *feel.Expression
	Binding    Binding
	VersionTag string
}

// checkFormDefinition applies the rules for the form of a user task. An external form is an externalReference for a native task and
// a formKey for a job.
func checkFormDefinition(m *model, n *node, native bool) {
	switch {
	case native && (n.value("formId") == "") == (n.value("externalReference") == ""):
		m.fail(n, "Exactly one of the attributes 'formId, externalReference' must be present and not blank for native user tasks")
	case !native && (n.value("formId") == "") == (n.value("formKey") == ""):
		m.fail(n, "Exactly one of the attributes 'formId, formKey' must be present and not blank")
	}
	m.parses(n, n.value("formId"))
	checkBinding(m, n)
}
