package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// RejectWithoutSteps rejects a command that would open a journal with steps where that is not possible, and reports whether it did.
// Clients use the rejection to choose between two kinds of start, so it is not written to the log.
func RejectWithoutSteps(s *step.Step, requestID uint64, command *record.Record) bool {
	v, ok := command.Value.(*record.CreatedOnce)
	if !ok || v.Extras.Rules.Steps.JobTypePrefix == "" {
		return false
	}
	reason := whyNoSteps(s.View, v)
	if reason != "" {
		step.RejectUnrecorded(s, requestID, *command, record.InvalidState, reason)
	}
	return reason != ""
}

func whyNoSteps(view *state.View, v *record.CreatedOnce) string {
	// A process that is not deployed is rejected as for any other creation.
	definition := view.LatestDefinition(record.DefaultTenant, v.BpmnProcessID)
	if v.Version > 0 {
		definition = view.DefinitionVersion(record.DefaultTenant, v.BpmnProcessID, v.Version)
	}
	prefix := v.Extras.Rules.Steps.JobTypePrefix
	if definition != nil && !step.HasStepTypes(view, definition, prefix) {
		return "Expected process '" + v.BpmnProcessID + "' to have a task of a type '" + prefix + "*', but it has none"
	}
	return ""
}
