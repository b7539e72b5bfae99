//go:build slow

package chaos

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/exporter/audit/verify"
	exporter "github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/platform/freeport"
	"github.com/payhub/payhub/test/kafka"
)

// The exporters of this test: one whose Kafka goes away and comes back, and one whose Kafka never was there.
const (
	awayExporter  = "away"
	neverExporter = "never"
)

// TestF16ExporterAway kills Kafka while leaders are killed too. Payments go on, the log keeps what is missing, and when Kafka is back every
// record that was committed is in its topic. An exporter that is deleted holds the log no longer.
func TestF16ExporterAway(t *testing.T) {
	onlyLong(t)
	broker, err := kafka.Start(t.Context())
	if missing := (*kafka.Unavailable)(nil); errors.As(err, &missing) {
		t.Skip(missing)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := broker.Stop(); err != nil {
			t.Error(err)
		}
	})
	nobody, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	a := enter(t, form{settings: map[string]string{"exporters": fmt.Sprintf("[%s, %s]", exportAll(awayExporter, broker.Address), exportAll(neverExporter, nobody))}})
	a.calm(2 * time.Second)
	away := time.Duration(setting(t, "CHAOS_AWAY", 30)) * time.Second
	for i := range rounds(t, 2, 3) {
		a.harm("Kafka killed", func() error { broker.Kill(); return nil })
		a.calm(away / 2)
		leader := a.leader(1 + i%3)
		a.harm("leader killed while Kafka is away", leader.Kill)
		a.calm(away / 2)
		a.restart(leader)
		a.must(broker.Restart(a.ctx))
		eventually(t, 2*time.Minute, "what had gathered is written", func() bool { return a.largest("payhub_exporter_lag_seconds", awayExporter) < 2 })
	}
	kept := a.largest("payhub_exporter_log_bytes", neverExporter)
	if kept == 0 {
		t.Error("the log keeps nothing for an exporter that has delivered nothing")
	}
	a.deleteExporter(neverExporter)
	eventually(t, time.Minute, "the log is not kept for an exporter that was deleted", func() bool { return a.largest("payhub_exporter_log_bytes", neverExporter) == 0 })
	delivered := a.delivered(awayExporter)
	a.overcome()
	a.settle("F16 Kafka away")
	records, repeated, missing := a.exported(broker.Address, delivered)
	t.Logf("%d records in the topic, %d of them repeated, %d missing; the log kept %.1f MB for the exporter that was deleted", records, repeated, missing, kept/1e6)
	if missing > 0 || len(delivered) != a.cluster.Partitions {
		t.Errorf("%d records are missing; delivered in each partition: %v", missing, delivered)
	}
}

// exportAll is the setting of an exporter that takes every record there is, so that positions have no gaps. Its topic has its name.
func exportAll(id, address string) string {
	return fmt.Sprintf(`{id: %s, kind: kafka, topic: %s, brokers: ["%s"], create: {partitions: 3}, filter: %s}`, id, id, address, kafka.Everything())
}

// measured gives a metric of an exporter by partition, the largest of all nodes that run.
func (a *arena) measured(metric, exporter string) map[int]float64 {
	a.Helper()
	found := map[int]float64{}
	for _, n := range a.cluster.Running() {
		response, err := http.Get("http://" + n.Management + "/metrics")
		a.must(err)
		text, err := io.ReadAll(response.Body)
		response.Body.Close()
		a.must(err)
		for line := range bytes.Lines(text) {
			name, labels, _ := strings.Cut(string(line), "{")
			labels, value, _ := strings.Cut(labels, "} ")
			if name != metric || !strings.Contains(labels, fmt.Sprintf("exporter=%q", exporter)) {
				continue
			}
			_, partition, _ := strings.Cut(labels, `partition="`)
			partition, _, _ = strings.Cut(partition, `"`)
			number, err := strconv.Atoi(partition)
			a.must(err)
			amount, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
			a.must(err)
			found[number] = max(found[number], amount)
		}
	}
	return found
}

// largest is a metric of an exporter at the partition where it is largest.
func (a *arena) largest(metric, exporter string) float64 {
	a.Helper()
	values := slices.Collect(maps.Values(a.measured(metric, exporter)))
	return slices.Max(append(values, 0))
}

// delivered is the position up to which each partition's records are surely delivered.
func (a *arena) delivered(exporter string) map[int]int64 {
	a.Helper()
	positions := map[int]int64{}
	for partition, position := range a.measured("payhub_exporter_position", exporter) {
		positions[partition] = int64(position)
	}
	return positions
}

// deleteExporter does as an operator would.
func (a *arena) deleteExporter(id string) {
	a.Helper()
	out, err := exec.CommandContext(a.ctx, binary(a.T), "exporter", "delete", id, "--management-address", a.cluster.Running()[0].Management).CombinedOutput()
	if err != nil {
		a.Fatalf("payhub exporter delete: %v\n%s", err, out)
	}
}

// exported reads the topic and counts its records, those that came more than once, and those that were delivered and are not there.
func (a *arena) exported(address string, delivered map[int]int64) (records, repeated, missing int) {
	a.Helper()
	sources, err := exporter.Settings{Brokers: []string{address}, Topic: awayExporter}.Sources(a.ctx, verify.Reading{})
	a.must(err)
	seen := map[int]map[int64]bool{}
	a.must(verify.Merge(a.ctx, sources, func(item *verify.Item) {
		var at struct {
			PartitionID int   `json:"partitionId"`
			Position    int64 `json:"position"`
		}
		if err := json.Unmarshal(item.JSON, &at); err != nil {
			a.Errorf("%s: %v", item.Broken, err)
			return
		}
		if seen[at.PartitionID] == nil {
			seen[at.PartitionID] = map[int64]bool{}
		}
		if records++; seen[at.PartitionID][at.Position] {
			repeated++
		}
		seen[at.PartitionID][at.Position] = true
	}))
	for partition, last := range delivered {
		for position := int64(1); position <= last; position++ {
			if !seen[partition][position] {
				missing++
			}
		}
	}
	return records, repeated, missing
}
