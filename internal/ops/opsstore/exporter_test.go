package opsstore_test

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"
	"pgregory.net/rapid"

	"github.com/payhub/payhub/engine/export"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/ops/opsstore"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

// The one goroutine of the Kafka client's metrics never ends.
func TestMain(m *testing.M) {
	testkit.Main(m, goleak.IgnoreTopFunction("github.com/rcrowley/go-metrics.(*meterArbiter).tick"))
}

func open(t rapid.TB, file string) *ops.Store {
	t.Helper()
	store, err := ops.Open(context.Background(), file)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// send sends records to a new exporter on the store, flushing after those that are named.
func send(t rapid.TB, store *ops.Store, records []record.Record, flushAfter func(i int) bool) {
	t.Helper()
	ctx := context.Background()
	e := opsstore.New(store)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(e.Configure(export.Context{ID: opsstore.ID, Partition: 1}))
	check(e.Open(ctx))
	for i := range records {
		if opsstore.Uses(&records[i]) {
			check(e.Export(ctx, &records[i]))
		}
		if flushAfter(i) {
			_, err := e.Flush(ctx)
			check(err)
		}
	}
	check(e.Close())
}

// few checks a property a few times only: each check costs databases of its own.
func few(t *testing.T, checks int, property func(*rapid.T)) {
	t.Helper()
	testkit.Checks(t, checks)
	rapid.Check(t, property)
}

func atEnd(records []record.Record) func(int) bool {
	return func(i int) bool { return i == len(records)-1 }
}

func TestAPaymentIsListedWithItsStateAndSteps(t *testing.T) {
	s := &stream{now: 1000}
	s.start(5)
	s.variables(5, `{"transactionId":"t-1","tenantId":"greenbank","payeeTenantId":"bluebank","clientRefId":"c-1","other":true,
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"27713803912"},
		"amount":{"amount":"10.50","currency":"USD"}}`)
	s.element(5, 8, "task", record.ElementActivating)
	s.job(9, 5, record.JobCreated, nil)
	s.job(9, 5, record.JobCompleted, nil)
	s.element(5, 8, "task", record.ElementCompleted)
	s.variables(5, `{"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`)
	s.end(5, record.ElementCompleted)

	store := open(t, opstest.NewFile(t))
	defer store.Close()
	send(t, store, s.records, atEnd(s.records))
	got, err := store.Transfer(context.Background(), "t-1")
	if err != nil {
		t.Fatal(err)
	}
	if got.Details.Payer.ID != "27710101999" || len(got.Details.Movements) != 3 || got.Details.Movements[0].Key != "t-1:hold" {
		t.Errorf("details %+v", got.Details)
	}
	if p := got.Payment; p.Status().State != "COMMITTED" || len(p.Legs) != 2 || p.History.CompletedAt() != 1008 {
		t.Errorf("the translation is %+v", p)
	}
	// Nothing may take a translated payment for one whose operations the hub has sent.
	named, err := store.PaymentsNamed(t.Context(), "t-1")
	check(t, err)
	related, err := store.AllPaymentsNamed(t.Context(), "t-1")
	if err != nil || len(named)+len(related) > 0 || got.OperationOf(got.Details.Movements[0]) != nil {
		t.Errorf("it is named %d times, and in %d lineages (%v), or has an admitted operation", len(named), len(related), err)
	}
	got.Details, got.Payment = ops.TransferDetails{}, nil
	want := ops.Transfer{
		TransactionID: "t-1", InstanceKey: 5, ClientRef: "c-1", Tenant: "greenbank", PayeeTenant: "bluebank",
		Payer: "MSISDN:27710101999", Payee: "MSISDN:27713803912", Amount: "10.50", Currency: "USD", State: "COMMITTED",
		StartedAt: 1000, ChangedAt: 1008, EndedAt: 1008,
		Steps: []ops.Step{{Key: 8, ScopeKey: 5, ElementID: "task", Type: "SERVICE_TASK", State: "COMPLETED", EnteredAt: 1003, LeftAt: 1006}},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	jobs, err := store.Jobs(context.Background(), ops.JobFilter{}, ops.Page{})
	if err != nil || len(jobs.Items) != 0 {
		t.Errorf("open jobs: %v %v", jobs, err)
	}
}

// A transfer that a scheme brings is a payment like others: its payee is ours, its payer somebody else's.
func TestATransferThatASchemeBringsIsAPayment(t *testing.T) {
	s := &stream{now: 1000}
	s.start(5)
	s.variables(5, `{"tenantId":"bluebank","source":"greenbank","body":{"transferId":"t-1","amount":{"amount":"10.5","currency":"USD"},"ilpPacket":"long"},
		"payer":{"partyIdType":"MSISDN","partyIdentifier":"27710101999","fspId":"greenbank"},"payee":{"partyIdType":"MSISDN","partyIdentifier":"27713803912","fspId":"bluebank"}}`)
	s.variables(5, `{"check":{"outcome":"done"},"quoteId":"q-1","account":"blue-1"}`)
	s.variables(5, `{"credit":{"outcome":"unknown"}}`)
	s.of(50, contract.LateCredit, `{"transactionId":"t-1","tenantId":"bluebank","payeeTenantId":"bluebank","amount":{"amount":"10.5","currency":"USD"},"credit":{"outcome":"unknown"}}`)
	doubt := len(s.records)
	s.variables(5, `{"credit":{"outcome":"done","reference":"c-1"}}`)
	s.end(5, record.ElementCompleted)
	store := open(t, opstest.NewFile(t))
	defer store.Close()

	send(t, store, s.records[:doubt], atEnd(s.records[:doubt]))
	waiting, err := store.ReadWaiting(t.Context())
	if want := []ops.WaitingPayments{{Tenant: "bluebank", State: "IN_DOUBT", Count: 1, Oldest: 1000}}; err != nil || !cmp.Equal(want, waiting.Payments) {
		t.Errorf("%+v %v wait, want %+v", waiting.Payments, err, want)
	}
	send(t, store, s.records, atEnd(s.records))
	got, err := store.Transfer(t.Context(), "t-1")
	if err != nil || got.State != "COMMITTED" || got.InstanceKey != 5 || got.Tenant != "" || got.PayeeTenant != "bluebank" || got.EndedAt == 0 {
		t.Errorf("%+v %v", got, err)
	}
	want := ops.TransferDetails{
		Payer:     ops.TransferParty{Type: "MSISDN", ID: "27710101999", FSP: "greenbank"},
		Payee:     ops.TransferParty{Type: "MSISDN", ID: "27713803912", FSP: "bluebank", Account: "blue-1"},
		Movements: []ops.Movement{{Operation: "credit", Tenant: "bluebank", Key: "t-1:credit", Result: contract.Result{Outcome: "done", Reference: "c-1"}}},
		QuoteID:   "q-1",
		Summary:   &ops.TransferSummary{Kind: "incoming"},
	}
	if diff := cmp.Diff(want, got.Details); diff != "" {
		t.Error(diff)
	}
	for _, f := range []ops.TransferFilter{
		{TransactionID: "t-1"},
		{Reference: "q-1"},
		{Reference: "c-1"},
		{PartyID: "27710101999"},
		{PayeeID: "27713803912"},
		{Amount: "10.50"},
		{PayeeTenant: "bluebank"},
		{AnyTenant: "bluebank"},
		{PayerFSP: "greenbank"},
		{States: []string{"COMMITTED"}},
	} {
		if found, err := store.Transfers(t.Context(), f, ops.Page{}); err != nil || len(found.Items) != 1 {
			t.Errorf("%+v finds %v %v", f, found.Items, err)
		}
	}
	if found, err := store.Transfers(t.Context(), ops.TransferFilter{Tenant: "bluebank"}, ops.Page{}); err != nil || len(found.Items) != 0 {
		t.Errorf("bluebank has paid %v %v", found.Items, err)
	}
}

func TestAFlowThatEndsTooEarlyLeavesAPaymentInDoubt(t *testing.T) {
	s := &stream{now: 1000}
	s.start(5)
	s.variables(5, `{"transactionId":"t-1","hold":{"outcome":"done"}}`)
	s.end(5, record.ElementTerminated)
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	send(t, store, s.records, func(int) bool { return true })
	got, err := store.Transfer(context.Background(), "t-1")
	if err != nil || got.State != "IN_DOUBT" || got.Reason == "" {
		t.Errorf("%+v %v", got, err)
	}
}

func TestAPaymentIsStuckWhereWhatItCalledIs(t *testing.T) {
	s := &stream{now: 1000}
	s.start(5)
	s.variables(5, `{"transactionId":"t-1","amount":{"amount":"1.00","currency":"EUR"}}`)
	s.event(50, record.ElementActivating, &record.ProcessInstance{
		BpmnProcessID: "resolve", ProcessInstanceKey: 50, ElementID: "resolve", FlowScopeKey: -1, BpmnElementType: "PROCESS", ParentProcessInstanceKey: 5, ParentElementInstanceKey: 8,
	})
	s.event(51, record.IncidentCreated, &record.Incident{ErrorType: "JOB_NO_RETRIES", ProcessInstanceKey: 50, JobKey: -1})
	stuck := len(s.records)
	s.event(51, record.IncidentResolved, &record.Incident{ProcessInstanceKey: 50})
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	for _, until := range []int{stuck, len(s.records)} {
		send(t, store, s.records[:until], atEnd(s.records[:until]))
		if got, err := store.Transfer(context.Background(), "t-1"); err != nil || got.HasIncident != (until == stuck) {
			t.Errorf("after %d records: %+v %v", until, got, err)
		}
	}
}

// TestFlushesAndRestartsChangeNothing: wherever the exporter flushes, and from wherever records
// come again after a restart, the store ends up as if there had been one flush per record.
func TestFlushesAndRestartsChangeNothing(t *testing.T) {
	dir, n := t.TempDir(), 0
	few(t, 12, func(t *rapid.T) {
		n++
		records := draw(t)
		simple := open(t, filepath.Join(dir, fmt.Sprint(n, "-simple.db")))
		defer simple.Close()
		send(t, simple, records, func(int) bool { return true })

		tested := open(t, filepath.Join(dir, fmt.Sprint(n, "-tested.db")))
		defer tested.Close()
		for from := 0; from < len(records); {
			to := rapid.IntRange(from+1, len(records)).Draw(t, "to")
			flushes := rapid.SliceOfN(rapid.Bool(), to-from, to-from).Draw(t, "flushes")
			send(t, tested, records[from:to], func(i int) bool { return flushes[i] || to == len(records) && i == to-from-1 })
			if to == len(records) {
				break
			}
			// Everything from a point before the last flush comes again.
			for flushed := to - 1; ; flushed-- {
				if flushed < from || flushes[flushed-from] {
					from = rapid.IntRange(0, flushed+1).Draw(t, "from")
					break
				}
			}
		}
		if diff := cmp.Diff(content(t, simple), content(t, tested)); diff != "" {
			t.Fatal(diff)
		}
	})
}

// BenchmarkOneTaskInstances projects instances with one job each, as the load generator makes
// them, a thousand to a flush. b.N counts instances.
func BenchmarkOneTaskInstances(b *testing.B) {
	store := open(b, opstest.NewFile(b))
	defer store.Close()
	ctx := context.Background()
	e := opsstore.New(store)
	if err := e.Configure(export.Context{Partition: 1}); err != nil {
		b.Fatal(err)
	}
	b.Run("with their job between two flushes", func(b *testing.B) { project(ctx, b, e, 500) })
	b.Run("whole", func(b *testing.B) { project(ctx, b, e, 0) })
}

var nextKey, nextPosition int64 = 1, 1

// project exports b.N instances; each ends a number of instances after it started.
func project(ctx context.Context, b *testing.B, e *opsstore.Exporter, life int) {
	write := func(fill func(*stream)) {
		s := &stream{now: nextPosition}
		fill(s)
		for i := range s.records {
			r := &s.records[i]
			r.Position = nextPosition
			nextPosition += r.Span()
			if opsstore.Accept(r) {
				if err := e.Export(ctx, r); err != nil {
					b.Fatal(err)
				}
			}
		}
	}
	var waiting []int64
	for i := 0; i < b.N; i++ {
		key := nextKey
		nextKey++
		write(func(s *stream) {
			s.start(key)
			s.element(key, key+1<<42, "start", record.ElementActivating)
			s.element(key, key+1<<42, "start", record.ElementCompleted)
			s.element(key, key+1<<43, "task", record.ElementActivating)
			s.job(key+1<<40, key, record.JobCreated, nil)
		})
		if waiting = append(waiting, key); len(waiting) > life {
			done := waiting[0]
			waiting = waiting[1:]
			write(func(s *stream) {
				s.job(done+1<<40, done, record.JobCompleted, nil)
				s.element(done, done+1<<43, "task", record.ElementCompleted)
				s.element(done, done+1<<44, "end", record.ElementActivating)
				s.element(done, done+1<<44, "end", record.ElementCompleted)
				s.end(done, record.ElementCompleted)
			})
		}
		if i%1000 == 999 {
			if _, err := e.Flush(ctx); err != nil {
				b.Fatal(err)
			}
		}
	}
	if _, err := e.Flush(ctx); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "instances/s")
}

func TestAModelInAnotherEncodingIsStoredAsUTF8(t *testing.T) {
	const model = `<?xml version="1.0" encoding="%s"?><definitions><process id="p" name="%s"/></definitions>`
	key := record.Key(1, 7)
	s := &stream{now: 1000}
	s.event(key, record.ProcessCreated, &record.Process{
		BpmnProcessID: "p", Resource: fmt.Appendf(nil, model, "windows-1252", "Geb\xfchr \x80"),
	})
	store := open(t, opstest.NewFile(t))
	defer store.Close()
	send(t, store, s.records, atEnd(s.records))
	got, err := store.Definition(t.Context(), key)
	if err != nil || got.Name != "Gebühr €" || got.XML != fmt.Sprintf(model, "UTF-8", "Gebühr €") {
		t.Errorf("got %+v, %v", got, err)
	}
}
