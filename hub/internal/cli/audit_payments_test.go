//go:build integration || slow

package cli

import (
	"context"
	"crypto/ed25519"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/exporter/audit"
	"github.com/payhub/payhub/exporter/kafka"
	"github.com/payhub/payhub/flows/contract"
)

// settledPayment has the records of a payment, of its settlement, and of another payment's settlement.
func settledPayment(t *testing.T) []record.Record {
	terms, err := record.ParseDocument([]byte(`{"transactionId":"tx-1","tenantId":"green","amount":{"amount":"1.00","currency":"USD"}}`))
	if err != nil {
		t.Fatal(err)
	}
	named := func(key int64, process, id string) record.Record {
		return record.Record{Key: key + 1, Intent: record.VariableCreated, Value: &record.Variable{
			Name: "transactionId", Value: []byte(`"` + id + `"`), ScopeKey: key, ProcessInstanceKey: key, BpmnProcessID: process,
		}}
	}
	ended := func(key int64, element string) record.Record {
		value := &record.ProcessInstance{ProcessInstanceKey: key, ElementID: element}
		return record.Record{Key: key, Intent: record.ElementCompleted, Value: value}
	}
	opened := &record.Journal{ProcessInstanceKey: 10, Sequence: 1, Kind: record.JournalClient, Name: "payment", Variables: terms}
	return []record.Record{
		named(10, "pay", "tx-1"),
		{Key: 10, Intent: record.JournalAppended, Value: opened},
		ended(10, "rejected"),
		named(20, contract.PaymentSettlement, "tx-2"), ended(20, "unrelated"),
		named(30, contract.PaymentSettlement, "tx-1"), ended(30, "paid-later"),
	}
}

func TestAuditReadsTopicsWithPaymentEvents(t *testing.T) {
	dir := t.TempDir()
	key, public := auditKeys(t, dir)
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	writeSettledPayment(t, key, kafka.Settings{Brokers: cluster.ListenAddrs()})
	writeSettledPayment(t, key, kafka.Settings{Brokers: cluster.ListenAddrs(), Topic: "history", PaymentsTopic: "history-payments"})
	heads := filepath.Join(dir, "heads")
	if err := os.WriteFile(heads, []byte("[]"), 0o600); err != nil {
		t.Fatal(err)
	}
	place := "kafka://" + cluster.ListenAddrs()[0] + "/payhub-records"
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"verify", place, "--heads", heads}, 0, "complete from 1 to 7"},
		{[]string{"verify", place + "?payments=payhub-payments", "--heads", heads}, 0, "complete from 1 to 7"},
		{[]string{"verify", place + "?payments=another", "--heads", heads}, 1, "gap at 2"},
		{[]string{"verify", strings.Replace(place, "payhub-records", "history", 1), "--heads", heads}, 0, "complete from 1 to 7"},
		{[]string{"verify", place + "?payments=payhub-payments", "--heads", heads, "--from", "100"}, 2, "no record to verify"},
		{[]string{"replay", place, "--payment", "tx-1"}, 0, "paid-later"},
	} {
		r := payhub(nil, append(append([]string{"audit"}, c.args...), "--public-key", public)...)
		if r.code != c.code || !strings.Contains(r.out, c.want) || strings.Contains(r.out, "unrelated") {
			t.Errorf("%v: %+v, want %q", c.args, r, c.want)
		}
	}
}

func writeSettledPayment(t *testing.T, key ed25519.PrivateKey, settings kafka.Settings) {
	settings.Payments, settings.Create = true, kafka.Create{Partitions: 1}
	sinks, err := kafka.Sinks(settings)
	if err != nil {
		t.Fatal(err)
	}
	usual, _ := audit.Filter{}.Accept()
	e := audit.New(sinks(), audit.Options{Key: key, Payments: true, Keep: usual})
	noJournal := func(context.Context, int64) ([]record.JournalEntry, error) { return nil, nil }
	err = errors.Join(e.Configure(export.Context{ID: "main", Partition: 1, Journal: noJournal}), e.Open(t.Context()))
	for i, r := range settledPayment(t) {
		r.Position, r.Timestamp, r.ValueType = int64(i+1), 1797618802734, r.Value.ValueType()
		err = errors.Join(err, e.Export(t.Context(), &r))
	}
	_, flushed := e.Flush(t.Context())
	if err := errors.Join(err, flushed, e.Close()); err != nil {
		t.Fatal(err)
	}
}
