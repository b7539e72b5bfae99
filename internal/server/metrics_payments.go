package server

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/payment"
	"github.com/prometheus/client_golang/prometheus"
)

// paymentMetrics count the payments that begin and end in the partitions that this node leads.
type paymentMetrics struct {
	begun   *prometheus.CounterVec
	took    *prometheus.HistogramVec
	tenants map[string]bool
	record  trace.Recorder // nil: nobody takes spans
	ends    chan<- paymentEnd

	mu      sync.Mutex
	running payment.Tracker
}

// paymentEnd is the end of a payment that is not committed, for the log.
type paymentEnd struct {
	transaction, tenant string
	instance            int64
	status              contract.Status
}

// maxTracked bounds the running payments that the metrics follow. Those that end under another leader are never removed otherwise.
const maxTracked = 100_000

func newPaymentMetrics(r prometheus.Registerer, tenants []config.Tenant) (*paymentMetrics, error) {
	m := &paymentMetrics{
		begun: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_payments_accepted_total", Help: "Payments that were accepted.",
		}, []string{"tenant"}),
		took: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "payhub_payment_duration_seconds", Help: "From the acceptance of a payment to the end of its flow, by its state then.",
			Buckets: []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600},
		}, []string{"tenant", "state"}),
		tenants: map[string]bool{}, running: payment.Tracker{},
	}
	for _, t := range tenants {
		m.tenants[t.ID] = true
		m.begun.WithLabelValues(t.ID) // so that a rate is there from the first payment on
	}
	return m, errors.Join(r.Register(m.begun), r.Register(m.took))
}

// committed sees the records of each committed batch. A payment has one idempotency key: its begin and its end are records.
func (m *paymentMetrics) committed(records []record.Record) {
	var last *payment.Payment // the END entry of a journal comes right before the end of its idempotency key
	for i := range records {
		r := &records[i]
		if r.ValueType == record.JournalValue {
			last = m.track(r)
		}
		if r.ValueType != record.CreatedOnceValue || r.Type != record.Event {
			continue
		}
		v, ok := r.Value.(*record.CreatedOnce)
		if !ok || !isPayment(v) {
			continue
		}
		switch r.Intent {
		case record.CreatedOnceCreated:
			m.begun.WithLabelValues(m.tenant(v.TenantID)).Inc()
		case record.CreatedOnceEnded:
			if last == nil || last.Terms.TransactionID != v.IdempotencyKey { // it has no journal, or began under another leader
				last = payment.FromVariables(v.Variables.AppendJSON(nil), true)
			}
			status := last.Status()
			m.took.WithLabelValues(m.tenant(v.TenantID), string(status.State)).Observe(float64(v.EndedAt-v.CreatedAt) / 1000)
			if status.State != contract.Committed {
				select {
				case m.ends <- paymentEnd{strings.Clone(v.IdempotencyKey), strings.Clone(v.TenantID), v.ProcessInstanceKey, status}:
				default: // too many at once: lists have them all
				}
			}
			if m.record == nil {
				continue
			}
			if s, ok := paymentSpan(v, string(status.State)); ok {
				m.record(s)
			}
		}
	}
}

func (m *paymentMetrics) track(r *record.Record) *payment.Payment {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.running) >= maxTracked {
		clear(m.running)
	}
	return m.running.Add(r)
}

// isPayment tells whether an instance moves money: a request to pay does not, the transfer that follows from it does. So does one that a
// scheme brings.
func isPayment(v *record.CreatedOnce) bool {
	if v.API == contract.APISchemeTransfers || slices.Contains(api.TransferAPIs(), v.API) {
		return true
	}
	if _, named := v.Variables.Get(contract.VarTransactionID); !named {
		return false
	}
	_, request := v.Variables.Get(contract.VarConsentTime)
	amount, ok := v.Variables.Get(contract.VarAmount)
	return ok && !request && len(amount.Value) > len(`{"amount":"","currency":""}`)
}

// tenant is the label of a tenant; names that the configuration does not have share one.
func (m *paymentMetrics) tenant(id string) string {
	if m.tenants[id] {
		return id
	}
	return "other"
}

// storeMetrics are what the operations store knows of payments and incidents that wait.
type storeMetrics struct {
	store                                *ops.Store
	open, oldest, incidents, up, missing *prometheus.Desc
	warn                                 func(error)
}

func newStoreMetrics(store *ops.Store, warn func(error)) *storeMetrics {
	return &storeMetrics{
		store: store, warn: warn,
		open:      prometheus.NewDesc("payhub_payments_open", "Payments whose state is not final, as the operations store knows.", []string{"tenant", "state"}, nil),
		oldest:    prometheus.NewDesc("payhub_payments_open_oldest_seconds", "Age of the oldest of them.", []string{"tenant", "state"}, nil),
		incidents: prometheus.NewDesc("zeebe_pending_incidents_total", "Open incidents, from the operations store.", []string{"partition"}, nil),
		up:        prometheus.NewDesc("payhub_operations_store_up", "1 while the operations store is reachable.", nil, nil),
		missing: prometheus.NewDesc("payhub_operations_missing_records",
			"Records that the operations store went on without: Kafka had lost or deleted them. With operations.source kafka.", []string{"partition"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (m *storeMetrics) Describe(out chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.open, m.oldest, m.incidents, m.up, m.missing} {
		out <- d
	}
}

// Collect implements prometheus.Collector.
func (m *storeMetrics) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	waiting, err := ops.ReadWaiting(ctx, m.store)
	topics, failed := ops.ReadTopics(ctx, m.store)
	err = errors.Join(err, failed)
	out <- prometheus.MustNewConstMetric(m.up, prometheus.GaugeValue, truth(err == nil))
	if err != nil {
		m.warn(err)
		return
	}
	for _, p := range waiting.Payments {
		out <- prometheus.MustNewConstMetric(m.open, prometheus.GaugeValue, float64(p.Count), p.Tenant, p.State)
		out <- prometheus.MustNewConstMetric(m.oldest, prometheus.GaugeValue, time.Since(time.UnixMilli(p.Oldest)).Seconds(), p.Tenant, p.State)
	}
	for partition, count := range topics.Missing {
		out <- prometheus.MustNewConstMetric(m.missing, prometheus.GaugeValue, float64(count), strconv.Itoa(int(partition)))
	}
	for partition, count := range waiting.Incidents {
		out <- prometheus.MustNewConstMetric(m.incidents, prometheus.GaugeValue, float64(count), partition)
	}
}

// logEnds writes a line for each payment that ends and is not committed, until the node ends. It has a goroutine of its own:
// those that decide do not wait for a log.
func (n *node) logEnds() chan<- paymentEnd {
	ends, stop, ended := make(chan paymentEnd, 256), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for {
			select {
			case e := <-ends:
				level := slog.LevelInfo
				if e.status.State == contract.InDoubt {
					level = slog.LevelWarn // a person has to look at it
				}
				n.log.Log(context.Background(), level, "a payment ended without being committed", "state", e.status.State, "reason", e.status.Reason,
					"transactionId", e.transaction, "tenant", e.tenant, "processInstanceKey", e.instance)
			case <-stop:
				return
			}
		}
	}()
	n.onStop("log of payments", func(context.Context) error {
		close(stop)
		<-ended
		return nil
	})
	return ends
}
