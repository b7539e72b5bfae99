package process

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"

	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// createdOnceCreate starts an instance unless its idempotency key (tenant, API, caller's id) is
// known: then the first answer is given again, or, for another body, the command refused.
func createdOnceCreate(s *step.Step, command *record.Record) {
	v := command.Value.(*record.CreatedOnce)
	if known := s.View.CreatedOnce(v.TenantID, v.API, v.IdempotencyKey); known != nil {
		if known.State == record.InstanceMoving { // the target may still decline, so not even a conflict is certain
			s.Respond(-1, record.CreatedOnceMoving, known)
			return
		}
		if !bytes.Equal(known.BodyHash, v.BodyHash) {
			s.Reject(command, record.AlreadyExists, "Expected to create an instance once for idempotency key '%s' of API '%s', "+
				"but the key was used with another body", v.IdempotencyKey, v.API)
			return
		}
		s.Respond(known.ProcessInstanceKey, record.CreatedOnceRepeated, known)
		return
	}
	definition := startableOnce(s, command, v)
	if definition == nil {
		return
	}
	if mayMove(s, v) {
		move(s, definition, v)
		return
	}
	created := startOnce(s, definition, v)
	if v.Extras.IsZero() {
		s.Respond(created.ProcessInstanceKey, record.CreatedOnceCreated, created)
		return
	}
	for _, c := range v.Extras.Companions {
		createCompanion(s, &c)
	}
	s.Respond(created.ProcessInstanceKey, record.CreatedOnceExtended, created)
}

// startableOnce is [startable] for a creation with its companions and its settlement process.
func startableOnce(s *step.Step, command *record.Record, v *record.CreatedOnce) *state.Definition {
	definition := startable(s, command, record.DefaultTenant, v.ProcessDefinitionKey, v.BpmnProcessID, v.Version)
	if definition == nil {
		return nil
	}
	for _, c := range v.Extras.Companions {
		if startable(s, command, record.DefaultTenant, -1, c.BpmnProcessID, -1) == nil {
			return nil
		}
	}
	settlement := v.Extras.Rules.Steps.Settlement
	if settlement != "" && startable(s, command, record.DefaultTenant, -1, settlement, -1) == nil {
		return nil
	}
	return definition
}

// startOnce starts an instance and records its idempotency key.
func startOnce(s *step.Step, definition *state.Definition, v *record.CreatedOnce) *record.CreatedOnce {
	origin := record.StartedOnce
	if v.Extras.JournalName != "" {
		origin |= record.Journaled
	}
	started := start(s, definition, &record.ProcessInstanceCreation{Variables: v.Variables, TenantID: record.DefaultTenant}, origin)
	created := *v
	created.BpmnProcessID, created.Version, created.ProcessDefinitionKey = started.BpmnProcessID, started.Version, started.ProcessDefinitionKey
	created.ProcessInstanceKey, created.State = started.ProcessInstanceKey, record.InstanceActive
	created.CreatedAt, created.EndedAt, created.Expiry = s.Now(), -1, 0
	created.Variables = record.Document{} // they are the instance's now; a callback's are most of what it costs the log
	created.Extras, created.Move = record.CreateExtras{}, record.Move{}
	s.Emit(created.ProcessInstanceKey, record.CreatedOnceCreated, &created)
	if v.Extras.JournalName != "" {
		openJournal(s, created.ProcessInstanceKey, &v.Extras)
	}
	return &created
}

// createCompanion starts a companion at the partition of its idempotency key. The outbox makes that certain on another partition.
func createCompanion(s *step.Step, c *record.Companion) {
	v := &record.CreatedOnce{
		TenantID: c.TenantID, API: c.API, IdempotencyKey: c.IdempotencyKey, BodyHash: c.BodyHash, BpmnProcessID: c.BpmnProcessID,
		Version: -1, ProcessDefinitionKey: -1, ProcessInstanceKey: -1, EndedAt: -1, Variables: c.Variables,
	}
	if partition := homeOf(s, v); partition != s.Partition() {
		s.Send(partition, -1, record.CreatedOnceCreate, v)
	} else if s.View.CreatedOnce(c.TenantID, c.API, c.IdempotencyKey) == nil {
		startOnce(s, s.View.LatestDefinition(record.DefaultTenant, c.BpmnProcessID), v)
	}
}

// openJournal appends the first entry. The rules are stored once per partition, under their hash.
func openJournal(s *step.Step, owner int64, x *record.CreateExtras) {
	c := record.NewEncoder(nil)
	x.Rules.Fields(&c)
	hash := sha256.Sum256(c.Bytes())
	first := &record.Journal{
		ProcessInstanceKey: owner, Sequence: 1, Kind: record.JournalClient, Name: x.JournalName, Variables: x.JournalVariables,
		RulesID: hex.EncodeToString(hash[:8]),
	}
	if !s.View.HasJournalRules(first.RulesID) {
		first.Rules = x.Rules
	}
	s.Emit(owner, record.JournalAppended, first)
}
