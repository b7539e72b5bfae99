package telemetry

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// SigningKey reports on a tenant's JWS key at the Connection Manager. created is zero while the key is not known.
func (t *Telemetry) SigningKey(tenant string, status func() (created time.Time, failing bool)) {
	const gauge = prometheus.GaugeValue
	list := []metric{
		{"payhub_mojaloop_signing_key_created_timestamp_seconds", "When the tenant's JWS key was created, in seconds since 1970.", gauge},
		{"payhub_mojaloop_signing_key_failing", "1 while the tenant's JWS key cannot be checked or rotated.", gauge},
	}
	t.Metrics.MustRegister(newCollector("", prometheus.Labels{"tenant": tenant}, list, func() []sample {
		created, failing := status()
		return []sample{{"", []float64{float64(max(created.Unix(), 0)), boolValue(failing)}}}
	}))
}
