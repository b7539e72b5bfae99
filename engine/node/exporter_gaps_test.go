//go:build integration || slow

package node

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
)

// gapWorld is one node with one exporter, which can be taken out of the settings.
type gapWorld struct {
	exportingWorld
	configured bool
}

func newGapWorld(t *testing.T, accept func(*record.Record) bool) *gapWorld {
	w := &gapWorld{exportingWorld: exportingWorld{good: &target{}}, configured: true}
	w.world = newWorld(t, shape{nodes: 1, partitions: 1, factor: 1, change: func(c *Config) {
		c.Network = closeNetwork(c.Network)
		c.Exporters = func() ([]Exporter, error) {
			if !w.configured {
				return nil, nil
			}
			return []Exporter{{ID: "good", Accept: accept, New: func() export.Exporter { return targetExporter{w.good} }}}, nil
		}
	}})
	w.deploy(w.node(0))
	return w
}

// closeNetwork makes a node one that is alone for good: it keeps no trailing entries, so a snapshot compacts its log.
func closeNetwork(n *Network) *Network {
	_ = n.Listener.Close()
	n.GossipSockets.Close()
	return nil
}

// acknowledged waits until the log knows that the exporter has all work so far, and returns its position.
func (w *gapWorld) acknowledged() (at int64) {
	w.t.Helper()
	want := w.work()
	w.waitFor("the exporter acknowledges", func() error {
		all := w.node(0).Acknowledged()
		if len(all) != 1 || all[0].Position < want {
			return fmt.Errorf("%+v, want %d", all, want)
		}
		at = all[0].Position
		return nil
	})
	return at
}

// compact writes more than a segment and has the log removed that no exporter holds.
func (w *gapWorld) compact() {
	w.t.Helper()
	h := w.node(0).partition(1)
	before := h.Replica.Store().AppliedIndex()
	for w.node(0).Log().Stats().Segments < 2 {
		w.fill(w.node(0), 1, 1024)
	}
	w.waitFor("the log is compacted", func() error {
		if err := h.Replica.Snapshot(); err != nil {
			return err
		}
		if oldest := w.node(0).Log().Partition(1).Oldest(); oldest > 0 && oldest <= before+1 {
			return fmt.Errorf("it begins at entry %d", oldest)
		}
		return nil
	})
}

// wantGap checks that the exporter's gap begins after a position and ends where its target continues.
func (w *gapWorld) wantGap(after int64) {
	w.t.Helper()
	w.waitUntilHas("the exporter continues", w.good, w.work())
	w.stop(0)
	w.start(0)
	w.acknowledged()
	gap := w.node(0).partition(1).exporting.gap("good")
	if gap == nil || gap.From != after+1 {
		w.t.Fatalf("the gap is %+v, want one from %d", gap, after+1)
	}
	w.good.set(func(g *target) {
		if !slices.Contains(g.positions, gap.To+1) || slices.Contains(g.positions, gap.To) {
			w.t.Errorf("the target does not continue after the gap %+v", gap)
		}
	})
}

func TestDisablingAnExporterLeavesAGap(t *testing.T) {
	t.Parallel()
	w := newGapWorld(t, nil)
	at := w.acknowledged()
	w.want("good", record.ExporterDisabled, "")
	w.work()
	w.want("good", record.ExporterEnabled, "")
	w.wantGap(at)
}

func TestSkippingOnlyFilteredRecordsLeavesNoGap(t *testing.T) {
	t.Parallel()
	w := newGapWorld(t, func(r *record.Record) bool { return r.ValueType == record.JobValue })
	w.acknowledged()
	w.want("good", record.ExporterDisabled, "")
	w.want("good", record.ExporterEnabled, "")
	if gap := w.node(0).partition(1).exporting.gap("good"); gap != nil {
		t.Errorf("the gap is %+v", gap)
	}
}

func TestAGivenUpExporterContinuesAfterItsGap(t *testing.T) {
	t.Parallel()
	w := newGapWorld(t, nil)
	at := w.acknowledged()
	w.want("good", record.ExporterGivenUp, "")
	w.compact()
	w.want("good", record.ExporterEnabled, "")
	w.wantGap(at)
}

func TestAnExporterThatMeetsAGapFailsUntilItIsEnabled(t *testing.T) {
	t.Parallel()
	w := newGapWorld(t, nil)
	at := w.acknowledged()
	w.stop(0)
	w.configured = false
	w.start(0)
	w.compact()
	w.stop(0)
	w.configured = true
	w.start(0)
	w.work()
	w.waitFor("the exporter fails", func() error {
		if lag := w.lag("good"); !strings.Contains(lag.Failure, fmt.Sprintf("gap: positions %d to ", at+1)) {
			return fmt.Errorf("%+v", lag)
		}
		return nil
	})
	w.want("good", record.ExporterEnabled, "")
	w.wantGap(at)
}
