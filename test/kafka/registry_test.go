//go:build slow

package kafka_test

import (
	"crypto/ed25519"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	exporter "github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/test/kafka"
	"github.com/twmb/franz-go/pkg/sr"
)

// TestARealRegistryTakesTheSchemas, with the strictest rule for their changes, and payhub verifies what it wrote with them.
func TestARealRegistryTakesTheSchemas(t *testing.T) {
	registry, err := kafka.StartRegistry(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = registry.Stop() }() // a folder that stays is a temporary one
	client, err := sr.NewClient(sr.URLs(registry.URL))
	if err != nil {
		t.Fatal(err)
	}
	for _, answer := range client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatFullTransitive}) {
		if answer.Err != nil {
			t.Fatal(answer.Err)
		}
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	for _, format := range []string{"avro", "protobuf"} {
		settings := exporter.Settings{Brokers: []string{broker(t).Address}, Topic: "typed-" + format, Format: format, Registry: &exporter.Registry{URL: registry.URL}}
		for first := range int64(2) { // the second time, the schema is there
			settings.Registry.Never = first > 0
			sinks, err := exporter.Sinks(settings)
			if err != nil {
				t.Fatal(err)
			}
			e := audit.New(sinks(), audit.Options{Key: key})
			if err := errors.Join(e.Configure(export.Context{ID: "kafka", Partition: int32(first + 1)}), e.Open(t.Context())); err != nil {
				t.Fatal(err)
			}
			for i := range int64(100) {
				if err := e.Export(t.Context(), &record.Record{Position: i + 1, Timestamp: 1000 + i, ValueType: record.JobValue, Value: &record.Job{ProcessInstanceKey: i % 7}}); err != nil {
					t.Fatal(err)
				}
			}
			for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) { // a broker that has just started refuses some calls
				if _, err = e.Flush(t.Context()); err == nil || time.Now().After(deadline) {
					break
				}
			}
			if err = errors.Join(err, e.Close()); err != nil {
				t.Fatal(err)
			}
		}
		verifier := verify.New(verify.Options{Key: key.Public().(ed25519.PublicKey)})
		sources, err := settings.Sources(t.Context(), verify.Reading{})
		if err == nil {
			err = verify.Merge(t.Context(), sources, verifier.Add)
		}
		if report := verifier.Report(); err != nil || !report.Complete || len(report.Streams) != 2 || report.Streams[1].To != 100 {
			t.Errorf("%s: the answer is %+v, %v", format, report, err)
		}
	}
}
