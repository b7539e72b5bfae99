package executor_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// failer is the part of a test that the hub needs.
type failer interface {
	Helper()
	Fatalf(format string, args ...any)
}

// hub is the real engine core and the real executor around one payment, on a fake clock and without goroutines of their own.
type hub struct {
	*world
	t        failer
	clock    int64
	store    *state.Memory
	core     *core.Core
	rows     []record.Row // all that was written; a backup is a prefix
	restored int64
	executor *executor.Executor
	banks    map[string]*bank
	provider *provider
	owner    int64
	terms    payment.Terms
	flow     string
	folded   *payment.Payment
	// announced counts the calls of Safeguards.Reopened.
	announced int
	// awaitsRecovery is true if the recovery of a restore has not ended.
	awaitsRecovery bool
}

// The clock starts in the far future, because the executor compares a rail's deadline with the real time.
var epoch = time.Date(2200, time.January, 1, 12, 0, 0, 1e6, time.UTC)

const (
	lease     = 8 * time.Second
	retention = 90 * 24 * time.Hour
)

func newHub(t failer, seed uint64, models ...string) *hub {
	h := &hub{t: t, clock: epoch.UnixMilli(), banks: map[string]*bank{}}
	h.world = newWorld(seed, func() time.Time { return time.UnixMilli(h.clock) })
	h.provider = &provider{world: h.world, first: rail.Done}
	systems := map[string]ams.System{}
	for _, tenant := range []string{"green", "blue"} {
		b := &bank{world: h.world, tenant: tenant, executed: map[ams.Reference]guard.Move{}}
		h.banks[tenant] = b
		systems[tenant] = transferring{guard.New(b, admitted.Routed{Otherwise: noNotes{}}, h.now), b}
	}
	h.executor = executor.New(func(tenant string) (ams.System, bool) { return systems[tenant], systems[tenant] != nil }, noNotes{},
		announcing{hub: h})
	h.executor.Rails = func(at payment.Place) (rail.Rail, bool) { return onRail{h.provider, at.Rail}, true }
	h.executor.Suspense = func(_ string, currency money.Currency) string { return suspenseAccounts[currency] }
	h.executor.Retention = retention
	h.open(nil)
	deployment := &record.Deployment{TenantID: record.DefaultTenant}
	for i, model := range append(models, readyFlow(contract.PaymentSettlement)) {
		deployment.Resources = append(deployment.Resources,
			record.DeploymentResource{ResourceName: fmt.Sprint(i, ".bpmn"), Resource: []byte(model)})
	}
	h.must(-1, record.DeploymentCreate, deployment)
	return h
}

type announcing struct {
	executor.Alone
	hub *hub
}

func (a announcing) Recovered(context.Context, time.Time) error {
	if a.hub.awaitsRecovery {
		return errors.New("the recovery has not ended")
	}
	return nil
}

func (a announcing) Reopened(context.Context, *payment.Payment) error {
	a.hub.announced++
	return nil
}

var suspenseAccounts = map[money.Currency]string{"USD": "suspense", "KES": "kessuspense"}

func readyFlow(id string) string {
	flow, _ := flows.Find(id)
	return string(flow.BPMN())
}

// noNotes fails every write: a payment with legs needs none at a system that works.
type noNotes struct{}

var errNoNotes = errors.New("a payment with legs used a note")

func (noNotes) Once(context.Context, string, []byte) ([]byte, bool, error) { panic(errNoNotes) }
func (noNotes) Read(context.Context, string) ([]byte, error)               { panic(errNoNotes) }
func (noNotes) LookupInstance(context.Context, int64) (sdk.InstanceView, error) {
	return sdk.InstanceView{}, sdk.ErrNotFound
}

func (noNotes) AppendJournal(context.Context, sdk.Append) ([]byte, bool, error) {
	panic(errNoNotes)
}

// open starts the engine on some rows.
func (h *hub) open(rows []record.Row) {
	h.rows, h.store = slices.Clone(rows), state.NewMemory()
	h.store.Apply(rows)
	h.folded = nil
	h.core = core.New(1, 1, h.store, core.Limits{IdempotencyRetention: retention.Milliseconds()})
}

func (h *hub) decide(commands ...core.Command) []core.Response {
	out := h.core.Decide(core.Input{Now: h.clock, Seed: 1, Format: 3, RestoredAt: h.restored, Commands: commands})
	if out.Batch != nil {
		h.store.Apply(out.Batch.Rows)
		h.folded = nil
		h.rows = append(h.rows, out.Batch.Rows...)
		h.core.Committed(out.Batch)
	}
	return out.Responses
}

func (h *hub) send(key int64, intent record.Intent, value record.Value) record.Record {
	return h.decide(core.Command{RequestID: 1, Record: record.NewCommand(key, intent, value)})[0].Record
}

func (h *hub) must(key int64, intent record.Intent, value record.Value) record.Value {
	h.t.Helper()
	response := h.send(key, intent, value)
	if response.IsRejection() {
		h.t.Fatalf("rejected: %s", response.RejectionReason)
	}
	return response.Value
}

func (h *hub) document(v any) record.Document {
	text, err := json.Marshal(v)
	if err != nil {
		h.t.Fatalf("%v", err)
	}
	doc, err := record.ParseDocument(text)
	if err != nil {
		h.t.Fatalf("%v", err)
	}
	return doc
}

// start starts the payment, or repeats its start.
func (h *hub) start(flow string, terms payment.Terms) {
	h.flow, h.terms = flow, terms
	created := h.must(-1, record.CreatedOnceCreate, &record.CreatedOnce{
		TenantID: terms.Owner(), API: "transfer", IdempotencyKey: terms.TransactionID, BodyHash: []byte{1}, BpmnProcessID: flow,
		Version: -1, ProcessDefinitionKey: -1, ProcessInstanceKey: -1, EndedAt: -1, Variables: h.document(map[string]any{"amount": terms.Amount}),
		Extras: record.CreateExtras{JournalName: payment.EntryTerms, JournalVariables: h.document(terms), Rules: payment.Rules()},
	})
	h.owner = created.(*record.CreatedOnce).ProcessInstanceKey
}

func (h *hub) lookup() core.Lookup {
	return h.core.Lookup(core.LookupRequest{ProcessInstanceKey: h.owner})
}

func (h *hub) entries() (entries []payment.Entry) {
	for i, e := range h.lookup().Journal {
		entries = append(entries, payment.Entry{
			Sequence: int32(i + 1), At: e.At, Kind: e.Kind, Name: e.Name, Ref: e.Ref, Variables: e.Variables.AppendJSON(nil),
		})
	}
	return entries
}

// payment folds the journal again only if the engine has written since. Callers must not change the result.
func (h *hub) payment() *payment.Payment {
	if h.folded == nil {
		h.folded = payment.Fold(h.entries())
	}
	return h.folded
}

func (h *hub) signal(name string, s payment.Signal) {
	h.must(h.owner, record.JournalAppend, &record.Journal{Kind: record.JournalSignal, Name: name, Variables: h.document(s)})
}

func (h *hub) cancel(instance int64) {
	h.send(instance, record.ProcessInstanceCancel, &record.ProcessInstance{})
}

// advance moves the clock. No request stays in the network for that long.
func (h *hub) advance(d time.Duration) {
	h.land()
	h.clock += d.Milliseconds()
	h.decide()
}

// job is a delivery in the hands of a worker.
type job struct {
	key     int64
	step    contract.Step
	journal executor.Journal
	verdict *executor.Verdict
}

// activate takes every job that waits for a worker.
func (h *hub) activate() (jobs []*job) {
	for _, step := range contract.PaymentSteps() {
		batch := h.must(-1, record.JobBatchActivate, &record.JobBatch{
			Type: string(step), Worker: "test", Timeout: lease.Milliseconds(), MaxJobsToActivate: 100,
			FetchVariables: []string{record.JournalVariable},
		}).(*record.JobBatch)
		for i, key := range batch.JobKeys {
			j := &job{key: key, step: step}
			carried, _ := batch.Jobs[i].Variables.Get(record.JournalVariable)
			if err := json.Unmarshal(carried.Value, &j.journal); err != nil {
				h.t.Fatalf("the job has no journal: %v", err)
			}
			jobs = append(jobs, j)
		}
	}
	return jobs
}

func (h *hub) execute(j *job) {
	if len(j.journal.Entries) > 1000 { // each delivery folds all of it, so the test would seem to hang
		h.t.Fatalf("the journal grows without end")
	}
	verdict, err := h.executor.Execute(context.Background(), j.step, j.journal)
	if err != nil {
		h.t.Fatalf("%s: %v", j.step, err)
	}
	j.verdict = &verdict
}

// report tells the engine. It may reject that, because the job is gone or with another worker.
func (h *hub) report(j *job) {
	v := j.verdict
	command := &record.Job{Retries: 3, Variables: h.document(executor.Output{Report: v.Report, Prepared: v.Prepared})}
	intent := record.JobComplete
	if v.Wait != nil {
		intent, command.RetryBackoff = record.JobFail, v.Wait.For.Milliseconds()
	} else if v.Rejection != nil {
		intent, command.ErrorCode, command.ErrorMessage = record.JobThrowError, string(v.Rejection.Code), v.Rejection.Reason
	}
	if response := h.send(j.key, intent, command); response.RejectionType == record.InvalidArgument && response.IsRejection() {
		h.t.Fatalf("%s: %s", j.step, response.RejectionReason)
	}
}

// work serves jobs until none is waiting, and returns how many it served.
func (h *hub) work() (served int) {
	for jobs := h.activate(); len(jobs) > 0; jobs = h.activate() {
		for _, j := range jobs {
			h.execute(j)
			h.report(j)
		}
		served += len(jobs)
		if served > 500 {
			h.t.Fatalf("jobs are delivered again and again without a pause")
		}
	}
	return served
}

// run serves jobs and lets time pass, until nothing is due within the limit.
func (h *hub) run(limit time.Duration) {
	for end := h.clock + limit.Milliseconds(); ; {
		h.work()
		due, next := h.core.Due(h.clock)
		if due {
			next = h.clock
		}
		if next > end {
			return
		}
		h.advance(time.Duration(next-h.clock) * time.Millisecond)
	}
}

// restore replaces the engine's state with a backup, after an outage.
func (h *hub) restore(backup []record.Row) {
	h.land()
	h.clock += time.Hour.Milliseconds()
	h.restored = h.clock
	h.open(backup)
	h.decide()
}

// expected is what the books must show for a payment that is final.
func expected(p *payment.Payment) map[string]money.Amount {
	books := newWorld(0, nil)
	for _, l := range p.Legs {
		if p.Status().State != contract.Committed {
			break
		}
		account, amount := l.Tenant+"/"+l.Account, l.Amount
		if l.OnRail() {
			account = "rail"
		}
		if l.Side == payment.Debit {
			amount = amount.Neg()
		}
		books.add(account, amount)
	}
	return books.moved
}

// describe prints the journal and the books.
func (h *hub) describe() string {
	text := fmt.Sprintf("status %+v\nmoved %v, holds %v, sins %v\n", h.payment().Status(), h.moved, h.holds, h.sins)
	for _, e := range h.entries() {
		text += fmt.Sprintf("%3d %8.1fs %s %s ref=%d %s\n", e.Sequence, float64(e.At-epoch.UnixMilli())/1000, e.Kind, e.Name, e.Ref, e.Variables)
	}
	return text
}
