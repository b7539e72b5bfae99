//go:build integration || slow

package node

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// target is where an exporter of the tests delivers to. It stays when nodes go.
type target struct {
	mu        sync.Mutex
	positions []int64
	statuses  []string // of exporters, as records say
	down      bool
	unfit     bool // its exporter cannot start
}

func (g *target) set(change func(*target)) {
	g.mu.Lock()
	defer g.mu.Unlock()
	change(g)
}

// last is the newest position that it has, 0 without one; gaps counts the places where positions are missing.
func (g *target) last() (last int64, gaps int) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range g.positions {
		if p > last+1 {
			gaps++
		}
		last = max(last, p)
	}
	return last, gaps
}

// targetExporter delivers to a target.
type targetExporter struct{ *target }

func (e targetExporter) Configure(export.Context) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.unfit {
		return errors.New("the settings are wrong")
	}
	return nil
}
func (targetExporter) Open(context.Context) error            { return nil }
func (targetExporter) Flush(context.Context) ([]byte, error) { return nil, nil }
func (targetExporter) Close() error                          { return nil }

func (e targetExporter) Export(_ context.Context, r *record.Record) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.down {
		return errors.New("the target is down")
	}
	for p := r.Position; p < r.Position+r.Span(); p++ {
		e.positions = append(e.positions, p)
	}
	if s, ok := r.Value.(*record.ExporterStatus); ok && r.Type == record.Event {
		e.statuses = append(e.statuses, s.ExporterID+" "+s.Status)
	}
	return nil
}

// exportingWorld is a world of one node with the exporters good, slow and unfit.
type exportingWorld struct {
	*world
	good, slow, unfit *target
}

func newExportingWorld(t *testing.T) *exportingWorld {
	w := &exportingWorld{good: &target{}, slow: &target{down: true}, unfit: &target{unfit: true}}
	one := func(id string, g *target) Exporter {
		return Exporter{ID: id, New: func() export.Exporter { return targetExporter{g} }}
	}
	w.world = newWorld(t, shape{nodes: 1, partitions: 1, factor: 1, change: func(c *Config) {
		c.Exporters = func() ([]Exporter, error) {
			return []Exporter{one("unfit", w.unfit), one("slow", w.slow), one("good", w.good)}, nil
		}
	}})
	w.deploy(w.node(0))
	return w
}

// work makes instances and returns the position of the last one. The log may end in an acknowledgement, which no exporter acknowledges.
func (w *exportingWorld) work() (last int64) {
	w.t.Helper()
	replica := w.node(0).partition(1).Replica
	from := replica.Store().AppliedIndex() + 1
	for range 20 {
		w.submit(w.node(0), createCommand())
	}
	_, err := replica.Read(w.t.Context(), from, func(_ uint64, entry []byte) error {
		batch, err := record.DecodeBatch(entry)
		if err != nil {
			return err
		}
		for _, r := range batch.Records {
			if r.ValueType != record.ExporterValue {
				last = r.Position + r.Span() - 1
			}
		}
		return nil
	})
	if err != nil || last == 0 {
		w.t.Fatalf("the log ends at position %d: %v", last, err)
	}
	return last
}

func (w *exportingWorld) waitUntilHas(what string, g *target, position int64) {
	w.t.Helper()
	w.waitFor(what, func() error {
		if last, _ := g.last(); last < position {
			return fmt.Errorf("it has %d of %d", last, position)
		}
		return nil
	})
}

func (w *exportingWorld) want(id, status, from string) {
	w.t.Helper()
	w.waitFor("the exporter is "+status, func() error { return w.node(0).SetExporter(w.t.Context(), id, status, from) })
}

func (w *exportingWorld) lag(id string) ExporterLag {
	for _, lag := range w.node(0).partition(1).ExporterLags() {
		if lag.ID == id {
			return lag
		}
	}
	return ExporterLag{}
}

// F16: whatever is the matter with an exporter, the others and the work go on, and what it lacks comes later.
func TestAnExporterThatIsDownHoldsUpNobody(t *testing.T) {
	w := newExportingWorld(t)
	w.waitUntilHas("the good one has all", w.good, w.work())
	if lag := w.lag("unfit"); lag.Failure != "start: exporter unfit: the settings are wrong" {
		t.Errorf("the unfit one says %q", lag.Failure)
	}
	w.waitFor("the slow one says why it is behind", func() error {
		if lag := w.lag("slow"); lag.Failure == "" || lag.Behind < 20 || lag.Held < 1000 || lag.Waiting == 0 {
			return fmt.Errorf("%+v", lag)
		}
		return nil
	})
	w.slow.set(func(g *target) { g.down = false })
	w.waitUntilHas("the slow one catches up", w.slow, w.work())
	for name, g := range map[string]*target{"good": w.good, "slow": w.slow} {
		if _, gaps := g.last(); gaps > 0 {
			t.Errorf("the %s one has %d gaps", name, gaps)
		}
	}
	w.want("unfit", record.ExporterDisabled, "")
	if lag := w.lag("unfit"); lag.Held != 0 {
		t.Errorf("%d bytes are kept for a disabled exporter", lag.Held)
	}
}

func TestWhatOperatorsWantOfExportersLastsOverRestarts(t *testing.T) {
	w := newExportingWorld(t)
	w.slow.set(func(g *target) { g.down = false })
	w.waitUntilHas("the good one has all", w.good, w.work())
	w.want("good", record.ExporterPaused, "")
	w.want("slow", record.ExporterDisabled, "")
	before, _ := w.good.last()
	w.work()
	w.stop(0)
	w.start(0)
	w.waitFor("the partition is led", func() error { return w.ready() })
	missed := w.work()
	if last, _ := w.good.last(); last != before {
		t.Errorf("a paused exporter went from %d to %d", before, last)
	}
	var states string
	for _, e := range w.node(0).ExporterStates(t.Context()).Exporters {
		states += e.Status
	}
	if states != "ENABLEDDISABLEDPAUSED" {
		t.Errorf("after a restart they are %s", states)
	}
	w.want("good", record.ExporterEnabled, "")
	w.want("slow", record.ExporterEnabled, "")
	last := w.work()
	w.waitUntilHas("the paused one has all", w.good, last)
	w.waitUntilHas("the disabled one has what came since", w.slow, last)
	if _, gaps := w.good.last(); gaps != 0 {
		t.Errorf("the paused one has %d gaps", gaps)
	}
	w.slow.set(func(g *target) {
		for _, p := range g.positions {
			if p == missed {
				t.Error("the disabled one has what came while it was disabled")
			}
		}
	})
	if err := w.node(0).SetExporter(t.Context(), "goood", record.ExporterPaused, ""); !refusedAs(err, FaultUnknown) {
		t.Errorf("an unknown one: %v", err)
	}
}

// Whoever is asked, node or gateway alone, tells of the exporters of all partitions; a leader that does not answer is named.
func TestExportersOfTheWholeClusterAreKnownEverywhere(t *testing.T) {
	w := newWorld(t, shape{nodes: 3, partitions: 3, factor: 3, change: func(c *Config) {
		c.Exporters = func() ([]Exporter, error) {
			return []Exporter{{ID: "dead", New: func() export.Exporter { return targetExporter{&target{down: true}} }}}, nil
		}
	}})
	w.deploy(w.node(0)) // so that every partition has records
	gateway := w.gateway(nil)
	all := map[string]func(context.Context) ExporterStates{"a gateway alone": gateway.ExporterStates}
	for _, n := range w.running() {
		all[fmt.Sprint("node ", n.config.ID)] = n.ExporterStates
	}
	for who, states := range all {
		w.waitFor(who+" knows that the exporter is dead, at all partitions", func() error {
			s := states(t.Context())
			if len(s.Exporters) != 1 || s.Exporters[0].Status != record.ExporterEnabled || len(s.Exporters[0].Lags) != 3 || len(s.Silent) > 0 {
				return fmt.Errorf("%+v", s)
			}
			for id, lag := range s.Exporters[0].Lags {
				if !strings.Contains(lag.Failure, "the target is down") {
					return fmt.Errorf("partition %d: %+v", id, lag)
				}
			}
			return nil
		})
	}

	for _, n := range w.running() {
		n.Router().Calls().Handle(manageExporters, func(ctx context.Context, _ string, _ []byte) ([]byte, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		})
	}
	w.waitFor("leaders that do not answer are named", func() error {
		s := gateway.ExporterStates(t.Context())
		for id := int32(1); id <= 3; id++ {
			leader := w.leader(id)
			if leader == nil {
				return fmt.Errorf("nobody leads partition %d", id)
			}
			if want := fmt.Sprintf("node %d, its leader, did not respond within 1s", leader.config.ID); s.Silent[id] != want {
				return fmt.Errorf("of partition %d it says %q, not %q", id, s.Silent[id], want)
			}
		}
		return nil
	})
}
