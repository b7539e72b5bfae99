package cli

import "testing"

// Payments go on without the brokers and the search server that exporters write to. Health and console name each of them.
func TestPaymentsGoOnWithoutWhatExportersWriteTo(t *testing.T) {
	const nobody = "127.0.0.1:1"
	n := startDev(t, map[string]any{"exporters": []any{
		map[string]any{"kind": "kafka", "brokers": []any{nobody}},
		map[string]any{"kind": "elasticsearch", "url": "http://" + nobody},
	}})
	n.pay(t)
	for _, exporter := range []string{"kafka", "elasticsearch"} {
		n.says(t, exporter, nobody+": connect: connection refused")
	}
}
