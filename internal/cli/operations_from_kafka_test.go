package cli

import (
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	dto "github.com/prometheus/client_model/go"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/exporter/opsstore"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/freeport"
)

func TestTheStoreIsFilledFromKafkaOnlyWithAllThatItNeeds(t *testing.T) {
	for _, c := range []struct{ exporters, want string }{
		{`[]`, "exporters has no entry of that kind"},
		{`[{kind: kafka, brokers: ['a:1']}]`, "leaves out events of JOB_BATCH"},
		{`[{kind: kafka, brokers: ['a:1'], filter: {records: [command], include: [usual, job_batch]}}]`, "leaves out events of JOB"},
		{`[{kind: file, dir: x}, {kind: kafka, brokers: ['a:1'], filter: {include: [usual, job_batch]}}]`, ""},
	} {
		loaded, err := config.Load(config.Sources{Environ: []string{"PAYHUB_EXPORTERS=" + c.exporters}})
		if err != nil {
			t.Fatal(err)
		}
		settings, err := newNode(loaded, slog.New(slog.DiscardHandler)).kafkaExporter(t.Context())
		if c.want == "" && (err != nil || len(settings.Brokers) != 1) || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%s: %+v %v, want %q", c.exporters, settings, err, c.want)
		}
	}
}

// Filled from Kafka, the store says like any exporter that it does not get on, with the reason. It has every payment when Kafka is there.
func TestAStoreThatIsFilledFromKafkaSaysWhenItIsNot(t *testing.T) {
	address, err := freeport.Address("127.0.0.1")
	if err != nil {
		t.Fatal(err)
	}
	n := startDev(t, map[string]any{"operations.source": "kafka", "exporters": []any{
		map[string]any{"kind": "kafka", "brokers": []any{address}, "mask": false, "filter": map[string]any{"include": []any{"usual", "job_batch"}}},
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
