package exporters

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/failure"
)

// fillFromKafka fills the operations store from the topics of the first Kafka exporter. The exporter that it returns only reports
// the store's progress to the engine.
func (n Node) fillFromKafka(ctx context.Context) (func() export.Exporter, error) {
	settings, err := StoreSource(ctx, n.Settings, func(text string) { n.Log.Warn(text) })
	if err != nil {
		return nil, failure.Usage("configuration", "operations.source is kafka: "+err.Error(), "see docs/guides/operate/cluster.md")
	}
	reader, err := kafka.NewReader(settings)
	if err != nil {
		return nil, failure.Usage("configuration", "operations.source is kafka, but its exporter cannot be used: "+err.Error(),
			"see docs/guides/integrate/audit.md")
	}
	source := &opsstore.Topics{
		Store: n.Store, Connect: reader.Connect, Names: reader.Topics, JSON: reader.JSON, Log: n.Log.With("part", "operations store"),
	}
	n.Background(source.Run)
	return func() export.Exporter { return opsstore.NewArrivals(n.Store, source.Failure) }, nil
}

// StoreSource returns the settings of the first Kafka exporter.
func StoreSource(ctx context.Context, c *config.Loaded, warn func(string)) (s kafka.Settings, err error) {
	for _, settings := range c.Exporters {
		if settings["kind"] != "kafka" {
			continue
		}
		entry, err := ReadEntry(ctx, c, settings)
		if err != nil {
			return s, err
		}
		accept, err := entry.Filter.Accept()
		if err != nil {
			return s, err
		}
		if err := checkStoreFilter(accept); err != nil {
			return s, err
		}
		if err := requireMaskStated(c, entry, "the operations store"); err != nil {
			return s, err
		}
		if !hasJournals(accept) {
			warn("operations.source is kafka, and the filter of its exporter leaves out JOURNAL records, so lists show every payment " +
				"with legs as IN_DOUBT: set filter: {include: [usual, job_batch, journal]}")
		}
		return s, config.Object(entry.Settings(), &s)
	}
	return s, fmt.Errorf("exporters has no Kafka exporter to read from")
}

// checkStoreFilter rejects a filter that drops records which the operations store needs.
func checkStoreFilter(accept func(*record.Record) bool) error {
	for _, valueType := range record.ValueTypes() {
		event := &record.Record{Type: record.Event, ValueType: valueType, Value: record.NewValue(valueType)}
		if opsstore.Accept(event) && !accept(event) {
			return fmt.Errorf("the filter of the exporter leaves out events of %s, which the operations store needs (filter: {include: [usual, job_batch, journal]} has all)", valueType)
		}
	}
	return nil
}

func hasJournals(accept func(*record.Record) bool) bool {
	return accept(&record.Record{Type: record.Event, ValueType: record.JournalValue, Intent: record.JournalAppended, Value: &record.Journal{}})
}
