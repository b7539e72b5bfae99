//go:build integration || slow

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/exporter/kafka"
)

func message(id, eventType, fields string) kafka.Message {
	value := fmt.Appendf(nil, `{"type":%q,"data":{"id":%q,"currency":"USD",%s}}`, eventType, id, fields)
	return kafka.Message{Topic: "payhub-events", Key: []byte("green/" + id), Value: value}
}

// The events go through payhub's publisher to a broker in this process, two of them twice.
func TestTheTableHasTheNewestVersionOfEachPayment(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	settings := kafka.Settings{Brokers: cluster.ListenAddrs(), Create: kafka.Create{Partitions: 1}}
	publisher, err := settings.OpenPublisher(t.Context(), slog.New(slog.DiscardHandler), "payhub-events")
	if err != nil {
		t.Fatal(err)
	}
	defer publisher.Close()
	received := message("a", "payment.received", `"kind":"transfer","amount":"10.00","state":"RECEIVED","version":1`)
	refund := message("b", "payment.committed", `"kind":"refund","amount":"1.50","state":"COMMITTED","version":9,"links":{"original":"a"}`)
	refunded := message("a", "payment.updated",
		`"kind":"transfer","amount":"10.00","state":"COMMITTED","version":11,"refunded":{"amount":"1.50"}`)
	atPayee := kafka.Message{Topic: refunded.Topic, Key: []byte("blue/a"), Value: refunded.Value}
	err = publisher.Publish(t.Context(), []kafka.Message{
		received, message("a", "payment.committed", `"kind":"transfer","amount":"10.00","state":"COMMITTED","version":9`),
		refund, refunded, atPayee, received, refund, message("payroll", "batch.accepted", `"version":1`),
		message("c", "payment.updated", `"kind":"payout","amount":"3.00","state":"COMMITTED","version":12,"returned":{"amount":"3.00"}`),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	var printed strings.Builder
	err = follow(ctx, cluster.ListenAddrs(), "payhub-events", io.Discard, func(payments table) error {
		if _, hasLast := payments["green/c"]; !hasLast {
			return nil
		}
		stop()
		return payments.print(&printed)
	})
	const want = `blue a transfer 10.00 USD COMMITTED refunded 1.50
green a transfer 10.00 USD COMMITTED refunded 1.50
green b refund 1.50 USD COMMITTED
green c payout 3.00 USD COMMITTED returned 3.00
total payout USD 3.00
total refund USD 1.50
total transfer USD 10.00

`
	if err != nil || printed.String() != want {
		t.Errorf("the table is %q, %v", printed.String(), err)
	}
}

// stopper ends a context with the first warning as its cause.
type stopper context.CancelCauseFunc

func (stop stopper) Write(warning []byte) (int, error) {
	stop(errors.New(string(warning)))
	return len(warning), nil
}

func TestABrokerThatIsDownIsReported(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	brokers := cluster.ListenAddrs()
	cluster.Close()
	limited, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ctx, stop := context.WithCancelCause(limited)
	defer stop(nil)
	if err := follow(ctx, brokers, "payhub-events", stopper(stop), func(table) error { return nil }); err != nil {
		t.Fatal(err)
	}
	if warning := context.Cause(ctx).Error(); !strings.Contains(warning, brokers[0]) {
		t.Errorf("no warning names the broker: %s", warning)
	}
}
