package telemetry

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/prometheus/client_golang/prometheus"
)

// paymentMetrics count the payments that begin and end in the partitions that this node leads.
type paymentMetrics struct {
	begun   *prometheus.CounterVec
	took    *prometheus.HistogramVec
	tenants *sync.Map
	record  trace.Recorder // nil without tracing
	ends    chan paymentEnd
	log     *slog.Logger
	others  OtherFlows

	mu      sync.Mutex
	running map[int64]*payment.Payment
}

// OtherFlows measures the payments whose journals do not begin with their terms, and those that have none.
type OtherFlows interface {
	// Follow folds an entry. It returns nil unless this node has seen all earlier entries of a payment's journal.
	Follow(owner int64, e sdk.JournalEntry) *journal.Follower
	// StatusAtEnd reports whether a payment ends with its flow, and how. last is the entry before that end, and f the result of Follow.
	StatusAtEnd(v *record.CreatedOnce, last sdk.JournalEntry, f *journal.Follower) (contract.Status, bool)
}

// paymentEnd is a payment that ended without being committed.
type paymentEnd struct {
	transaction, tenant string
	instance            int64
	status              contract.Status
}

// maxTracked bounds the running payments that the metrics follow. Those that end under another leader are never removed otherwise.
const maxTracked = 100_000

func newPaymentMetrics(t *Telemetry, others OtherFlows) (*paymentMetrics, error) {
	m := &paymentMetrics{
		begun: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_payments_accepted_total", Help: "Payments that were accepted.",
		}, []string{"tenant"}),
		took: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "payhub_payment_duration_seconds",
			Help:    "From the acceptance of a payment to its final state.",
			Buckets: []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600},
		}, []string{"tenant", "state"}),
		tenants: &t.live.tenants, running: map[int64]*payment.Payment{}, record: t.Record, log: t.Log, ends: make(chan paymentEnd, 256),
		others: others,
	}
	for _, tenant := range t.config.Hub.Tenants {
		m.tenants.Store(tenant.ID, true)
		m.begun.WithLabelValues(tenant.ID) // rate() needs a sample before the first payment
	}
	return m, errors.Join(t.Metrics.Register(m.begun), t.Metrics.Register(m.took))
}

// committed observes a committed batch. A payment begins with the record of its idempotency key, and ends when it first becomes final.
func (m *paymentMetrics) committed(records []record.Record) {
	var last lastEntry
	for i := range records {
		r := &records[i]
		if e, ok := journal.EntryOf(r); ok {
			if last = (lastEntry{entry: e, own: m.track(r.Key, e)}); last.own == nil {
				last.other = m.others.Follow(r.Key, e)
			}
		}
		if r.ValueType != record.CreatedOnceValue || r.Type != record.Event {
			continue
		}
		v, ok := r.Value.(*record.CreatedOnce)
		if !ok || !isPayment(v) {
			continue
		}
		if r.Intent == record.CreatedOnceCreated {
			m.begun.WithLabelValues(m.tenant(v.TenantID)).Inc()
		}
		if r.Intent == record.CreatedOnceEnded {
			m.flowEnded(v, last)
			last = lastEntry{}
		}
	}
}

// lastEntry is the latest journal entry of a batch, with its payment. The END entry comes right before the end of an idempotency key.
type lastEntry struct {
	entry sdk.JournalEntry
	own   *payment.Payment
	other *journal.Follower
}

// flowEnded observes the end of a payment's flow.
func (m *paymentMetrics) flowEnded(v *record.CreatedOnce, last lastEntry) {
	status, endsHere := m.others.StatusAtEnd(v, last.entry, last.other)
	if endsHere {
		m.observe(paymentEnd{strings.Clone(v.IdempotencyKey), strings.Clone(v.TenantID), v.ProcessInstanceKey, status}, v.EndedAt-v.CreatedAt)
	}
	if m.record == nil || !endsHere && last.own == nil { // The payment began under another leader.
		return
	}
	if !endsHere {
		status = last.own.Status()
	}
	if s, ok := paymentSpan(v, string(status.State)); ok {
		m.record(s)
	}
}

// track applies an entry and returns its payment; nil unless this node has seen all its earlier entries.
func (m *paymentMetrics) track(owner int64, e sdk.JournalEntry) *payment.Payment {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.running) >= maxTracked {
		clear(m.running)
	}
	p, entry := m.running[owner], journal.Entry(e)
	if entry.Opens() {
		p = &payment.Payment{}
	} else if p == nil || e.Sequence != p.History.Length+1 {
		delete(m.running, owner)
		return nil
	}
	wasFinal := p.History.First != ""
	p.Apply(entry)
	m.running[owner] = p
	if p.Flow.Ended && !p.Flow.Settling { // Further entries are rare.
		delete(m.running, owner)
	}
	if !wasFinal && p.History.First != "" {
		m.observe(paymentEnd{p.Terms.TransactionID, p.Terms.Owner(), owner, p.Status()}, max(0, p.History.ChangedAt-payment.DueAt(p)))
	}
	return p
}

func (m *paymentMetrics) observe(end paymentEnd, millis int64) {
	m.took.WithLabelValues(m.tenant(end.tenant), string(end.status.State)).Observe(float64(millis) / 1000)
	if end.status.State == contract.Committed {
		return
	}
	select {
	case m.ends <- end:
	default: // the log is behind; the operations store has every payment
	}
}

// isPayment reports whether an instance moves money. A request to pay or a refund does not; the transfer that follows it does.
func isPayment(v *record.CreatedOnce) bool {
	if v.BpmnProcessID == flows.PaymentRecord { // it holds a key, or a payment that began before a restore
		return false
	}
	if v.API == contract.APISchemeTransfers || slices.Contains(api.TransferAPIs(), v.API) {
		return true
	}
	if _, named := v.Variables.Get(contract.VarTransactionID); !named {
		return false
	}
	_, request := v.Variables.Get(contract.VarConsentTime)
	_, refund := v.Variables.Get(contract.VarOriginal)
	amount, ok := v.Variables.Get(contract.VarAmount)
	return ok && !request && !refund && len(amount.Value) > len(`{"amount":"","currency":""}`)
}

// tenant returns the label of a tenant. Unknown tenants share one.
func (m *paymentMetrics) tenant(id string) string {
	if _, known := m.tenants.Load(id); known {
		return id
	}
	return "other"
}

// LogEnds logs each payment that ends without being committed, until ctx ends. It runs apart so that partitions never wait for the log.
// It leaves out the reason, in which a hook or a provider may name a person.
func (p *Partitions) LogEnds(ctx context.Context) {
	for {
		select {
		case e := <-p.payments.ends:
			level := slog.LevelInfo
			if e.status.State == contract.InDoubt {
				level = slog.LevelWarn // it needs an operator
			}
			p.payments.log.Log(ctx, level, "a payment ended without being committed", "state", e.status.State, "code", e.status.Code,
				"transactionId", e.transaction, "tenant", e.tenant, "processInstanceKey", e.instance)
		case <-ctx.Done():
			return
		}
	}
}
