//go:build integration || slow

package cli

import (
	"net"
	"slices"
	"strconv"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/platform/freeport"
)

// Filled from Kafka, the store says like any exporter that it does not get on, with the reason. It has every payment when Kafka is there.
func TestAStoreThatIsFilledFromKafkaSaysWhenItIsNot(t *testing.T) {
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	n := startDev(t, map[string]any{"operations.source": "kafka", "exporters": []any{
		map[string]any{
			"kind": "kafka", "brokers": []any{address}, "mask": false, "filter": map[string]any{"include": []any{"usual", "job_batch", "journal"}},
		},
	}})
	paid := []string{n.pay(t)}
	n.says(t, opsstore.ID, "it is not filled from Kafka")
	lag := n.families(t)["payhub_exporter_lag_seconds"].GetMetric()
	if !slices.ContainsFunc(lag, func(m *dto.Metric) bool {
		return m.GetLabel()[0].GetValue() == opsstore.ID && m.GetGauge().GetValue() > 0
	}) {
		t.Errorf("no metric says that the store is behind: %v", lag)
	}

	_, text, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(text)
	if err != nil {
		t.Fatal(err)
	}
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.Ports(port))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	n.listed(t, append(paid, n.pay(t)))
	missing := n.families(t)["payhub_operations_missing_records"].GetMetric()
	if len(missing) != 1 || missing[0].GetGauge().GetValue() != 0 {
		t.Errorf("records are said to be missing: %v", missing)
	}
}
