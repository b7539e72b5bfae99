package cli

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/server"
	dto "github.com/prometheus/client_model/go"
	"google.golang.org/protobuf/encoding/protodelim"

	"github.com/payhub/payhub/internal/testkit"
)

// liveNode is a payhub dev in this process, on free ports.
type liveNode struct {
	*config.Loaded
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
	loaded, err := config.Load(config.Sources{Defaults: defaults, Simulators: true})
	if err != nil {
		t.Fatal(err)
	}
	log := &lines{}
	ctx, end := context.WithCancel(context.Background())
	ended, file := make(chan error, 1), filepath.Join(t.TempDir(), "addresses.json")
	go func() {
		ended <- server.Run(ctx, server.Options{Config: loaded, Log: log, Version: version, AddressesFile: file, Dev: &server.Dev{}})
	}()
	t.Cleanup(func() {
		end()
		if err := <-ended; err != nil {
			t.Errorf("payhub dev ended with %v", err)
		}
	})
	live := &liveNode{Loaded: loaded, log: log}
	testkit.Succeeds(t, "payhub dev is ready", func() error {
		text, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("its log:\n%s", log)
		}
		return json.Unmarshal(text, &live.addresses)
	})
	return live
}

// pay makes a payment and waits until it is committed.
func (n *liveNode) pay(t *testing.T) (transaction string) {
	t.Helper()
	out := n.command(t, strings.Fields("transfer create --payer 27710101999 --payee 27713803912 --amount 10.50 --currency USD")...)
	transaction = strings.Fields(out)[1]
	testkit.Contains(t, "COMMITTED", func() string { return n.command(t, "transfer", "show", transaction, "--tenant", "greenbank") })
	return transaction
}

// families are the node's metrics now, by name.
func (n *liveNode) families(t *testing.T) map[string]*dto.MetricFamily {
	t.Helper()
	r, _ := http.NewRequest(http.MethodGet, "http://"+n.addresses["management"]+"/metrics", nil)
	r.Header.Set("Accept", "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited")
	r.Close = true
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	all := map[string]*dto.MetricFamily{}
	for body := bufio.NewReader(response.Body); ; {
		f := &dto.MetricFamily{}
		if err := protodelim.UnmarshalFrom(body, f); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all[f.GetName()] = f
	}
}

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
	testkit.Integration(t)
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
