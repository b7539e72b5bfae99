package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// createdOnceExpire forgets an idempotency key whose instance ended longer ago than it is kept, unless its journal is still in use.
func createdOnceExpire(s *step.Step, command *record.Record) {
	once := s.View.CreatedOnceOf(command.Key)
	if once == nil || once.Expiry == 0 || once.Expiry > s.Now() {
		return
	}
	expired := *once
	expired.Variables = nil
	if until := keptUntil(s, once); until > s.Now() {
		expired.Expiry = until
		s.Emit(command.Key, record.CreatedOnceKept, &expired)
		return
	}
	s.Emit(command.Key, record.CreatedOnceExpired, &expired)
	if isAdded(s, s.Partition()) {
		s.Send(homeOf(s, once), command.Key, record.CreatedOnceRelease, &expired)
	}
}

// keptUntil is the earliest time at which the idempotency key of an ended instance may expire, together with its journal. While the
// journal is in use that is one retention from now, and the key is examined again then.
func keptUntil(s *step.Step, once *record.CreatedOnce) int64 {
	owner := once.ProcessInstanceKey
	head := s.View.JournalHead(owner)
	if head == nil {
		return once.Expiry
	}
	if j := step.JournalAt(s, owner); j.HasSteps() {
		if head.Settlement != 0 || !j.Closed() {
			return s.After(s.Retention())
		}
		return s.After(s.Retention()) - (s.Now() - s.View.JournalEntry(owner, head.Length).At)
	}
	for n := head.Length; n > 0; n-- {
		switch e := s.View.JournalEntry(owner, n); {
		case e.Kind == record.JournalEnd && e.At <= once.EndedAt:
			return once.Expiry
		case e.Kind == record.JournalEnd, e.Kind == record.JournalClient && e.Name == record.JournalUnpin:
			return s.After(s.Retention()) - (s.Now() - e.At)
		case e.Kind != record.JournalClient: // only an active instance makes the engine append, and its END has not followed yet
			return s.After(s.Retention())
		case e.Name == record.JournalPin:
			return s.After(s.Retention())
		}
	}
	return once.Expiry
}
