package payment

import "testing"

func TestARestoreInventsNoTimeOfSending(t *testing.T) {
	pending, unsent := &Operation{State: Pending, SentAt: 1000}, &Operation{State: Unsent, SentAt: 1000}
	p := &Payment{Operations: []*Operation{pending, unsent}}
	for _, at := range []int64{5000, 9000} { // The recovery audits them again.
		p.requireAudit(Entry{At: at}, at)
		if TimeOfSending(pending) != 1000 || TimeOfSending(unsent) != 0 || pending.SentAt != at || unsent.SentAt != at {
			t.Errorf("after a restore at %d, the operations are %+v and %+v", at, pending, unsent)
		}
	}
	unsent.State = Unsent // The audit has found no trace of it.
	p.claim(unsent, Entry{At: 9500})
	if got := TimeOfSending(unsent); got != 9500 {
		t.Errorf("an operation that is sent after the restore has the time %d", got)
	}
}

func TestADisputeKeepsTheTimeOfSending(t *testing.T) {
	o := &Operation{State: Done, SentAt: 1000}
	if dispute(o, 5000); TimeOfSending(o) != 1000 || o.SentAt != 5000 {
		t.Errorf("the disputed operation is %+v", o)
	}
}
