package element

import (
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/record"
)

// throwEscalation throws the event's escalation at the scopes around it. The token continues unless an interrupting event
// catches it; that none does is no error.
func (x *Execution) throwEscalation() *Failure {
	code, failure := x.evalText(x.Element.Escalation)
	if failure != nil {
		return failure
	}
	x.activated()
	key, intent := x.NextKey(), record.EscalationNotEscalated
	v := &record.Escalation{ProcessInstanceKey: x.Value.ProcessInstanceKey, EscalationCode: code, ThrowElementID: x.Element.ID, TenantID: x.Value.TenantID}
	caught := x.throwOutwards(bpmn.EventEscalation, code, nil, new([]string))
	if caught != nil {
		intent, v.CatchElementID = record.EscalationEscalated, caught.ID
	}
	x.Emit(key, intent, v)
	if caught == nil || !caught.Interrupting {
		x.requestCompletion()
	}
	return nil
}
