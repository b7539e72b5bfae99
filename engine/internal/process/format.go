package process

import (
	"fmt"
	"strings"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

const raiseFormat = "data format 2, but this cluster writes format 1. Upgrade every node, then run 'payhub cluster raise-format'"

// needsFormat2 is the problem of a resource that a cluster of format 1 cannot take.
func needsFormat2(resource, what string) error {
	return fmt.Errorf("'%s': %s needs %s", resource, what, raiseFormat)
}

// checkFormat3 fails if a resource has something that needs data format 3, named by what, and the cluster does not write it yet.
func checkFormat3(s *step.Step, resource, what string) error {
	if what == "" || s.View.Format() >= 3 {
		return nil
	}
	return fmt.Errorf("'%s': %s needs data format 3, but this cluster writes format %d. Upgrade every node, then run "+
		"'payhub cluster raise-format'", resource, what, s.View.Format())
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
	case *record.UserTask:
		kind, reason = record.NotFound, fmt.Sprintf(noUserTask, strings.ToLower(command.IntentName()), command.Key)+". User tasks need "
	case *record.Job:
		if v.Result != nil { // there are no listeners, and the job of an element ignores a result
			plain := *v
			plain.Result, command.Value = nil, &plain
		}
		return false
	case *record.Journal:
		kind, reason = record.NotFound, "Journals need "
	case *record.CreatedOnce: // the gateway has learned of format 2 before this partition
		plain := *v
		plain.Extras, command.Value = record.CreateExtras{}, &plain
		return false
	case *record.ResourceDeletion:
		reason = "Deleting a resource needs "
	case *record.ProcessInstanceMigration:
		reason = "Migrating a process instance needs "
	case *record.ProcessInstanceCreation:
		if !v.HasInstructions() {
			return false
		}
		reason = "Start and runtime instructions need "
	default:
		return false
	}
	step.RejectUnrecorded(s, requestID, *command, kind, reason+raiseFormat)
	return true
}
