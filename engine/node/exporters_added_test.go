//go:build integration || slow

package node

import (
	"sync/atomic"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit"
)

// startWatcher notes that it was started on partition 2.
type startWatcher struct {
	targetExporter
	started *atomic.Bool
}

func (e startWatcher) Configure(c export.Context) error {
	if c.Partition == 2 {
		e.started.Store(true)
	}
	return nil
}

func TestAnAddedPartitionInheritsTheStatusOfEachExporter(t *testing.T) {
	off := []string{record.ExporterPaused, record.ExporterDisabled, record.ExporterDeleted, record.ExporterGivenUp}
	started := map[string]*atomic.Bool{}
	var exporters []Exporter // each is named after its status
	for _, id := range append(off, record.ExporterEnabled) {
		e := startWatcher{targetExporter{&target{}}, new(atomic.Bool)}
		started[id] = e.started
		exporters = append(exporters, Exporter{ID: id, New: func() export.Exporter { return e }})
	}
	w := &exportingWorld{world: newWorld(t, shape{nodes: 2, partitions: 1, factor: 1, change: func(c *Config) {
		c.Exporters = func() ([]Exporter, error) { return exporters, nil }
	}})}
	w.deploy(w.node(0))
	for _, status := range off {
		w.want(status, status, "")
	}
	w.changed(0, Wish{Scale: &Scale{Partitions: 2}})
	testkit.Eventually(t, "the enabled exporter starts", started[record.ExporterEnabled].Load)
	for _, id := range off {
		if kept := w.awaitLeader(2).partition(2).exporterIs(id, id); !kept || started[id].Load() {
			t.Errorf("the %s exporter kept its status on the added partition: %v; started: %v", id, kept, started[id].Load())
		}
		w.want(id, record.ExporterEnabled, "")
		testkit.Eventually(t, "the exporter starts once it is enabled", started[id].Load)
	}
}
