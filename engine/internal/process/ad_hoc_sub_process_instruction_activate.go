package process

import (
	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// adHocSubProcessInstructionActivate activates elements of an ad-hoc sub-process for a client.
func adHocSubProcessInstructionActivate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.AdHocSubProcessInstruction)
	e := s.View.ElementInstance(v.AdHocSubProcessInstanceKey)
	isAdHoc := false
	if e != nil {
		_, at := s.View.Element(e)
		isAdHoc = at.AdHoc != nil
	}
	if !isAdHoc {
		s.Reject(command, record.NotFound, "Expected to activate activities for ad-hoc sub-process but no ad-hoc sub-process instance found with key '%d'.",
			v.AdHocSubProcessInstanceKey)
		return
	}
	if !element.Waits(s, e.Key) {
		s.Reject(command, record.InvalidState, "Expected to activate activities for ad-hoc sub-process with key '%d', but it is not active.", e.Key)
		return
	}
	if kind, reason := element.CheckAdHocInstruction(s, e, v); reason != "" {
		s.Reject(command, kind, "%s", reason)
		return
	}
	element.InstructAdHoc(s, e, v)
	s.Respond(e.Key, record.AdHocSubProcessInstructionActivated, v)
}
