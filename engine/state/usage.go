package state

import (
	"cmp"

	"github.com/payhub/payhub/engine/record"
)

// Usage is what a root process instance has used of its limits, together with the instances that it has called. A program
// that does not know these fields drops them, which only restarts the counting.
type Usage struct {
	RootKey     int64 // of a called process instance: its root; 0 elsewhere
	Descendants int32 // called process instances that have not ended
	Steps       int32 // elements activated since the instance last waited
	Written     int64 // bytes of variables written since then
	Cascade     int32 // of an instance that a thrown signal started and that has not waited since: see element.throwSignal
	// LargestLoop is the most items of any multi-instance activity so far. It raises the limits of Steps and Written.
	LargestLoop int32
	// Actors is nil until a user has completed a task. It is replaced, and never changed in place.
	Actors *Actors
}

func (u *Usage) fields(c *record.Codec) {
	c.Int(&u.RootKey)
	c.Int32(&u.Descendants)
	c.Int32(&u.Steps)
	c.Int(&u.Written)
	c.Int32(&u.Cascade)
}

// Root finds the process instance at the top of the call hierarchy of a process instance; nil if it has ended.
func (v *View) Root(processInstance int64) *ElementInstance {
	e := v.ElementInstance(processInstance)
	for e != nil && e.ParentProcessInstanceKey >= 0 {
		e = v.ElementInstance(cmp.Or(e.RootKey, e.ParentProcessInstanceKey))
	}
	return e
}
