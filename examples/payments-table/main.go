// Command payments-table reads payhub's events topic from Kafka and prints each tenant's payments and the hub's totals.
package main

import (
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
	Refunded         struct{ Amount string }
	Returned         struct{ Amount string }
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

// distinct returns each payment once. A payment between two tenants has a row for each, with the same id.
func (t table) distinct() map[string]payment {
	byID := map[string]payment{}
	for _, p := range t {
		if p.Version > byID[p.ID].Version {
			byID[p.ID] = p
		}
	}
	return byID
}

// totals sums the hub's committed payments by kind and currency.
func (t table) totals() (map[string]money.Amount, error) {
	sums := map[string]money.Amount{}
	for id, p := range t.distinct() {
		if p.State != "COMMITTED" {
			continue
		}
		amount, err := money.Parse(p.Amount, p.Currency)
		if err != nil {
			return nil, fmt.Errorf("payment %s: %w", id, err)
		}
		group := p.Kind + " " + p.Currency
		amount.Minor += sums[group].Minor
		sums[group] = amount
	}
	return sums, nil
}

func (t table) print(w io.Writer) error {
	for _, key := range slices.Sorted(maps.Keys(t)) {
		p := t[key]
		tenant, _, _ := strings.Cut(key, "/")
		line := []any{tenant, p.ID, p.Kind, p.Amount, p.Currency, p.State}
		if p.Refunded.Amount != "" {
			line = append(line, "refunded", p.Refunded.Amount)
		}
		if p.Returned.Amount != "" {
			line = append(line, "returned", p.Returned.Amount)
		}
		fmt.Fprintln(w, line...)
	}
	totals, err := t.totals()
	if err != nil {
		return err
	}
	for _, group := range slices.Sorted(maps.Keys(totals)) {
		fmt.Fprintln(w, "total", group, totals[group].Decimal())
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
