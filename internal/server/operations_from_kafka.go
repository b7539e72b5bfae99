package server

import (
	"context"
	"fmt"
	"sync"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/config"
)

// fillFromKafka fills the operations store from what the first exporter of the kind kafka writes. What it gives says among the
// engine's exporters how far the store is.
func (n *node) fillFromKafka(ctx context.Context, store *ops.Store) (func() export.Exporter, error) {
	settings, err := n.kafkaExporter(ctx)
	if err != nil {
		return nil, usage("configuration", "operations.source is kafka: "+err.Error(), "see docs/guides/operate/operations-store.md")
	}
	reader, err := kafka.NewReader(settings)
	if err != nil {
		return nil, usage("configuration", "operations.source is kafka, but its exporter cannot be used: "+err.Error(), "see docs/reference/exporters.md")
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var reading sync.WaitGroup
	source := &opsstore.Topics{Store: store, Connect: reader.Connect, Names: reader.Topics, JSON: reader.JSON, Log: n.log.With("part", "operations store")}
	reading.Go(func() { source.Run(ctx) })
	n.onStop("reading of the operations store from Kafka", func(context.Context) error {
		cancel()
		reading.Wait()
		return nil
	})
	return func() export.Exporter { return opsstore.NewArrivals(store, source.Failure) }, nil
}

// kafkaExporter finds the settings of the exporter, which must let through all that the store needs.
func (n *node) kafkaExporter(ctx context.Context) (s kafka.Settings, err error) {
	for _, settings := range n.Exporters {
		if settings["kind"] != "kafka" {
			continue
		}
		resolved, err := withSecrets(ctx, n.secrets(), settings)
		if err != nil {
			return s, err
		}
		var entry ExporterEntry
		if err := config.Object(resolved.(map[string]any), &entry); err != nil {
			return s, err
		}
		accept, err := entry.Filter.Accept()
		if err != nil {
			return s, err
		}
		if err := needed(accept); err != nil {
			return s, err
		}
		return s, config.Object(entry.Settings(), &s)
	}
	return s, fmt.Errorf("exporters has no entry of that kind, which writes what is to be read")
}

// needed says what a filter leaves out that the operations store is made from.
func needed(accept func(*record.Record) bool) error {
	for _, valueType := range record.ValueTypes() {
		event := &record.Record{Type: record.Event, ValueType: valueType, Value: record.NewValue(valueType)}
		if opsstore.Accept(event) && !accept(event) {
			return fmt.Errorf("the filter of the exporter leaves out events of %s, which the operations store needs (filter: {include: [usual, job_batch, journal]} has all)", valueType)
		}
	}
	return nil
}
