package element

import (
	"strconv"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// settle is called right before a process instance ends. Unless the journal that the instance writes to is closed, it starts the
// settlement process in the same decision, so that an open journal is never without an instance.
func (x *Execution) settle(how string) {
	if x.Value.Origin&record.Journaled == 0 {
		return
	}
	j := step.JournalOf(x.Step, x.Key)
	if j == nil || !j.HasSteps() {
		return
	}
	j.MarkRestore()
	isSettlement := j.Owner() != x.Key
	// A settlement process that completes and leaves the journal open would do the same again, unless there is news.
	idle := isSettlement && how == record.InstanceCompleted && !j.Overtaken()
	if !idle && !j.Closed() && StartSettlement(x.Step, j) {
		return
	}
	if isSettlement {
		j.Append(record.JournalSettled, "", 0, nil)
	}
}

// StartSettlement starts the settlement process of a journal. It returns false if that process is not deployed.
func StartSettlement(s *step.Step, j *step.Journal) bool {
	definition := s.View.LatestDefinition(record.DefaultTenant, j.Steps.Settlement)
	if definition == nil || definition.Graph.Root().NoneStart == nil {
		return false
	}
	key := s.NextKey()
	root := RootValue(definition, key, record.Journaled)
	j.Append(record.JournalSettling, strconv.FormatInt(key, 10), 0, nil)
	SetLocal(s, root, key, j.Constants())
	s.FollowUp(key, record.ActivateElement, root)
	return true
}
