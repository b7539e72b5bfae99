//go:build integration || slow

package node

import (
	"context"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/raftlog"
	"github.com/payhub/payhub/engine/record"
)

func TestAnExporterThatIsNewBeginsWithTheOldestRecordThereIs(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	n, err := raftlog.OpenNode(t.TempDir(), raftlog.NodeOptions{SegmentBytes: 1 << 20, Fatal: func(err error) { t.Error(err) }})
	must(err)
	replica, err := n.OpenReplica(raftlog.ReplicaConfig{Partition: 1, SnapshotInterval: time.Hour})
	must(err)
	led := <-replica.Leadership()
	for !led.Leader {
		led = <-replica.Leadership()
	}
	const records = 40 // of 100 KB: more than one file of the log
	for position := int64(1); position <= records; position++ {
		b := record.Batch{FirstPosition: position, Records: []record.Record{{
			Position: position, Type: record.Event, ValueType: record.ProcessInstanceCreationValue,
			Value: &record.ProcessInstanceCreation{BusinessID: strings.Repeat("x", 100_000)},
		}}}
		must(replica.Propose(led.Term, b.Append(nil), b.AppliedRows()))
	}
	must(replica.Snapshot())
	must(replica.SetExportLimit(math.MaxUint64)) // nobody exports, and the log is cut

	late := &target{}
	exporting := &exporting{
		partition: 1, replica: replica, log: slog.New(slog.DiscardHandler),
		exporters: []Exporter{{ID: "late", New: func() export.Exporter { return targetExporter{late} }}},
		submit:    func(_ context.Context, c record.Record) (record.Record, error) { return c, nil },
	}
	exporting.lead(role{leads: true})
	w := &exportingWorld{world: &world{t: t}}
	w.waitUntilHas("it has the newest record", late, records)
	if _, gaps := late.last(); gaps != 1 {
		t.Errorf("it has %d gaps, and not the one at its beginning", gaps)
	}
	exporting.lead(role{})
	must(replica.Close())
	must(n.Close())
}
