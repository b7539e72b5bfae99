package server

import (
	"fmt"
	"time"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
)

// lossReporter is a sink that notices when its destination has lost records.
type lossReporter interface {
	OnLoss(report func(what string))
}

// watchedSink returns a new sink whose losses reach the metrics and the doctor.
func (one configuredExporter) watchedSink(n *node) audit.Sink {
	sink := one.sink()
	if reporter, ok := sink.(lossReporter); ok {
		reporter.OnLoss(func(what string) { n.telemetry.Losses.Add(one.id, what) })
	}
	return sink
}

func lostRecords(n *node) (findings []doctor.Finding) {
	for _, loss := range n.telemetry.Losses.Recent() {
		findings = append(findings, doctor.Finding{
			Check: "audit-gap", Level: doctor.Error,
			Problem: fmt.Sprintf("The exporter %s found at %s that %s.", loss.Exporter, loss.At.UTC().Format(time.RFC3339), loss.What),
			Fix:     "See \"Fill a gap\" in docs/guides/integrate/audit.md.",
		})
	}
	return findings
}
