package process

import (
	"fmt"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/step"
)

const raiseFormat = "data format 2, but this cluster writes format 1. Upgrade every node, then run 'payhub cluster raise-format'"

// needsFormat2 is the problem of a resource that a cluster of format 1 cannot take.
func needsFormat2(resource, what string) error {
	return fmt.Errorf("'%s': %s needs %s", resource, what, raiseFormat)
}

// RejectInFormat1 rejects a command whose record a program of format 1 could not read from the log, and reports whether it did.
func RejectInFormat1(s *step.Step, requestID uint64, command *record.Record) bool {
	kind, reason := record.InvalidState, ""
	switch v := command.Value.(type) {
	case *record.DecisionEvaluation:
		kind, reason = record.NotFound, noDecision(v)+". Decisions need "
	case *record.Signal:
		reason = "Signals need "
	case *record.ConditionalEvaluation:
		reason = "Conditional events need "
	case *record.AdHocSubProcessInstruction:
		reason = "Ad-hoc sub-processes need "
	default:
		return false
	}
	step.RejectUnrecorded(s, requestID, *command, kind, reason+raiseFormat)
	return true
}
