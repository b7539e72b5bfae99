//go:build slow

package kafka_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/test/demo"
	"github.com/payhub/payhub/test/executable"
)

// messages reads a topic with kcat. A topic that does not exist yet has none.
func messages(t *testing.T, address, topic string) (all []consumed) {
	t.Helper()
	out, _ := kcat(t, address, "-t", topic, "-C", "-e", "-q", "-J").Output()
	for line := range strings.Lines(string(out)) {
		var c consumed
		if err := json.Unmarshal([]byte(line), &c); err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	return all
}

func TestAPaymentReachesItsConsumers(t *testing.T) {
	address, data, config := broker(t).Address, t.TempDir(), filepath.Join(t.TempDir(), "payhub.yaml")
	settings := fmt.Sprintf(`exporters:
  - {kind: kafka, brokers: [%q], topic: records, payments: true, mask: true, create: {partitions: 3}}
  - {kind: kafka, id: phee, brokers: [%[1]q], topic: phee, profile: phee, mask: true}
  - {kind: kafka-events, brokers: [%[1]q], eventsTopic: payhub-events, create: {partitions: 3, forever: true}}
`, address)
	if err := os.WriteFile(config, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	hub := demo.Start(t, demo.Built(t), "--data", data, "--config", config)
	hub.Pay("10.50")

	t.Run("payment events", func(t *testing.T) { paymentEvents(t, address) })
	t.Run("the example's table", func(t *testing.T) { paymentsTable(t, address) })
	t.Run("Payment Hub EE's importer", func(t *testing.T) {
		types := map[string]bool{}
		testkit.Eventually(t, "the end of the payment is exported", func() (ended bool) {
			for _, m := range messages(t, address, "phee") {
				var r struct{ ValueType, Intent string }
				if err := json.Unmarshal([]byte(m.Payload), &r); err != nil {
					t.Fatal(err)
				}
				types[r.ValueType] = true
				ended = ended || r.Intent == "ELEMENT_COMPLETED" && strings.Contains(m.Payload, `"bpmnElementType":"PROCESS"`)
			}
			return ended
		})
		if !types["JOB"] || !types["VARIABLE"] || types["TIMER"] || types["MESSAGE_SUBSCRIPTION"] {
			t.Errorf("the topic has the value types %v", slices.Sorted(maps.Keys(types)))
		}
	})
	hub.AwaitVerified(data, "--config", config, "--exporter", "kafka")
}

func paymentEvents(t *testing.T, address string) {
	var events []consumed
	testkit.Eventually(t, "the last event is exported", func() bool {
		events = messages(t, address, "payhub-payments")
		return len(events) > 0 && strings.Contains(events[len(events)-1].Payload, "payhub.payment.committed")
	})
	var states []string
	for _, m := range events {
		var event struct {
			SpecVersion string
			Data        struct{ TransactionID, State string }
		}
		if err := json.Unmarshal([]byte(m.Payload), &event); err != nil || event.SpecVersion != "1.0" || m.Key != event.Data.TransactionID {
			t.Errorf("the event with the key %q is %s, %v", m.Key, m.Payload, err)
		}
		if m.Partition != events[0].Partition || strings.Contains(m.Payload, demo.Payer) {
			t.Errorf("an event is in another partition, or not masked: %+v", m)
		}
		if !slices.Contains(states, event.Data.State) { // delivery is at least once
			states = append(states, event.Data.State)
		}
	}
	if got := strings.Join(states, " "); got != "RECEIVED RESERVED COMMITTED" {
		t.Errorf("the states are %s", got)
	}
}

func paymentsTable(t *testing.T, address string) {
	binary := executable.Build(t, "standard", "./examples/payments-table")
	ctx, stop := context.WithTimeout(t.Context(), testkit.Timeout)
	defer stop()
	table := exec.CommandContext(ctx, binary, "-brokers", address)
	table.Stderr = t.Output()
	out, err := table.StdoutPipe()
	if err == nil {
		err = table.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	found := false
	for lines := bufio.NewScanner(out); !found && lines.Scan(); {
		found = strings.HasPrefix(lines.Text(), "greenbank ") && strings.HasSuffix(lines.Text(), " transfer 10.50 USD COMMITTED")
	}
	stop()
	if err := table.Wait(); !found {
		t.Errorf("the table never showed the committed payment: %v", err)
	}
}
