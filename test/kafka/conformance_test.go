//go:build slow

package kafka_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/audit/verify"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/internal/testkit/exportertest"
)

// TestConformance runs the sinks' kit on a real Kafka; faults are made in exporter/kafka and by the test of an outage.
func TestConformance(t *testing.T) {
	address := broker(t).Address
	for _, delivery := range []string{"at-least-once", "exactly-once"} {
		subject := 0
		t.Run(delivery, func(t *testing.T) {
			exportertest.RunListed(t, "Kafka 4.1, "+delivery, func() (exportertest.Subject, error) {
				subject++
				s := kafka.Settings{
					Brokers: []string{address}, Topic: fmt.Sprint("kit-", delivery, "-", subject), Delivery: delivery, Create: kafka.Create{Partitions: 1},
				}
				sinks, err := kafka.Sinks(s)
				return exportertest.Subject{Sink: sinks, Read: func() ([]audit.Item, error) { return items(s) }, Exact: delivery == "exactly-once"}, err
			})
		})
	}
}

// items reads a topic of one partition as `payhub audit verify` does.
func items(s kafka.Settings) (list []audit.Item, err error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	sources, err := s.Sources(ctx, verify.Reading{})
	if err != nil {
		return nil, err
	}
	for {
		item, err := sources[0].Next(ctx)
		if errors.Is(err, io.EOF) {
			return list, nil
		}
		if err != nil {
			return nil, err
		}
		list = append(list, audit.Item{Stream: audit.Stream{Partition: item.Partition}, JSON: item.JSON, Link: item.Link, Seal: item.Seal})
	}
}
