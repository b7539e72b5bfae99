//go:build integration || slow

package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/server"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/ledgertest"
	dto "github.com/prometheus/client_model/go"
	"github.com/twmb/franz-go/pkg/kfake"
)

// recording is a sink that keeps the stream.
type recording struct {
	lock    sync.Mutex
	records []record.Record
}

func (r *recording) Open(_ context.Context, _ audit.Stream, h audit.Head) (audit.Head, error) {
	return h, nil
}

// upTo returns the records of a store that has reached a position. The node goes on writing, for example when a timer fires.
func (r *recording) upTo(t *testing.T, reached string) (records []record.Record) {
	var position int64
	if _, err := fmt.Sscanf(reached, "positions: partition=1 position=%d", &position); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "the recording has caught up", func() bool {
		r.lock.Lock()
		defer r.lock.Unlock()
		records = slices.Clone(r.records)
		return records[len(records)-1].Position >= position
	})
	return slices.DeleteFunc(records, func(later record.Record) bool { return later.Position > position })
}

func (r *recording) Close() error { return nil }

func (r *recording) Deliver(_ context.Context, items []audit.Item) error {
	r.lock.Lock()
	defer r.lock.Unlock()
	for i := range items {
		one, _, err := record.ReadEnvelope(items[i].JSON)
		if err != nil {
			return err
		}
		r.records = append(r.records, one)
	}
	return nil
}

// The operations store of a payhub with real payments, filled while they were made, holds row for row what it holds when it is filled
// anew from the recorded stream, in a file or at a PostgreSQL server, and when it is filled through Kafka. The command does it from files.
func TestTheOperationsStoreIsItsRebuild(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	recorded := &recording{}
	defer server.Register(server.WithExporter("recording", func(struct{}) (func() audit.Sink, error) { return func() audit.Sink { return recorded }, nil }))()
	all, brokers := map[string]any{"include": []any{"usual", "job_batch", "journal"}}, []any{cluster.ListenAddrs()[0]}
	dir := t.TempDir()
	n := startDev(t, map[string]any{"exporters": []any{
		map[string]any{"kind": "recording", "mask": false, "filter": all},
		map[string]any{"kind": "file", "dir": filepath.Join(dir, "audit"), "mask": false, "filter": all},
		map[string]any{"kind": "kafka", "brokers": brokers, "mask": false, "filter": all, "format": "protobuf"},
	}})
	n.day(t)

	through := openStore(t, filepath.Join(dir, "through.db"))
	reader, err := kafka.NewReader(kafka.Settings{Brokers: cluster.ListenAddrs()})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	var reading sync.WaitGroup
	reading.Go(func() {
		(&opsstore.Topics{Store: through, Connect: reader.Connect, Names: reader.Topics, JSON: reader.JSON, Log: slog.New(slog.DiscardHandler)}).Run(ctx)
	})
	defer reading.Wait()
	defer stop()

	// All is done, but the last records may still be on their way.
	testkit.Eventually(t, "every exporter has caught up", func() bool {
		lags := n.families(t)["payhub_exporter_lag_seconds"].GetMetric()
		return len(lags) > 0 && !slices.ContainsFunc(lags, func(m *dto.Metric) bool { return m.GetGauge().GetValue() > 0 })
	})
	var live, fromKafka []string
	livePath := filepath.Join(n.Engine.Data, "operations.db")
	testkit.Succeeds(t, "the hub", func() error {
		live, fromKafka = rows(t, "sqlite", livePath), rows(t, "sqlite", filepath.Join(dir, "through.db"))
		if a, b := reached(live), reached(fromKafka); a != b {
			return fmt.Errorf("the store is at %s, and the one that is filled through Kafka at %s", a, b)
		}
		return nil
	})
	if diff := cmp.Diff(live, fromKafka); diff != "" {
		t.Errorf("through Kafka:\n%s", diff)
	}
	records := recorded.upTo(t, reached(live))
	t.Logf("%d records, %d rows", len(records), len(live))
	t.Run("by the command", func(t *testing.T) { n.rebuiltByCommand(t, dir, livePath) })
	for _, every := range []int{1, 7, 100_000} {
		file := filepath.Join(dir, fmt.Sprint(every, ".db"))
		rebuild(t, file, records, every)
		if diff := cmp.Diff(live, rows(t, "sqlite", file)); diff != "" {
			t.Errorf("filled anew, %d records at once:\n%s", every, diff)
		}
	}
	t.Run("at a PostgreSQL server", func(t *testing.T) {
		address, err := ledgertest.PostgresFor(t).Schema(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		rebuild(t, address, records, 50)
		frozen := filepath.Join(dir, "100000.db") // It equals the node's own store, which may have moved on since.
		if diff := cmp.Diff(unpacked(t, frozen, live), unpacked(t, address, rows(t, "pgx", address))); diff != "" {
			t.Error(diff)
		}
	})
}

// unpacked replaces the columns that PostgreSQL has in packed form by what the store reads from them.
func unpacked(t *testing.T, address string, rows []string) (all []string) {
	t.Helper()
	packed := regexp.MustCompile(`(?s) facts=.* (failures=)| events=.* (instance_key=)`)
	for _, row := range rows {
		all = append(all, packed.ReplaceAllString(row, " $1$2"))
	}
	add := func(read any, err error) {
		text, encodeErr := json.Marshal(read)
		if err := errors.Join(err, encodeErr); err != nil {
			t.Fatal(err)
		}
		all = append(all, string(text))
	}
	store, page := openStore(t, address), ops.Page{Limit: 1000}
	add(store.Transfers(t.Context(), ops.TransferFilter{}, page))
	instances, err := store.Instances(t.Context(), ops.InstanceFilter{}, page)
	add(instances, err)
	for _, i := range instances.Items {
		add(store.History(t.Context(), i.Key))
	}
	slices.Sort(all)
	return all
}

// rebuiltByCommand fills a store from the files in a folder, and compares it with the rows of the node's own.
func (n *liveNode) rebuiltByCommand(t *testing.T, dir, livePath string) {
	t.Helper()
	file := filepath.Join(dir, "command.db")
	args := []string{"operations", "rebuild", filepath.Join(dir, "audit"), "--store", file, "--public-key", payhub(nil, "audit", "key", "--data", n.Engine.Data).out}
	testkit.Succeeds(t, "the hub", func() error { // the last records may still be on their way into the files
		if err := os.RemoveAll(file); err != nil {
			return err
		}
		if r := payhub(nil, args...); r.code != 0 || !strings.Contains(r.out, "partition 1 of exporter file: complete from 1 to ") {
			return fmt.Errorf("exit code %d: %s%s", r.code, r.out, r.err)
		}
		if diff := cmp.Diff(rows(t, "sqlite", livePath), rows(t, "sqlite", file)); diff != "" {
			return errors.New(diff)
		}
		return nil
	})
	if r := payhub(nil, args...); r.code != 1 || !strings.Contains(r.err, "there are records in this store already") {
		t.Errorf("into a store that is not empty: exit code %d: %s", r.code, r.err)
	}
}

// rebuild fills a new store with records, some at a time.
func rebuild(t *testing.T, address string, records []record.Record, atOnce int) {
	t.Helper()
	e := opsstore.New(openStore(t, address))
	err := errors.Join(e.Configure(export.Context{ID: opsstore.ID, Partition: 1}), e.Open(t.Context()))
	for i := range records {
		if opsstore.Uses(&records[i]) {
			err = errors.Join(err, e.Export(t.Context(), &records[i]))
		}
		if i%atOnce == atOnce-1 || i == len(records)-1 {
			_, failed := e.Flush(t.Context())
			err = errors.Join(err, failed)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
}

// reached is how far a store is.
func reached(rows []string) string {
	at := slices.IndexFunc(rows, func(row string) bool { return strings.HasPrefix(row, "positions: ") })
	if at < 0 {
		return "its beginning"
	}
	return rows[at]
}
