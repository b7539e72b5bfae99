package element

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// secretInputsHeader tells a worker which secret references in a job's variables were written by the model's author
// (docs/tutorials/write-a-connector.md). It is a header because callers can set any variable, and no header.
const secretInputsHeader = "secretInputs"

// maxSecretScopes bounds how many enclosing scopes and call activities are searched for references.
const maxSecretScopes = 16

// withSecretInputs returns the headers of a job that is being activated. They are unchanged unless a mapping puts a secret
// reference into the job's variables. A header that the author wrote takes precedence.
func withSecretInputs(s *step.Step, job *record.Job) record.Document {
	if _, written := job.CustomHeaders.Get(secretInputsHeader); written {
		return job.CustomHeaders
	}
	var variables feel.Templates
	for _, e := range scopesWithSecrets(s.View, job.ElementInstanceKey) {
		definition, element := s.View.Element(e)
		if element.Parent == nil {
			variables = outputTemplates(definition.Graph, variables)
		}
		for i, m := range element.Inputs {
			variables = variables.Set(m.Target, mappingTemplates(s, m, variables, mappingScope{s.View, e, element.Inputs, i}))
		}
	}
	inputs := map[string][]string{}
	for _, t := range variables {
		if strings.Contains(t.Text, "secrets.") {
			at := "/" + strings.Join(t.Path, "/")
			inputs[at] = append(inputs[at], t.Text)
		}
	}
	if len(inputs) == 0 {
		return job.CustomHeaders
	}
	text, _ := json.Marshal(inputs) // strings always marshal, and keys are sorted
	b := builderWith(job.CustomHeaders)
	b.Add(secretInputsHeader, 0, record.AppendJSONString(nil, string(text)))
	return b.Document()
}

// scopesWithSecrets returns an element instance and those that contain or call it, outermost first. It returns nil if
// none of their models mentions a secret.
func scopesWithSecrets(view *state.View, key int64) (chain []*state.ElementInstance) {
	mentioned := false
	for key > 0 && len(chain) < maxSecretScopes {
		e := view.ElementInstance(key)
		if e == nil {
			break
		}
		mentioned = mentioned || view.Definition(e.ProcessDefinitionKey).MentionsSecrets
		if !mentioned && e.ParentElementInstanceKey <= 0 {
			return nil
		}
		if chain, key = append(chain, e), e.FlowScopeKey; key <= 0 {
			key = e.ParentElementInstanceKey
		}
	}
	if !mentioned {
		return nil
	}
	slices.Reverse(chain)
	return chain
}

// outputTemplates adds the references that any output mapping of a process may have put into its variables. Document order
// is not execution order, so it repeats until a pass adds nothing.
func outputTemplates(process *bpmn.Process, variables feel.Templates) feel.Templates {
	for pass, before := 0, -1; pass < 4 && len(variables) > before; pass++ {
		before = len(variables)
		for _, element := range process.Elements {
			if len(element.Outputs) == 0 {
				continue
			}
			local := variables
			for _, m := range element.Inputs {
				local = local.Set(m.Target, mappingTemplates(nil, m, local, nil))
			}
			for _, m := range element.Outputs {
				value := mappingTemplates(nil, m, local, nil)
				if slices.ContainsFunc(value, func(t feel.Template) bool { return strings.Contains(t.Text, "secrets.") }) {
					variables = variables.Add(m.Target, value)
				}
				local = local.Set(m.Target, value)
			}
		}
	}
	return variables
}

func mappingTemplates(s *step.Step, m bpmn.Mapping, variables feel.Templates, values feel.Scope) feel.Templates {
	switch {
	case m.Source == nil:
		return nil
	case values == nil:
		return m.Source.Templates(variables, nil, nil)
	}
	return m.Source.Templates(variables, &s.Env, values)
}

// mappingScope has the variables as input mapping number at saw them: without the targets of that and later mappings.
type mappingScope struct {
	view     *state.View
	instance *state.ElementInstance
	inputs   []bpmn.Mapping
	at       int
}

// Lookup implements feel.Scope.
func (m mappingScope) Lookup(name string) (feel.Value, bool) {
	scope := m.instance.Key
	if slices.IndexFunc(m.inputs, func(in bpmn.Mapping) bool { return in.Target[0] == name }) >= m.at {
		scope = m.instance.FlowScopeKey
	}
	return variableScope{view: m.view, scope: scope}.Lookup(name)
}
