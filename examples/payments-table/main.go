// Command payments-table reads payhub's events topic from Kafka and prints each tenant's payments.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/payhub/payhub/flows/contract/money"
)

// payment is what the table keeps of the payment object of /v1.
type payment struct {
	ID, Kind, State  string
	Version          int
	Amount, Currency string
	Returned         struct{ Amount string }
	Links            struct{ Original, Transfer string }
}

// table has the newest version of each payment, by the key of its messages: TENANT/ID.
type table map[string]payment

// add applies a message. A repeat has no higher version, so it changes nothing.
func (t table) add(key, value []byte) error {
	var event struct {
		Type string
		Data payment
	}
	if err := json.Unmarshal(value, &event); err != nil {
		return err
	}
	if strings.HasPrefix(event.Type, "payment.") && event.Data.Version > t[string(key)].Version {
		t[string(key)] = event.Data
	}
	return nil
}

// refunded sums the committed refunds by the key of their original. A refund is a payment of its own, and gives its original no event.
func (t table) refunded() (map[string]money.Amount, error) {
	sums := map[string]money.Amount{}
	for key, p := range t {
		if p.Kind != "refund" || p.State != "COMMITTED" {
			continue
		}
		amount, err := money.Parse(p.Amount, p.Currency)
		if err != nil {
			return nil, fmt.Errorf("refund %s: %w", key, err)
		}
		tenant, _, _ := strings.Cut(key, "/")
		original := tenant + "/" + p.Links.Original
		amount.Minor += sums[original].Minor
		sums[original] = amount
	}
	return sums, nil
}

func (t table) print(w io.Writer) error {
	refunded, err := t.refunded()
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(t)) {
		p := t[key]
		tenant, _, _ := strings.Cut(key, "/")
		line := []any{tenant, p.ID, p.Kind, p.Amount, p.Currency, p.State}
		if sum, ok := refunded[tenant+"/"+cmp.Or(p.Links.Transfer, p.ID)]; ok {
			line = append(line, "refunded", sum.Decimal())
		}
		if p.Returned.Amount != "" {
			line = append(line, "returned", p.Returned.Amount)
		}
		fmt.Fprintln(w, line...)
	}
	_, err = fmt.Fprintln(w)
	return err
}

// follow reads the topic from its start and calls changed after each fetch, until the context ends. The client retries an
// unreachable broker for ever and returns no error for it, so its warnings are the only sign that the table is stale.
func follow(ctx context.Context, brokers []string, topic string, warnings io.Writer, changed func(table) error) error {
	logger := kgo.BasicLogger(warnings, kgo.LogLevelWarn, nil)
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers...), kgo.ConsumeTopics(topic), kgo.WithLogger(logger))
	if err != nil {
		return err
	}
	defer client.Close()
	payments := table{}
	for {
		fetches := client.PollFetches(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		for _, r := range fetches.Records() {
			if err := payments.add(r.Key, r.Value); err != nil {
				return fmt.Errorf("partition %d, offset %d: %w", r.Partition, r.Offset, err)
			}
		}
		if err := changed(payments); err != nil {
			return err
		}
	}
}

func main() {
	brokers := flag.String("brokers", "localhost:9092", "comma-separated host:port")
	topic := flag.String("topic", "payhub-events", "the exporter's eventsTopic")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := follow(ctx, strings.Split(*brokers, ","), *topic, os.Stderr, func(t table) error { return t.print(os.Stdout) })
	stop()
	if err != nil {
		log.Fatal(err)
	}
}
