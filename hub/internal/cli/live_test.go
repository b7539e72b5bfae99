//go:build slow

package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	dto "github.com/prometheus/client_model/go"

	"github.com/payhub/payhub/internal/testkit"
)

// documented is a row of docs/reference/metrics.md.
var documented = regexp.MustCompile("(?m)^`([a-z0-9_]+)` \\| .*$")

// metricRow is the row that docs/reference/metrics.md should have.
func metricRow(f *dto.MetricFamily) string {
	var labels []string
	for _, m := range f.GetMetric() {
		for _, l := range m.GetLabel() {
			if !slices.Contains(labels, l.GetName()) {
				labels = append(labels, l.GetName())
			}
		}
	}
	slices.Sort(labels)
	return "`" + f.GetName() + "` | " + strings.ToLower(f.GetType().String()) + " | " + strings.Join(labels, ", ") + " | " + f.GetHelp()
}

func TestMetricsOfARunningNode(t *testing.T) {
	n := startDev(t, nil)
	n.pay(t)
	text, err := os.ReadFile("../../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[string]string{}
	for _, match := range documented.FindAllStringSubmatch(string(text), -1) {
		rows[match[1]] = match[0]
	}
	waitForMetric(t, n, "payhub_payment_duration_seconds")
	var live map[string]*dto.MetricFamily
	testkit.Eventually(t, "the operations store is up", func() bool { // a scrape gives it two seconds
		live = n.families(t)
		up := live["payhub_operations_store_up"].GetMetric()
		return len(up) == 1 && up[0].GetGauge().GetValue() == 1
	})
	for name, f := range live {
		if strings.HasPrefix(name, "go_") || strings.HasPrefix(name, "process_") {
			continue
		}
		if want := metricRow(f); rows[name] != want {
			t.Errorf("docs/reference/metrics.md has for %s:\n%s\nit should have:\n%s", name, rows[name], want)
		}
	}
	checkExpressions(t, func(name string) bool { return live[name] != nil || rows[name] != "" })
	t.Run("promtool", func(t *testing.T) {
		// Zeebe's users have this name on their dashboards; Prometheus would not call a gauge so.
		text := regexp.MustCompile(`(?m)^(# [A-Z]+ )?zeebe_backpressure_inflight_requests_count.*\n`).ReplaceAllString(n.management(t, "/metrics"), "")
		if complaints := promtool(t, text, "check", "metrics"); complaints != "" {
			t.Error(complaints)
		}
	})
}

// waitForMetric waits until a metric is there.
func waitForMetric(t *testing.T, n *liveNode, name string) {
	t.Helper()
	testkit.Eventually(t, name, func() bool { return n.families(t)[name] != nil })
}
