package elasticsearch_test

import (
	"cmp"
	"encoding/json"
	"io"
	"log/slog"
	"os"
	"testing"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/elasticsearch"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/opensearch"
)

func TestMain(m *testing.M) {
	code := m.Run()
	opensearch.EndShared()
	os.Exit(code)
}

// items makes items of one partition, for each of the values, with times on the 18 December 2026.
func items(values ...record.Value) (list []audit.Item) {
	head := audit.Head{}
	for i, value := range values {
		r := record.Record{Position: int64(i + 1), Key: 7, Timestamp: 1797552000000 + int64(i), ValueType: value.ValueType(), Value: value}
		text, err := json.Marshal(record.NewEnvelope(&r, 3, "8.7.0"))
		if err != nil {
			panic(err)
		}
		head = audit.Next(head, text)
		list = append(list, audit.Item{
			Stream: audit.Stream{Exporter: "es", Partition: 3}, Position: r.Position, ValueType: r.ValueType, Timestamp: r.Timestamp, JSON: text, Link: head,
		})
	}
	return list
}

func job(kind string) *record.Job { return &record.Job{Type: kind, Retries: 3} }

// open makes a sink and opens it.
func open(t *testing.T, settings elasticsearch.Settings, log io.Writer) audit.Sink {
	t.Helper()
	settings.Timeout = cmp.Or(settings.Timeout, testkit.Timeout) // A busy server may need longer than the default to create its indexes.
	make, err := settings.Sinks("8.7.0")
	if err != nil {
		t.Fatal(err)
	}
	sink := make()
	stream := audit.Stream{Exporter: "es", Partition: 3, Log: slog.New(slog.NewTextHandler(log, nil))}
	if _, err := sink.Open(t.Context(), stream, audit.Head{}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = sink.Close() })
	return sink
}

func deliver(t *testing.T, sink audit.Sink, items []audit.Item) {
	t.Helper()
	if err := sink.Deliver(t.Context(), items); err != nil {
		t.Fatal(err)
	}
}
