//go:build slow

package kafka_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"syscall"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/file"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/demo"
)

var benchedStream = audit.Stream{Exporter: "kafka", Partition: 1, Signer: "0011223344556677"}

// exportedItems returns the audit stream of a hub that has made some payments.
func exportedItems(b *testing.B, payments int) (items []audit.Item) {
	dir := b.TempDir()
	hub := demo.Start(b, demo.Built(b), "--data", b.TempDir(), "--exporters", fmt.Sprintf("[{kind: file, dir: %q}]", dir))
	for n := range payments {
		hub.Pay(fmt.Sprintf("1.%02d", n%100))
	}
	folders, err := file.Streams(dir)
	if err != nil {
		b.Fatal(err)
	}
	for _, folder := range folders {
		err := file.Read(folder, func(document []byte) error {
			text, link, _, err := audit.ReadDocument(bytes.Clone(document))
			var r struct {
				Value struct{ ProcessInstanceKey int64 }
			}
			if err == nil && json.Unmarshal(text, &r) == nil && r.Value.ProcessInstanceKey > 0 { // The deployments are no payment's.
				items = append(items, audit.Item{Stream: benchedStream, InstanceKey: r.Value.ProcessInstanceKey, JSON: text, Link: link})
			}
			return err
		})
		if err != nil {
			b.Fatal(err)
		}
	}
	return items
}

func ownCPU(b *testing.B) float64 {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return float64(usage.Utime.Nano() + usage.Stime.Nano())
}

// BenchmarkCompression delivers the records of 100 payments with each codec in turn. It reports the exporter's CPU time and the bytes
// in the broker's log, as ratios to those of LZ4.
func BenchmarkCompression(b *testing.B) {
	const payments = 100
	server, items := broker(b), exportedItems(b, payments)
	codecs := []string{"lz4", "gzip", "none"}
	sinks, spent := map[string]audit.Sink{}, map[string]float64{}
	for _, codec := range codecs {
		newSink, err := kafka.Sinks(kafka.Settings{Brokers: []string{server.Address}, Topic: "cost." + codec, Compression: codec})
		if err != nil {
			b.Fatal(err)
		}
		sinks[codec] = newSink()
		defer sinks[codec].Close()
		testkit.Succeeds(b, "the topic", func() error {
			if _, err := sinks[codec].Open(b.Context(), benchedStream, audit.Head{}); err != nil {
				return err
			}
			return sinks[codec].Deliver(b.Context(), items[:1])
		})
	}
	sequence := items[0].Link.Sequence
	for b.Loop() {
		for i := range items {
			sequence++
			items[i].Link.Sequence = sequence
		}
		for _, codec := range codecs {
			before := ownCPU(b)
			for batch := range slices.Chunk(items, 5_000) { // the exporter's largest
				if err := sinks[codec].Deliver(b.Context(), batch); err != nil {
					b.Fatal(err)
				}
			}
			spent[codec] += ownCPU(b) - before
		}
	}
	for _, codec := range codecs[1:] {
		b.ReportMetric(spent[codec]/spent["lz4"], codec+"-cpu/lz4")
		b.ReportMetric(float64(server.Bytes("cost."+codec))/float64(server.Bytes("cost.lz4")), codec+"-bytes/lz4")
	}
	b.ReportMetric(spent["gzip"]/float64(b.N*payments)/1e3, "gzip-µs/payment")
}
