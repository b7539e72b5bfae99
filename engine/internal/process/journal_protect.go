package process

import (
	"slices"

	"github.com/payhub/payhub/engine/element"
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// rejectProtected rejects a command that sets a variable which the rules of the instance's journal protect, and reports whether it did.
func rejectProtected(s *step.Step, command *record.Record, processInstance int64, variables record.Document) bool {
	j := step.JournalOf(s, processInstance)
	return j != nil && rejectListed(s, command, processInstance, variables, slices.Concat(j.Protected, j.Constant))
}

// rejectConstant is rejectProtected for a worker, which may set the results of jobs.
func rejectConstant(s *step.Step, command *record.Record, processInstance int64, variables record.Document) bool {
	j := step.JournalOf(s, processInstance)
	return j != nil && rejectListed(s, command, processInstance, variables, j.Constant)
}

func rejectListed(s *step.Step, command *record.Record, processInstance int64, variables record.Document, names []string) (rejected bool) {
	variables.Each(func(e record.Entry) bool {
		rejected = slices.Contains(names, e.Name) || element.IsFact(s, processInstance, e.Name)
		if rejected {
			s.Reject(command, record.InvalidArgument, "Expected to set variable '%s' of process instance %d, but it is protected by the instance's journal",
				e.Name, processInstance)
		}
		return !rejected
	})
	return rejected
}
