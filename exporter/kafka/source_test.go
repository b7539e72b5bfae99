//go:build integration || slow

package kafka_test

import (
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

// TestAStreamOverSeveralTopicsIsReadBackAndVerified, in each format, also one written with transactions, whose markers take
// offsets too. One record is too big for its topic.
func TestAStreamOverSeveralTopicsIsReadBackAndVerified(t *testing.T) {
	schemas := srfake.New()
	defer schemas.Close()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	registry := &kafka.Registry{URL: schemas.URL()}
	cases := map[string]kafka.Settings{
		"json": {}, "protobuf": {Format: "protobuf", Delivery: "exactly-once"}, "protobuf-registry": {Format: "protobuf", Registry: registry},
		"avro": {Format: "avro", Registry: registry, Delivery: "exactly-once"},
	}
	var topics []string // that are there; those of json are made, and one of them never
	for name := range cases {
		if name != "json" {
			topics = append(topics, "all-"+name, "jobs-"+name, "timers-"+name)
		}
	}
	cluster := newFake(t, kfake.BrokerConfigs(map[string]string{"message.max.bytes": "20000"}), kfake.SeedTopics(3, topics...))
	for name, settings := range cases {
		settings.Brokers, settings.Create, settings.Compression = []string{cluster.address}, kafka.Create{Partitions: 3}, "none"
		settings.Topic, settings.Topics = "all-"+name, map[string]string{"JOB": "jobs-" + name, "TIMER": "timers-" + name}
		sinks, err := kafka.Sinks(settings)
		if err != nil {
			t.Fatal(err)
		}
		e := audit.New(sinks(), audit.Options{Key: key, BatchItems: 7})
		if err := errors.Join(e.Configure(export.Context{ID: "kafka", Partition: 1}), e.Open(t.Context())); err != nil {
			t.Fatal(err)
		}
		for i := range int64(100) {
			r := &record.Record{Position: i + 1, Timestamp: 1000 + i/9, ValueType: record.JobValue, Value: &record.Job{ProcessInstanceKey: i % 11}}
			if i%3 == 0 {
				r.ValueType, r.Value = record.IncidentValue, &record.Incident{ProcessInstanceKey: i % 11}
			}
			if i == 50 {
				r.Value = &record.Job{ProcessInstanceKey: i % 11, ErrorMessage: strings.Repeat("x", 30_000)}
			}
			if err := e.Export(t.Context(), r); err != nil {
				t.Fatal(err)
			}
		}
		metadata, err := e.Flush(t.Context())
		if err = errors.Join(err, e.Close()); err != nil {
			t.Fatal(err)
		}
		head, _ := audit.ReadHead(metadata)
		verifier := verify.New(verify.Options{Key: key.Public().(ed25519.PublicKey), Heads: map[int32]audit.Head{1: head}})
		sources, err := settings.Sources(t.Context(), verify.Reading{})
		if err == nil {
			err = verify.Merge(t.Context(), sources, func(item *verify.Item) {
				if r, partition, err := record.ReadEnvelope(item.JSON); err != nil || partition != 1 || r.Position != item.Link.Sequence {
					t.Errorf("%s: read %s, %v", name, item.JSON, err)
				}
				verifier.Add(item)
			})
		}
		if report := verifier.Report(); err != nil || !report.Complete || report.Streams[0].To != 100 || report.Streams[0].Items != 100 {
			t.Errorf("%s: the answer is %+v, %v", name, report, err)
		}
	}
}
