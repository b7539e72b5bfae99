//go:build slow

package chaos

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/payhub/payhub/test/chaos/fleet"
	"github.com/payhub/payhub/test/executable"
)

// TestF20Clock sets leaders' clocks an hour and a day ahead and back, and lets one run fast. At most that costs an election, because a node
// whose clock is wrong gets no new connections; and when it is right again time goes on: nothing waits until the clocks have caught up.
func TestF20Clock(t *testing.T) {
	onlyLong(t)
	a := enter(t, form{harmedClocks: t.TempDir()})
	a.calm(2 * time.Second)
	for i := range rounds(t, 4, 8) {
		by := []time.Duration{time.Hour, -time.Hour, 24 * time.Hour, -24 * time.Hour}[i%4]
		leader := a.leader(1 + i%3)
		a.harm(fmt.Sprintf("the clock of a leader is %s wrong", by), func() error { return a.setClock(leader, by) })
		a.calm(5 * time.Second)
		a.must(a.setClock(leader, 0))
		a.calm(5 * time.Second)
	}
	leader := a.leader(1)
	a.harm("the clock of a leader runs a twentieth fast", func() error {
		for began := time.Now(); time.Since(began) < 10*time.Second; a.calm(50 * time.Millisecond) {
			if err := a.setClock(leader, time.Since(began)/20); err != nil {
				return err
			}
		}
		return a.setClock(leader, 0)
	})
	a.settle("F20 clocks wrong")
	a.gapsBelow(2*time.Second, 5*time.Second)
}

// setClock makes the clock of a node wrong.
func (a *arena) setClock(n *fleet.Node, by time.Duration) error {
	file := filepath.Join(a.harmedClocks, strconv.Itoa(n.Pid()))
	if err := os.WriteFile(file+".new", []byte(by.String()), 0o644); err != nil {
		return err
	}
	return os.Rename(file+".new", file)
}

// harmedClock builds a payhub whose clock can be made wrong: processes of one machine share its own.
func harmedClock(t *testing.T) string {
	t.Helper()
	return executable.Build(t, "harmedclock", "./cmd/payhub", "-tags", "harmedclock")
}
