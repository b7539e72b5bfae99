package backoffice_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/phee/decisions"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/testkit/opstest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// The payments of the store that tests look at. Each is an instance of its own.
const (
	paid    = "11111111-1111-5111-8111-111111111111" // instance 100, COMMITTED
	stuck   = "22222222-2222-5222-8222-222222222222" // instance 200, which called 250, which has an incident
	doubted = "33333333-3333-5333-8333-333333333333" // instance 300, IN_DOUBT about its credit
)

// desk is the operations API over a store with three payments, and an engine.
type desk struct {
	t       testing.TB
	store   *ops.Store
	engine  *engine
	refunds *refunds
	inbox   *inbox
	mux     *http.ServeMux
	api     *backoffice.API
}

// option changes the dependencies of a desk's API.
type option func(*backoffice.Dependencies)

func fourEyes(kinds ...contract.ActionKind) option {
	return func(p *backoffice.Dependencies) { p.FourEyes = kinds }
}

func gatedBy(gate backoffice.Gate) option {
	return func(p *backoffice.Dependencies) { p.Gate = gate }
}

func newDesk(t testing.TB, options ...option) *desk {
	t.Helper()
	store, err := ops.Open(context.Background(), opstest.NewFile(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	e, client := newEngine(t)
	d := &desk{t: t, store: store, engine: e, refunds: &refunds{given: map[string]string{}}, inbox: &inbox{settled: map[string]string{}}, mux: http.NewServeMux()}
	d.fill()
	parts := backoffice.Dependencies{
		Dependencies: action.Dependencies{Engine: e, Store: store, Log: slog.New(slog.DiscardHandler), Now: time.Now, ApprovalTime: time.Hour},
		Timeout:      backoffice.DefaultTimeout, Gate: backoffice.Loopback,
		Doctor: func(context.Context, *backoffice.Cluster) backoffice.Diagnosis {
			return backoffice.Diagnosis{Findings: []backoffice.DoctorFinding{}}
		},
		Payments: backoffice.PaymentParts{Refunds: d.refunds, Exceptions: d.inbox, WrapDecider: decisions.Wrap},
		Admin:    backoffice.AdminParts{Client: client},
	}
	for _, change := range options {
		change(&parts)
	}
	if d.api, err = backoffice.New(parts); err != nil {
		t.Fatal(err)
	}
	d.api.Register(d.mux)
	stop := sdktest.Run(t, client, d.api.Handlers()...)
	t.Cleanup(stop)
	return d
}

// fill puts the payments into the store and the engine.
func (d *desk) fill() {
	c := ops.NewChanges(1, 0)
	c.Progress = ops.Progress{Position: 30, Timestamp: 3000}
	c.Definitions = []ops.Definition{{Key: 7, ProcessID: "pay", Name: "Pay", Version: 1, ResourceName: "pay.bpmn", DeployedAt: 1, XML: `<a onload="alert(1)"/>`}}
	for key, parent := range map[int64]int64{100: 0, 200: 0, 250: 200, 300: 0} {
		change := &ops.InstanceChange{New: &ops.Instance{Key: key, ProcessID: "pay", Version: 1, DefinitionKey: 7, ParentKey: parent, StartedAt: 10 * key}}
		change.Add(key, ops.Event{Kind: ops.Entered, At: 10 * key, ElementID: "task", Type: "SERVICE_TASK", Key: key + 1, ScopeKey: key})
		change.Add(key, ops.Event{Kind: ops.Set, At: 10 * key, Key: key + 2, ScopeKey: key, Name: "note", Value: json.RawMessage(`"hello"`)})
		c.Instances[key] = change
	}
	for key, facts := range map[int64]string{
		100: `{"transactionId":"` + paid + `","payee":{"partyIdType":"MSISDN","partyIdentifier":"=cmd()"},"hold":{"outcome":"done"},"credit":{"outcome":"done"},"book":{"outcome":"done"}}`,
		200: `{"transactionId":"` + stuck + `","hold":{"outcome":"done"}}`,
		300: `{"transactionId":"` + doubted + `","hold":{"outcome":"done"},"credit":{"outcome":"unknown"}}`,
	} {
		known := map[string]json.RawMessage{
			"tenantId": json.RawMessage(`"greenbank"`), "payeeTenantId": json.RawMessage(`"bluebank"`), "clientCorrelationId": json.RawMessage(`"order-1"`),
			"payer": json.RawMessage(`{"partyIdType":"MSISDN","partyIdentifier":"+27710101999"}`), "amount": json.RawMessage(`{"amount":"10.50","currency":"USD"}`),
		}
		if err := json.Unmarshal([]byte(facts), &known); err != nil {
			d.t.Fatal(err)
		}
		c.Payments[key] = &ops.PaymentChange{Facts: known, ChangedAt: 10 * key}
		variables, err := json.Marshal(known)
		if err != nil {
			d.t.Fatal(err)
		}
		c.Instances[key].Add(key, ops.Event{Kind: ops.Set, At: 10 * key, Key: key + 3, ScopeKey: key, Name: "transactionId", Value: known["transactionId"]})
		d.engine.payments[key] = sdk.InstanceView{Variables: variables, Ended: key == 100, Completed: key == 100}
	}
	for key, instance := range map[int64]int64{40: 250, 41: 300} {
		c.Incidents[key] = &ops.Incident{Key: key, InstanceKey: instance, ProcessID: "pay", ElementID: "task", JobKey: key + 10, ErrorType: "JOB_NO_RETRIES", Error: "the ledger is away", CreatedAt: key}
	}
	if err := d.store.Apply(context.Background(), c); err != nil {
		d.t.Fatal(err)
	}
}

// answer is what the API answered.
type answer struct {
	status int
	header http.Header
	text   string
}

func (a answer) json(t testing.TB, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(a.text), into); err != nil {
		t.Fatalf("%d %q: %v", a.status, a.text, err)
	}
}

// call sends a request; header lines are "Name: value".
func (d *desk) call(method, target, body string, header ...string) answer {
	d.t.Helper()
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	if body != "" {
		r.Header.Set("Content-Type", "application/json")
	}
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Set(name, value)
	}
	w := httptest.NewRecorder()
	d.mux.ServeHTTP(w, r)
	return answer{w.Code, w.Header(), w.Body.String()}
}

// acts sends an action that must be taken, and gives it as it stands then.
func (d *desk) acts(status int, target, body string, header ...string) (a ops.Action) {
	d.t.Helper()
	got := d.call("POST", target, body, header...)
	if got.status != status {
		d.t.Fatalf("%s %s: %d %s, want %d", target, body, got.status, got.text, status)
	}
	got.json(d.t, &a)
	return a
}
