package testkit

import (
	"testing"
	"time"

	"go.uber.org/goleak"
)

// Main runs a package's tests and fails if they leak a goroutine. goleak alone allows a goroutine half a second to end, which is too
// short for one that waits on a socket, a disk or a timer.
func Main(m *testing.M, options ...goleak.Option) {
	goleak.VerifyTestMain(draining{m, options}, options...)
}

type draining struct {
	m       *testing.M
	options []goleak.Option
}

// Run runs the tests, then waits for their goroutines to end.
func (d draining) Run() int {
	code := d.m.Run()
	for end := time.Now().Add(Timeout); code == 0 && time.Now().Before(end); {
		if goleak.Find(d.options...) == nil { // Find sleeps between its own retries
			break
		}
	}
	return code
}
