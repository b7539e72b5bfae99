package audit

import "github.com/payhub/payhub/engine/record"

// instanceKey is the process instance that a value is about, 0 if none.
func instanceKey(value record.Value) int64 {
	key := int64(0)
	switch v := value.(type) {
	case *record.ProcessInstance:
		key = v.ProcessInstanceKey
	case *record.Job:
		key = v.ProcessInstanceKey
	case *record.UserTask:
		key = v.ProcessInstanceKey
	case *record.Variable:
		key = v.ProcessInstanceKey
	case *record.Incident:
		key = v.ProcessInstanceKey
	case *record.Timer:
		key = v.ProcessInstanceKey
	case *record.ProcessEvent:
		key = v.ProcessInstanceKey
	case *record.MessageSubscription:
		key = v.ProcessInstanceKey
	case *record.ProcessMessageSubscription:
		key = v.ProcessInstanceKey
	case *record.MessageStartEventSubscription:
		key = v.ProcessInstanceKey
	case *record.ProcessInstanceCreation:
		key = v.ProcessInstanceKey
	case *record.ProcessInstanceModification:
		key = v.ProcessInstanceKey
	case *record.ProcessInstanceResult:
		key = v.ProcessInstanceKey
	case *record.Escalation:
		key = v.ProcessInstanceKey
	case *record.CompensationSubscription:
		key = v.ProcessInstanceKey
	case *record.ConditionalSubscription:
		key = v.ProcessInstanceKey
	case *record.Error:
		key = v.ProcessInstanceKey
	case *record.CreatedOnce:
		key = v.ProcessInstanceKey
	case *record.Journal:
		key = v.ProcessInstanceKey
	case *record.BoundKey:
		key = v.ProcessInstanceKey
	}
	return max(0, key)
}
