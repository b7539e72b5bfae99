package telemetry

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/payhub/payhub/hub/internal/durability/logarchive"
)

// WatchRestore registers the metrics that show whether the hub can be restored.
func (t *Telemetry) WatchRestore(health func() logarchive.Health) {
	const gauge = prometheus.GaugeValue
	t.Metrics.MustRegister(newCollector("", nil, []metric{
		{"payhub_restore_verified_timestamp_seconds", "Up to when a restore is verified, in Unix seconds; 0 without an intact backup.", gauge},
		{"payhub_backup_unverified_bytes", "Bytes of the newest backup that are present, but not yet compared with their checksums.", gauge},
		{"payhub_backup_damage_timestamp_seconds", "When the backup store was last seen damaged, in Unix seconds; 0 after a day.", gauge},
	}, func() []sample {
		h := health()
		return []sample{{"", []float64{float64(h.Until / 1000), float64(h.UnreadBytes), float64(max(0, h.LastDamageAt.Unix()))}}}
	}))
}
