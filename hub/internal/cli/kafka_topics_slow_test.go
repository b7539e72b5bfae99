//go:build slow

package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/alerttest"
)

func TestADeletedAuditTopicAlerts(t *testing.T) {
	h, alerts := startKafkaHub(t), alerttest.Start(t, rulesFile, time.Now())
	for range 30 {
		h.pay(t)
	}
	verify := func() result { return h.audit("verify", "--management-address", h.addresses["management"]) }
	testkit.Succeeds(t, "the stream verifies", func() error { return failureOf(verify()) })
	alerts.Add(h.management(t, "/metrics"))
	alerts.Expect()

	if err := h.cluster.DeleteTopic("payhub-records"); err != nil {
		t.Fatal(err)
	}
	h.pay(t)
	doctor := func() string { return payhub(nil, "doctor", "--http-address", h.addresses["http"]).out }
	testkit.Contains(t, "the Kafka topic payhub-records has a gap", doctor)
	alerts.Add(h.management(t, "/metrics"))
	alerts.Expect("AuditRecordsLost")
	testkit.Contains(t, "gap at", func() string { return verify().out })
	if out := verify().out; strings.Count(out, "\n") > 20 {
		t.Errorf("the report is too long:\n%s", out)
	}
}
