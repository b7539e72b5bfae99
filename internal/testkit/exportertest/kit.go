// Package exportertest is the conformance kit of sinks of the audit stream: one row per rule, run against any audit.Sink.
//
//	func TestConformance(t *testing.T) { exportertest.Run(t, newSubject) }
//
// Rows drive the sink through the real exporter, stop and start it as payhub does, and read at the other side what a
// consumer finds there. The kit's own tests run it on sinks with one fault each.
package exportertest

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/exporter/audit"
)

// Subject is a sink under test, with an empty place that it delivers to.
type Subject struct {
	// Sink makes a sink for the place, as each start of payhub and each partition does.
	Sink func() audit.Sink
	// Read gives what a consumer finds at the place, of each stream in the order in which it finds it. Of an item it
	// fills Stream.Partition, JSON, Link and Seal.
	Read func() ([]audit.Item, error)
	// Exact says that a consumer never finds an item twice, whatever happens. Others repeat after failures and restarts.
	Exact bool
	// Faults are what can go wrong at the place. Rows about them are skipped when there is none.
	Faults []Fault
	// Patience is how long the sink may take to do anything when the place is well; 0 is 20 seconds.
	Patience time.Duration
	// Close removes the place; nil: there is nothing to remove.
	Close func()
}

// Fault is something that goes wrong at the place from Begin to End: it refuses, does not answer, breaks off.
type Fault struct {
	Name       string
	Begin, End func()
}

// Factory makes a subject whose place is empty. A place that costs much may be a part of one that is shared.
type Factory func() (Subject, error)

// Reporter is where a row says what it found: a *testing.T, or what Rule.Probe uses.
type Reporter interface {
	Helper()
	Logf(format string, values ...any)
	Errorf(format string, values ...any)
	Fatalf(format string, values ...any)
	Skipf(format string, values ...any)
}

// Rule is one row of the kit.
type Rule struct {
	// Name is the rule in a few words.
	Name  string
	check func(*scene)
}

// Run runs every rule as a subtest.
func Run(t *testing.T, factory Factory) { run(t, factory) }

// run says of each rule whether it holds or was skipped; it gives nil when only some were to run.
func run(t *testing.T, factory Factory) (outcomes []string) {
	all := true
	for _, rule := range Rules() {
		outcome := ""
		t.Run(rule.Name, func(t *testing.T) {
			outcome = "–"
			rule.Run(t, factory)
			outcome = "passed"
		})
		outcomes, all = append(outcomes, outcome), all && outcome != ""
	}
	if !all {
		return nil
	}
	return outcomes
}

// Run checks the rule on a fresh subject.
func (r Rule) Run(reporter Reporter, factory Factory) {
	subject, err := factory()
	if err != nil {
		reporter.Fatalf("the subject could not be created: %v", err)
	}
	if subject.Close != nil {
		defer subject.Close()
	}
	if subject.Patience <= 0 {
		subject.Patience = 20 * time.Second
	}
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	s := &scene{Reporter: reporter, Subject: subject, ctx: ctx, streams: map[int32]*stream{}}
	defer s.closeAll()
	r.check(s)
}

// Probe checks the rule on a fresh subject without failing anything, and gives what does not hold, "" when all does.
func (r Rule) Probe(factory Factory) string {
	notes := &recorder{}
	var running sync.WaitGroup
	running.Go(func() { r.Run(notes, factory) }) // a fatal error ends this goroutine
	running.Wait()
	return notes.found
}

// recorder keeps what a row found.
type recorder struct{ found string }

func (r *recorder) Helper()             {}
func (r *recorder) Logf(string, ...any) {}
func (r *recorder) Errorf(format string, values ...any) {
	r.found += fmt.Sprintf(format, values...) + "\n"
}

func (r *recorder) Fatalf(format string, values ...any) {
	r.Errorf(format, values...)
	runtime.Goexit()
}
func (r *recorder) Skipf(string, ...any) { runtime.Goexit() }

// key signs the streams of the kit.
var key = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

// Key is the public half of the key that the kit's streams are signed with.
func Key() ed25519.PublicKey { return key.Public().(ed25519.PublicKey) }
