package step

import (
	"slices"
	"strings"

	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// HasStepTypes reports whether StepTypes would list any. Most models have such a task themselves, and no other model is read then.
func HasStepTypes(view *state.View, definition *state.Definition, prefix string) bool {
	for _, e := range definition.Graph.Elements {
		if _, isStep := stepType(e, prefix); isStep {
			return true
		}
	}
	return len(StepTypes(view, definition, prefix)) > 0
}

// stepType returns the static job type of an element, and reports whether it has the prefix.
func stepType(e *bpmn.Element, prefix string) (jobType string, isStep bool) {
	if e.Task == nil || e.Task.Type == nil {
		return "", false
	}
	jobType, _ = e.Task.Type.Static().AsString()
	return jobType, strings.HasPrefix(jobType, prefix)
}

// StepTypes lists the job types with a prefix in a model, and in the latest versions of the processes that it calls by a static id.
func StepTypes(view *state.View, definition *state.Definition, prefix string) []string {
	var types []string
	models := []*state.Definition{definition}
	visited := []string{definition.BpmnProcessID}
	for i := 0; i < len(models); i++ {
		for _, e := range models[i].Graph.Elements {
			jobType, isStep := stepType(e, prefix)
			if isStep && !slices.Contains(types, jobType) {
				types = append(types, jobType)
			}
			if e.Called == nil || e.Called.ProcessID == nil {
				continue
			}
			id, _ := e.Called.ProcessID.Static().AsString()
			if slices.Contains(visited, id) {
				continue
			}
			visited = append(visited, id)
			if called := view.LatestDefinition(record.DefaultTenant, id); called != nil {
				models = append(models, called)
			}
		}
	}
	return types
}

// possibleSteps returns the variables of a RESTORED entry. An owner that has ended runs no more steps of its own.
func possibleSteps(j *Journal) record.Document {
	view := j.step.View
	owner := view.ElementInstance(j.owner)
	if owner == nil {
		return nil
	}
	list := []byte("[")
	for i, jobType := range StepTypes(view, view.Definition(owner.ProcessDefinitionKey), j.Steps.JobTypePrefix) {
		if i > 0 {
			list = append(list, ',')
		}
		list = record.AppendJSONString(list, jobType)
	}
	var variables record.Builder
	variables.Add("steps", 0, append(list, ']'))
	return variables.Document()
}
