package server

import (
	"context"

	"github.com/payhub/payhub/hub/internal/server/config"
	"github.com/payhub/payhub/hub/internal/server/doctor"
)

// kafkaTopics checks the topics of each exporter to Kafka. The check of the exporters reports an invalid entry.
func (x examiner) kafkaTopics(ctx context.Context) (findings []doctor.Finding) {
	if !x.HasRole("engine") { // other nodes need not reach the brokers
		return nil
	}
	for _, settings := range x.Exporters {
		entry, err := ReadExporterEntry(ctx, x.Loaded, settings)
		if err != nil || entry.Kind != "kafka" {
			continue
		}
		exporter := doctor.KafkaExporter{ID: entry.ID, Chained: true}
		if exporter.Failure = config.Object(entry.Settings(), &exporter.Settings); exporter.Failure == nil {
			exporter.Topics, exporter.Failure = exporter.Settings.Inspect(ctx)
		}
		findings = append(findings, doctor.KafkaTopics(&x.Config, exporter)...)
	}
	return findings
}
