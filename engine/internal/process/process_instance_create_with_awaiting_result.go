package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// processInstanceCreateWithAwaitingResult starts an instance whose caller is answered when it
// has completed.
func processInstanceCreateWithAwaitingResult(s *step.Step, command *record.Record) {
	v := *command.Value.(*record.ProcessInstanceCreation)
	v.RequestID = s.RequestID()
	create(s, command, &v, record.ResultAwaited)
}
