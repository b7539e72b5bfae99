package process

import (
	"github.com/payhub/payhub/engine/internal/step"
	"github.com/payhub/payhub/engine/record"
)

// boundKeyBind has a key lead to an instance, which may be at any partition. A key that leads to another one already is
// refused unless it may be shared.
func boundKeyBind(s *step.Step, command *record.Record) {
	v := command.Value.(*record.BoundKey)
	var before []int64
	for _, binding := range s.View.BoundKeysOf(v.TenantID, v.API, v.Key) {
		before = append(before, s.View.BoundKey(binding).ProcessInstanceKey)
	}
	if once := s.View.CreatedOnce(v.TenantID, v.API, v.Key); once != nil {
		if once.State == record.InstanceMoving {
			s.Reject(command, record.InvalidState, "Expected to bind key '%s' of API '%s', but its instance is still being created", v.Key, v.API)
			return
		}
		before = append(before, once.ProcessInstanceKey)
	}
	answer := *v
	answer.Instances = before
	for _, instance := range before {
		if instance == v.ProcessInstanceKey {
			s.Respond(-1, record.BoundKeyAlready, &answer)
			return
		}
	}
	if len(before) > 0 && !v.Add {
		s.Reject(command, record.AlreadyExists, "Expected to bind key '%s' of API '%s' to process instance %d, but it leads to process instance %d",
			v.Key, v.API, v.ProcessInstanceKey, before[len(before)-1])
		return
	}
	bound := *v
	bound.BoundAt, bound.Expiry, bound.Instances = s.Now(), s.After(s.Retention()), nil
	binding := s.NextKey()
	s.Emit(binding, record.BoundKeyBound, &bound)
	answer.Instances = append(before, v.ProcessInstanceKey)
	s.Respond(binding, record.BoundKeyBound, &answer)
}
