package core_test

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/core"
)

func TestALeaderThatWasRestoredLaterIsNoSecondRestore(t *testing.T) {
	c := newEnlarged(t).restore()
	c.pay(paymentTo(2, "k"))
	expectMarks := func(when string, want int) {
		t.Helper()
		c.pass(2 * time.Minute) // the job's lease ends
		if _, journal := c.runJob(2); strings.Count(journal, "RESTORED") != want {
			t.Errorf("%s, the journal should have %d restores: %s", when, want, journal)
		}
	}
	expectMarks("after the restore", 1)

	c.member(2).restoredAt += 1000
	expectMarks("under another restored leader", 1)

	c.member(2).restoredFrom = core.RestoredElsewhere
	expectMarks("under a leader that got its replica later", 1)

	c.member(2).restoredFrom = c.now
	expectMarks("after the restore of a later backup", 2)
}
