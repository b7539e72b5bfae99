package cli

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/config"
	dto "github.com/prometheus/client_model/go"
)

// liveNode is a payhub dev in this process, on free ports.
type liveNode struct {
	*node
	addresses map[string]string
	log       *lines
}

// startDev runs payhub dev until the test ends.
func startDev(t *testing.T, settings map[string]any) *liveNode {
	t.Helper()
	defaults := map[string]any{
		"engine.data": t.TempDir(), "hub.tenants": []string{"greenbank", "bluebank"},
		"grpc.listen": "127.0.0.1:0", "http.listen": "127.0.0.1:0", "management.listen": "127.0.0.1:0",
	}
	for key, value := range settings {
		defaults[key] = value
	}
	loaded, err := config.Load(config.Sources{Defaults: defaults})
	if err != nil {
		t.Fatal(err)
	}
	log := &lines{}
	n := newNode(loaded, newLog(log, &loaded.Config))
	n.dev = true
	ctx, end := context.WithCancel(context.Background())
	ended, file := make(chan error, 1), filepath.Join(t.TempDir(), "addresses.json")
	go func() { ended <- n.run(ctx, file, startParts) }()
	t.Cleanup(func() {
		end()
		if err := <-ended; err != nil {
			t.Errorf("payhub dev ended with %v", err)
		}
	})
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if text, err := os.ReadFile(file); err == nil {
			live := &liveNode{node: n, log: log}
			if err := json.Unmarshal(text, &live.addresses); err != nil {
				t.Fatal(err)
			}
			return live
		}
		if time.Now().After(deadline) {
			t.Fatalf("payhub dev was not ready within a minute; its log:\n%s", log)
		}
	}
}

// pay makes a payment and waits until it is committed.
func (n *liveNode) pay(t *testing.T) (transaction string) {
	t.Helper()
	r := payhub(nil, strings.Fields("transfer create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD --http-address "+n.addresses[listenHTTP])...)
	if r.code != 0 {
		t.Fatalf("the payment is refused: %s", r.err)
	}
	transaction = strings.Fields(r.out)[1]
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		shown := payhub(nil, "transfer", "show", transaction, "--tenant", "greenbank", "--http-address", n.addresses[listenHTTP])
		if strings.Contains(shown.out, "COMMITTED") {
			return transaction
		}
		if time.Now().After(deadline) {
			t.Fatalf("the payment is not committed within a minute: %s%s", shown.out, shown.err)
		}
	}
}

// families are the node's metrics now, by name.
func (n *liveNode) families(t *testing.T) map[string]*dto.MetricFamily {
	t.Helper()
	families, err := n.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]*dto.MetricFamily{}
	for _, f := range families {
		all[f.GetName()] = f
	}
	return all
}

// documented is a row of docs/reference/metrics.md.
var documented = regexp.MustCompile("(?m)^\\| `([a-z0-9_]+)` \\| .* \\|$")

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
	return "| `" + f.GetName() + "` | " + strings.ToLower(f.GetType().String()) + " | " + strings.Join(labels, ", ") + " | " + f.GetHelp() + " |"
}

func TestMetricsOfARunningNode(t *testing.T) {
	n := startDev(t, nil)
	n.pay(t)
	text, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	always, sometimes, found := strings.Cut(string(text), "## Only when there is something to tell")
	if !found {
		t.Fatal("docs/reference/metrics.md has no section of metrics that are not always there")
	}
	rows := map[string]string{}
	for _, match := range documented.FindAllStringSubmatch(string(text), -1) {
		rows[match[1]] = match[0]
	}
	waitForMetric(t, n, "payhub_payment_duration_seconds")
	live := n.families(t)
	if up := live["payhub_operations_store_up"].GetMetric(); len(up) != 1 || up[0].GetGauge().GetValue() != 1 {
		t.Errorf("the operations store does not tell what waits; the log:\n%s", n.log)
	}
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
	source := goSource(t, "../..")
	for name := range rows {
		switch {
		case live[name] != nil:
		case strings.Contains(always, "`"+name+"`"):
			t.Errorf("docs/reference/metrics.md has %s, and the node has not", name)
		case strings.Contains(sometimes, "`"+name+"`") && !strings.Contains(source, `"`+name+`"`):
			t.Errorf("docs/reference/metrics.md has %s, and nothing in the source makes it", name)
		}
	}
}

// waitForMetric waits until a metric is there.
func waitForMetric(t *testing.T, n *liveNode, name string) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); n.families(t)[name] == nil; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("there is no %s within a minute", name)
		}
	}
}

// goSource is the text of all Go files that are no tests.
func goSource(t *testing.T, root string) string {
	t.Helper()
	var all strings.Builder
	err := filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") || strings.HasSuffix(path, ".pb.go") {
			return err
		}
		text, err := os.ReadFile(path)
		all.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all.String()
}
