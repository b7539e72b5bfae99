package process

import (
	"slices"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// rejectProtected rejects a command that sets a variable which the rules of the instance's journal protect, and reports whether it did.
func rejectProtected(s *step.Step, command *record.Record, processInstance int64, variables record.Document) (rejected bool) {
	j := step.JournalOf(s, processInstance)
	if j == nil {
		return false
	}
	variables.Each(func(e record.Entry) bool {
		rejected = slices.Contains(j.Protected, e.Name) || slices.Contains(j.Constant, e.Name) || element.IsFact(s, processInstance, e.Name)
		if rejected {
			s.Reject(command, record.InvalidArgument, "Expected to set variable '%s' of process instance %d, but it is protected by the instance's journal",
				e.Name, processInstance)
		}
		return !rejected
	})
	return rejected
}
