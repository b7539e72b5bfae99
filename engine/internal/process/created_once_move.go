package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// A key stays at its home partition, and the payment of a new key may move to an added partition, the target:
//
//	home                                  target
//	CREATE: MOVING       -- START   -->   CREATED, or a rejection
//	MOVED                <-- CONFIRM --
//	RELEASED, CREATED    <-- DECLINE --
//	RELEASED             <-- RELEASE --   EXPIRED
//
// The outbox delivers each command once and in order. Invariant: the home has a pointer whenever the target has the instance, or may
// still start it. Only a command of the target deletes a pointer, never a timeout.

// maxUndelivered is how many commands may wait in the outbox for a target. Beyond that, new payments stay at their home.
const maxUndelivered = 1024

func homeOf(s *step.Step, v *record.CreatedOnce) int32 {
	return s.PartitionFor(record.OnceName(v.TenantID, v.API, v.IdempotencyKey))
}

// isAdded reports whether a partition was added to the cluster. It is no key's home, so each key that it has was moved there.
func isAdded(s *step.Step, partition int32) bool { return partition > s.Routing().MessagePartitions }

// mayMove reports whether the home follows the gateway's proposal. Only a journal with steps moves: it marks a payment.
func mayMove(s *step.Step, v *record.CreatedOnce) bool {
	target := v.Move.Target
	if target == 0 || v.Extras.Rules.Steps.JobTypePrefix == "" {
		return false
	}
	if !isAdded(s, target) {
		return false
	}
	outbox := s.View.Posted(target)
	return outbox.Last-outbox.Acknowledged < maxUndelivered
}

// move records the pointer and sends the creation, in one batch. The caller gets its response when the target has reported.
func move(s *step.Step, definition *state.Definition, v *record.CreatedOnce) {
	creation := *v
	creation.BpmnProcessID, creation.Version, creation.ProcessDefinitionKey = definition.BpmnProcessID, definition.Version, definition.Key
	creation.State, creation.CreatedAt = record.InstanceMoving, s.Now()
	creation.Move = record.Move{Target: v.Move.Target, RequestID: s.RequestID(), RestoredAt: s.View.RestoredAt()}
	pointer := creation
	pointer.Variables, pointer.Extras = nil, record.CreateExtras{}
	s.Emit(-1, record.CreatedOnceMoving, &pointer)
	s.Send(creation.Move.Target, -1, record.CreatedOnceStart, &creation)
}

// createdOnceStart starts a moved payment at its target, or declines it.
func createdOnceStart(s *step.Step, command *record.Record) {
	v := command.Value.(*record.CreatedOnce)
	if s.View.CreatedOnce(v.TenantID, v.API, v.IdempotencyKey) != nil {
		// Only a home that has lost data sends this. A DECLINE would make it start a second instance, so the key stays blocked.
		s.Reject(command, record.AlreadyExists, "Expected idempotency key '%s' of API '%s' to be new here, but it has an instance",
			v.IdempotencyKey, v.API)
		return
	}
	// A partition that was added after a restore does not know of it, and this payment may repeat one that the restore has lost.
	step.LearnOfRestore(s, v.Move.RestoredAt)
	var definition *state.Definition
	if v.CreatedAt <= s.View.RestoredAt() {
		s.Reject(command, record.InvalidState, "Expected to start an instance that was accepted after the last restore, but it is older")
	} else {
		definition = startableOnce(s, command, v)
	}
	if definition == nil {
		s.Send(homeOf(s, v), -1, record.CreatedOnceDecline, v)
		return
	}
	created := startMoved(s, definition, v)
	s.Send(homeOf(s, v), created.ProcessInstanceKey, record.CreatedOnceConfirm, created)
}

// startMoved starts an instance for a command of another partition, and activates it at once. That command may have been deferred, and
// the activation would then queue behind others. A signal that overtook it would take the instance for ended, and start its settlement.
func startMoved(s *step.Step, definition *state.Definition, v *record.CreatedOnce) *record.CreatedOnce {
	created := startOnce(s, definition, v)
	activation := step.TakeLastFollowUp(s)
	elementActivate(s, &activation)
	for _, c := range v.Extras.Companions {
		createCompanion(s, &c)
	}
	return created
}

// createdOnceConfirm points a key to the instance that its target has started.
func createdOnceConfirm(s *step.Step, command *record.Record) {
	created := command.Value.(*record.CreatedOnce)
	pointer := pointerOf(s, command, record.InstanceMoving)
	if pointer == nil {
		return
	}
	moved := *created
	moved.State = record.InstanceBound
	s.Emit(created.ProcessInstanceKey, record.CreatedOnceMoved, &moved)
	if !restoredSince(s, pointer) { // the restored cluster may have given the request id to another caller
		s.RespondTo(pointer.Move.RequestID, created.ProcessInstanceKey, record.CreatedOnceExtended, created)
	}
}

// createdOnceDecline starts a payment at its home, because the target could not, for example while a deployment was on its way there.
func createdOnceDecline(s *step.Step, command *record.Record) {
	v := command.Value.(*record.CreatedOnce)
	pointer := pointerOf(s, command, record.InstanceMoving)
	if pointer == nil {
		return
	}
	s.Emit(-1, record.CreatedOnceReleased, pointer)
	if restoredSince(s, pointer) {
		// The payment began after the backup, if at all, and may have been paid or cancelled. If it started now it would count as new, and
		// not wait for the recovery. So it is lost like any other payment from after the backup, and the recovery recreates it.
		return
	}
	definition := startableOnce(s, command, v)
	if definition == nil {
		request := record.NewCommand(-1, record.CreatedOnceCreate, pointer)
		step.RejectUnrecorded(s, pointer.Move.RequestID, request, record.NotFound,
			"Expected to start process '"+v.BpmnProcessID+"', but it or a process that it needs was deleted meanwhile")
		return
	}
	created := startMoved(s, definition, v)
	s.RespondTo(pointer.Move.RequestID, created.ProcessInstanceKey, record.CreatedOnceExtended, created)
}

// createdOnceRelease deletes the pointer of a key that has expired at its target.
func createdOnceRelease(s *step.Step, command *record.Record) {
	if pointer := pointerOf(s, command, record.InstanceBound); pointer != nil {
		s.Emit(command.Key, record.CreatedOnceReleased, pointer)
	}
}

// pointerOf returns the pointer that a target's command is about. If it is not in the given state, it rejects the command and returns nil.
func pointerOf(s *step.Step, command *record.Record, wanted string) *record.CreatedOnce {
	v := command.Value.(*record.CreatedOnce)
	pointer := s.View.CreatedOnce(v.TenantID, v.API, v.IdempotencyKey)
	if pointer == nil || pointer.State != wanted {
		s.Reject(command, record.InvalidState, "Expected idempotency key '%s' of API '%s' to be %s, but it is not",
			v.IdempotencyKey, v.API, wanted)
		return nil
	}
	return pointer
}

func restoredSince(s *step.Step, pointer *record.CreatedOnce) bool {
	return pointer.Move.RestoredAt != s.View.RestoredAt()
}
