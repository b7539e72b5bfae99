//go:build integration || slow

package kafka_test

import (
	"crypto/ed25519"
	"errors"
	"testing"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/sr/srfake"
)

// BenchmarkFormats is the cost of a record from the engine to the wire in each format.
func BenchmarkFormats(b *testing.B) {
	schemas := srfake.New()
	defer schemas.Close()
	variables, err := record.ParseDocument([]byte(`{"businessKey":"1","amount":{"amount":"10.50","currency":"USD"},"payer":"27710101999"}`))
	if err != nil {
		b.Fatal(err)
	}
	job := &record.Job{
		Type: "hold-funds", Retries: 3, RecurringTime: -1, Deadline: -1, Timeout: -1, Variables: variables, ElementID: "hold", BpmnProcessID: "transfer",
		ProcessDefinitionVersion: 1, ProcessDefinitionKey: record.Key(1, 1<<20), ElementInstanceKey: record.Key(1, 1<<30+1),
		TenantID: record.DefaultTenant, ProcessInstanceKey: record.Key(1, 1<<30), CustomHeaders: nil, Tags: []string{},
	}
	for name, s := range map[string]kafka.Settings{
		"json": {}, "protobuf": {Format: "protobuf"}, "avro": {Format: "avro", Registry: &kafka.Registry{URL: schemas.URL()}},
	} {
		b.Run(name, func(b *testing.B) {
			cluster := newFake(b, kfake.BlackholeProduce())
			s.Brokers = []string{cluster.address}
			sinks, err := kafka.Sinks(s)
			if err != nil {
				b.Fatal(err)
			}
			sink := sinks()
			e := audit.New(sink, audit.Options{Key: ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), Version: "8.8.0"})
			if err := errors.Join(e.Configure(export.Context{ID: "kafka", Partition: 1}), e.Open(b.Context())); err != nil {
				b.Fatal(err)
			}
			defer e.Close()
			r := &record.Record{SourcePosition: 1, Key: record.Key(1, 1<<30+2), Timestamp: 1_800_000_000_000, ValueType: record.JobValue, Value: job}
			b.ReportAllocs()
			for r.Position = 1; b.Loop(); r.Position++ {
				if err := e.Export(b.Context(), r); err != nil {
					b.Fatal(err)
				}
			}
			text := record.AppendEnvelope(nil, r, 1, "8.8.0")
			if packed := sink.(audit.Packer).Pack(nil, r.ValueType, text); packed != nil {
				text = packed
			}
			b.ReportMetric(float64(len(text)), "bytes/record")
		})
	}
}

// BenchmarkDeliver is the cost of a record from the audit stream to the wire; a broker in this process throws it away.
func BenchmarkDeliver(b *testing.B) {
	for _, compression := range []string{"none", "gzip", "lz4", "snappy", "zstd"} {
		b.Run(compression, func(b *testing.B) {
			cluster := newFake(b, kfake.BlackholeProduce())
			sink, _ := open(b, kafka.Settings{Brokers: []string{cluster.address}, Compression: compression}, audit.Head{})
			const batch = 5_000
			head, count := audit.Head{}, 0
			items := chain(head, batch, 500)
			b.ReportAllocs()
			for b.Loop() {
				if count++; count%batch != 0 {
					continue
				}
				if err := sink.Deliver(b.Context(), items); err != nil {
					b.Fatal(err)
				}
				for i := range items {
					items[i].Link.Sequence += batch
				}
			}
		})
	}
}
