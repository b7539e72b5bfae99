package main

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
)

// The events go through payhub's Kafka sink to a broker in this process, one of them twice.
func TestTheTableHasTheNewestStateOfEachPayment(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	sinks, err := kafka.Sinks(kafka.Settings{Brokers: cluster.ListenAddrs(), Payments: true, Format: "protobuf", Create: kafka.Create{Partitions: 1}})
	if err != nil {
		t.Fatal(err)
	}
	var items []audit.Item
	for i, e := range []struct {
		id, state string
		sequence  int
	}{{"a", "RECEIVED", 1}, {"a", "COMMITTED", 9}, {"a", "RECEIVED", 1}, {"b", "ABORTED", 3}} {
		items = append(items, audit.Item{ValueType: audit.PaymentEvent, PaymentID: e.id, Link: audit.Link{Sequence: int64(i + 1)}, JSON: fmt.Appendf(nil,
			`{"data":{"transactionId":%q,"processInstanceKey":%[1]q,"sequence":%d,"state":%q,"tenantId":"green",
			"amount":{"amount":"1.00","currency":"USD"},
			"legs":[{"id":"payer","side":"debit","tenant":"green","state":"idle","amount":{"amount":"1.50","currency":"USD"}}]}}`,
			e.id, e.sequence, e.state)})
	}
	sink := sinks()
	defer sink.Close()
	if _, err = sink.Open(t.Context(), audit.Stream{Exporter: "kafka", Partition: 1}, audit.Head{}); err == nil {
		err = sink.Deliver(t.Context(), items)
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var printed strings.Builder
	err = follow(ctx, cluster.ListenAddrs(), "payhub-payments", func(payments table) {
		if len(payments) == 2 {
			payments.print(&printed)
			stop()
		}
	})
	const leg = "  payer debit green 1.50 USD idle\n"
	if want := "a green 1.00 USD COMMITTED\n" + leg + "b green 1.00 USD ABORTED\n" + leg; err != nil || printed.String() != want {
		t.Errorf("the table is %q, %v", printed.String(), err)
	}
}
