package examine

import (
	"context"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/hub/internal/durability/exporters"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// kafkaTopics checks the topics of each exporter to Kafka. The check of the exporters reports an invalid entry.
func (x Node) kafkaTopics(ctx context.Context) (findings []doctor.Finding) {
	if !x.HasRole("engine") { // other nodes need not reach the brokers
		return nil
	}
	for _, settings := range x.Exporters {
		entry, err := exporters.ReadEntry(ctx, x.Loaded, settings)
		if err != nil {
			continue
		}
		exporter := doctor.KafkaExporter{ID: entry.ID}
		var topics []string
		switch entry.Kind {
		case "kafka":
			exporter.Chained, err = true, config.Object(entry.Settings(), &exporter.Settings)
			if err == nil {
				exporter.Expected, err = exporter.Settings.StandingTopics()
			}
		case eventtopics.Kind:
			var s eventtopics.Settings
			err = config.Object(entry.Settings(), &s)
			exporter.Settings, exporter.Expected, topics = s.Kafka(), s.Topics(), s.Topics()
		default:
			continue
		}
		if exporter.Failure = err; err == nil {
			exporter.Topics, exporter.Failure = exporter.Settings.Inspect(ctx, topics...)
		}
		findings = append(findings, doctor.KafkaTopics(&x.Config, exporter)...)
	}
	return findings
}
