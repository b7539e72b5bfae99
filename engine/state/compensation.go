package state

import "github.com/payhub/payhub/engine/record"

// Compensation is a completed activity that can be compensated, or is being compensated.
type Compensation struct {
	record.CompensationSubscription
	Key int64
}

// Fields implements the row codec.
func (s *Compensation) Fields(c *record.Codec) {
	c.Int(&s.Key)
	s.CompensationSubscription.Fields(c)
}

// Triggered reports whether a throw event has started the compensation.
func (s *Compensation) Triggered() bool { return s.ThrowEventInstanceKey >= 0 }

// instances are the element instances that a compensation is found by; -1 where there is none yet.
func (s *Compensation) instances() [3]int64 {
	return [...]int64{s.CompensableActivityInstanceKey, s.ThrowEventInstanceKey, s.CompensationHandlerInstanceKey}
}

// Compensations lists the compensations of a process instance, by scope.
func (v *View) Compensations(processInstance int64) []*Compensation {
	return rowsWith[Compensation](v, v.key(tableCompensation).num(processInstance))
}

// CompensationsIn lists those of the activities that completed directly in a scope, oldest first.
func (v *View) CompensationsIn(processInstance, scope int64) []*Compensation {
	return rowsWith[Compensation](v, v.key(tableCompensation).num(processInstance).num(scope))
}

// HasCompensationsIn reports whether CompensationsIn would list any.
func (v *View) HasCompensationsIn(processInstance, scope int64) bool {
	return v.firstCompensation(v.key(tableCompensation).num(processInstance).num(scope)) != nil
}

// CompensationOf finds a compensation by the instance of its activity, its throw event or its handler; nil if there is none.
func (v *View) CompensationOf(instance int64) *Compensation {
	return v.firstCompensation(v.key(tableCompensationInstance).num(instance))
}

func (v *View) firstCompensation(prefix rowKey) (first *Compensation) {
	v.scanPrefix(prefix, func(_, value []byte) bool {
		first = decode[Compensation](v, value)
		return false
	})
	return first
}

// PutCompensation adds or replaces a compensation.
func (t *Tables) PutCompensation(s *Compensation) {
	value := t.overlay.encode(s)
	t.overlay.put(t.key(tableCompensation).num(s.ProcessInstanceKey).num(s.CompensableActivityScopeKey).num(s.Key), value)
	for _, instance := range s.instances() {
		if instance >= 0 {
			t.overlay.put(t.key(tableCompensationInstance).num(instance).num(s.Key), value)
		}
	}
}

// DeleteCompensation removes a compensation.
func (t *Tables) DeleteCompensation(s *Compensation) {
	t.overlay.remove(t.key(tableCompensation).num(s.ProcessInstanceKey).num(s.CompensableActivityScopeKey).num(s.Key))
	for _, instance := range s.instances() {
		if instance >= 0 {
			t.overlay.remove(t.key(tableCompensationInstance).num(instance).num(s.Key))
		}
	}
}
