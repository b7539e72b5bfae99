package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// journalAppend appends a client's entry to the journal of a root instance, running or ended. A running called instance stands
// for its root.
func journalAppend(s *step.Step, command *record.Record) {
	v := command.Value.(*record.Journal)
	owner := command.Key
	if root := s.View.Root(owner); root != nil {
		owner = root.Key
	}
	owner = s.View.JournalOwner(owner)
	head := s.View.JournalHead(owner)
	if head == nil {
		s.Reject(command, record.NotFound, noJournal, command.Key)
		return
	}
	journal, kind := step.JournalAt(s, owner), record.JournalClient
	if v.Kind == record.JournalSignal && journal.HasSteps() {
		kind = record.JournalSignal
	}
	for n := head.Length; v.Unique && n > 0; n-- {
		if e := s.View.JournalEntry(owner, n); e.Kind == kind && e.Name == v.Name {
			s.Respond(owner, record.JournalExists, &record.Journal{ProcessInstanceKey: owner, Sequence: n, Kind: e.Kind, Name: e.Name, Variables: e.Variables})
			return
		}
	}
	if v.Sequence != 0 && v.Sequence != head.Length+1 {
		s.Reject(command, record.InvalidState, "Expected to append entry %d to the journal of process instance %d, but it has %d entries",
			v.Sequence, owner, head.Length)
		return
	}
	entry := &record.Journal{ProcessInstanceKey: owner, Sequence: head.Length + 1, Kind: kind, Name: v.Name, Variables: v.Variables}
	s.Emit(owner, record.JournalAppended, entry)
	if root := s.View.ElementInstance(owner); v.Incident != "" && root != nil && root.Active() {
		definition, _ := s.View.Element(root)
		s.Emit(s.NextKey(), record.IncidentCreated, &record.Incident{
			ErrorType: record.ErrorTypeUnknown, ErrorMessage: v.Incident, BpmnProcessID: definition.BpmnProcessID, ProcessDefinitionKey: definition.Key,
			ProcessInstanceKey: owner, ElementID: definition.BpmnProcessID, ElementInstanceKey: owner, JobKey: -1, VariableScopeKey: owner, TenantID: root.TenantID,
		})
	}
	if kind == record.JournalSignal {
		wake(s, journal)
	}
	s.Respond(owner, record.JournalAppended, entry)
}

const noJournal = "Expected to append to the journal of process instance %d, but no such journal was found"
