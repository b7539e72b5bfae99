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

	mu      sync.Mutex
	running map[int64]*journal.Follower
}

// paymentEnd is a payment that ended without being committed.
type paymentEnd struct {
	transaction, tenant string
	instance            int64
	status              contract.Status
}

// maxTracked bounds the running payments that the metrics follow. Those that end under another leader are never removed otherwise.
const maxTracked = 100_000

func newPaymentMetrics(t *Telemetry) (*paymentMetrics, error) {
	m := &paymentMetrics{
		begun: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "payhub_payments_accepted_total", Help: "Payments that were accepted.",
		}, []string{"tenant"}),
		took: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "payhub_payment_duration_seconds",
			Help:    "From the acceptance of a payment to its final state.",
			Buckets: []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 300, 3600},
		}, []string{"tenant", "state"}),
		tenants: &t.live.tenants, running: map[int64]*journal.Follower{}, record: t.Record, log: t.Log, ends: make(chan paymentEnd, 256),
	}
	for _, tenant := range t.config.Hub.Tenants {
		m.tenants.Store(tenant.ID, true)
		m.begun.WithLabelValues(tenant.ID) // rate() needs a sample before the first payment
	}
	return m, errors.Join(t.Metrics.Register(m.begun), t.Metrics.Register(m.took))
}

// committed observes a committed batch. A payment begins with the record of its idempotency key. One with legs ends when it first
// becomes final, and one of a flow without legs ends with that flow.
func (m *paymentMetrics) committed(records []record.Record) {
	var ending *journal.Follower // the END entry of a journal comes right before the end of its idempotency key
	var endingHasLegs bool
	for i := range records {
		r := &records[i]
		if entry, ok := journal.EntryOf(r); ok {
			ending = m.track(r.Key, entry)
			endingHasLegs = journal.EndsWithLegs(entry)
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
			m.flowEnded(v, ending, endingHasLegs)
			ending, endingHasLegs = nil, false
		}
	}
}

// flowEnded observes the end of a payment's flow. f is nil if the payment has no journal, or began under another leader.
func (m *paymentMetrics) flowEnded(v *record.CreatedOnce, f *journal.Follower, hasLegs bool) {
	if f == nil && hasLegs {
		return
	}
	var status contract.Status
	if f != nil && (hasLegs || f.Payment().Terms.TransactionID == v.IdempotencyKey) {
		status = f.Status()
	} else {
		status = journal.StatusOfVariables(v.Variables.AppendJSON(nil))
	}
	if !hasLegs {
		m.observe(paymentEnd{strings.Clone(v.IdempotencyKey), strings.Clone(v.TenantID), v.ProcessInstanceKey, status}, v.EndedAt-v.CreatedAt)
	}
	if m.record == nil {
		return
	}
	if s, ok := paymentSpan(v, string(status.State)); ok {
		m.record(s)
	}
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

// track applies an entry and returns its payment; nil unless this node has seen all its earlier entries.
func (m *paymentMetrics) track(owner int64, entry sdk.JournalEntry) *journal.Follower {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.running) >= maxTracked {
		clear(m.running)
	}
	f := m.running[owner]
	if entry.Sequence == 1 {
		f = &journal.Follower{}
	} else if f == nil || entry.Sequence != f.Length()+1 {
		delete(m.running, owner)
		return nil
	}
	wasFinal := f.HasLegs() && f.Payment().History.First != ""
	f.Apply(entry)
	if !f.IsPayment() {
		return nil
	}
	m.running[owner] = f
	if f.Idle() {
		delete(m.running, owner)
	}
	if f.HasLegs() && !wasFinal && f.Payment().History.First != "" {
		p := f.Payment()
		m.observe(paymentEnd{p.Terms.TransactionID, p.Terms.Owner(), owner, p.Status()}, max(0, p.History.ChangedAt-payment.DueAt(p)))
	}
	return f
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
