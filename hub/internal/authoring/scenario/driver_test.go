//go:build slow

package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/bpmn"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// IncomingKey is the key with which a [Driver] reports money that has arrived.
const IncomingKey = "0123456789abcdef0123456789abcdef"

// settle is the time in which a hub finishes what it can do at once.
const settle = 3 * time.Second

// WholeHub is a running hub, as its callers reach it.
type WholeHub struct {
	Client *sdk.Client
	// Call sends a request to the HTTP listener, and Skip moves the engine's clock.
	Call func(method, path, body string, header ...string) (status int, response string)
	Skip func(time.Duration)
	// SignIn returns the header of a user's requests. It is nil unless the case has users.
	SignIn func(name string, groups []string) string
}

// Driver plays a case on a whole hub, through its APIs. Only the mocks and the expectations are those of a scenario.
// It fails at a mock or a step that it cannot play.
type Driver struct {
	t   *testing.T
	run *run
	hub WholeHub
	// JobTypes are those that the case mocks.
	JobTypes  []string
	callbacks sync.Map     // the address of each operation on a rail, by reference
	skipped   atomic.Int64 // how far the engine's clock is ahead
}

// NewDriver opens the accounts of a file's case, and waits until the time at which every case begins.
func NewDriver(t *testing.T, f *File, index int, models []sdk.Resource) *Driver {
	time.Sleep(time.Until(start))
	d := &Driver{t: t}
	now := func() time.Time { return time.Now().Add(time.Duration(d.skipped.Load())) }
	own, err := ledger.Open(t.Context(), ledger.Options{Path: t.TempDir() + "/ledger.db", Now: now})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { own.Close() })
	c := &f.cases[index]
	d.run = &run{testCase: c, books: books{own, 0, c.Setup.Tenants}, used: map[string]int{}}
	d.run.places = &places{run: d.run, decided: map[string]rail.Result{}, paymentOf: d.paymentOf}
	d.must(d.run.books.open(t.Context()))
	for _, m := range models {
		read, err := bpmn.Read(m.Name, m.Content)
		for i := 0; err == nil && i < len(read.Processes); i++ {
			for _, e := range read.Processes[i].Elements {
				if e.Task != nil && len(c.Setup.Mocks[e.ID])+len(c.Setup.Mocks[e.Task.Type.Text()]) > 0 {
					d.JobTypes = append(d.JobTypes, e.Task.Type.Text())
				}
			}
		}
	}
	return d
}

func (d *Driver) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

// Tenants returns the case's settings.
func (d *Driver) Tenants() config.Document { return d.run.settings.Document() }

// HasUsers reports whether the case needs a hub with access control.
func (d *Driver) HasUsers() bool { return len(d.run.Setup.Users) > 0 }

// System returns the mock of an account system.
func (d *Driver) System(at payment.Place) ams.System { return d.run.systemAt(at) }

// Rail returns the mock of every rail.
func (d *Driver) Rail() rail.Rail { return callingRail{mockRail{d.run.places}, d} }

type callingRail struct {
	mockRail
	driver *Driver
}

func (c callingRail) Send(ctx context.Context, op rail.Operation) rail.Result {
	c.driver.callbacks.Store(op.Reference, op.CallbackURL)
	return c.mockRail.Send(ctx, op)
}

func (d *Driver) paymentOf(reference string) (*payment.Payment, int64) {
	id, _, _ := strings.Cut(reference, ":")
	_, view := d.find(id)
	return entry.WithLegs(view), view.Key
}

// find returns the instance that has a payment's id.
func (d *Driver) find(id string) (sdk.OnceKey, sdk.InstanceView) {
	for _, tenant := range d.run.settings.TenantIDs() {
		for _, api := range []string{journal.APITransfer, journal.APICollection, journal.APIRefund} {
			key := sdk.OnceKey{Tenant: tenant, API: api, Key: id}
			if view, err := d.hub.Client.Lookup(d.t.Context(), key); err == nil {
				return key, view
			}
		}
	}
	panic("the hub has no payment " + id)
}

// Play checks each expectation about payments and accounts, and returns how the case has ended.
func (d *Driver) Play(hub WholeHub) *Outcome {
	r := d.run
	d.hub, r.client = hub, hub.Client
	time.Sleep(settle) // The operations store lists the deployment a moment later.
	if r.Setup.Payment.Amount != "" {
		d.pay(r.Setup.Payment)
	}
	d.pass(0)
	for i, s := range r.Steps {
		if s.Expect == nil {
			d.step(s)
			continue
		}
		want := *s.Expect
		want.Visited, want.NotVisited, want.Incident = nil, nil, ""
		d.listPayments()
		if problems := r.check(d.t.Context(), &want); len(problems) > 0 {
			d.t.Fatalf("step %d on the hub: %q", i+1, append(problems, r.startedNotes(d.t.Context())...))
		}
	}
	d.listPayments()
	return r.outcome(d.t.Context())
}

func (d *Driver) step(s step) {
	var wait time.Duration
	switch latest := d.run.latest().key; {
	case s.Advance != "":
		wait, _ = time.ParseDuration(s.Advance) // The scenario has passed.
	case s.Pay != nil:
		for _, p := range s.payments(d.run.Setup.Payment) {
			d.pay(p)
		}
	case s.Open != nil:
		d.open(*s.Open)
	case s.Cancel && latest.API == journal.APIProcess:
		d.post("/v1/agreements/"+latest.Key+"/cancel", object{}, "Platform-TenantId: "+latest.Tenant)
	case s.Refund != nil:
		d.listPayments()
		original := d.run.refundable(d.t.Context(), s.Refund.Of)
		paid, err := d.run.read(d.t.Context(), original)
		d.must(err)
		amount, _, _ := strings.Cut(s.Refund.Amount, " ")
		body := withoutEmpty(object{"amount": amount})
		body["returnFees"] = s.Refund.ReturnFees
		d.order(paid.Terms.PayeeTenant, "/v1/payments/"+original.key.Key+"/refunds", body)
	case s.Confirm != nil:
		d.listPayments()
		q := d.run.questions(d.t.Context())[0]
		caller := map[payment.Role]string{payment.RolePayer: q.of.Terms.Tenant, payment.RolePayee: q.of.Terms.PayeeTenant}[q.Side]
		body := withoutEmpty(object{"actionId": q.ID(), "otp": s.Confirm.OTP})
		d.post("/v1/payments/"+q.of.Terms.TransactionID+"/confirm", body, "Platform-TenantId: "+caller)
	case s.Cancel:
		d.post("/v1/payments/"+latest.Key+"/cancel", object{}, "Platform-TenantId: "+latest.Tenant)
	case s.Publish != nil:
		message := sdk.Message{Name: s.Publish.Name, CorrelationKey: d.run.idOf(s.Publish.Key), Variables: s.Publish.Variables}
		d.must(d.hub.Client.Publish(d.t.Context(), message))
	case s.Decide != "":
		d.listPayments()
		all := d.run.payments(d.t.Context())
		inDoubt := all[slices.IndexFunc(all, func(p current) bool { return p.Undecided() != nil })]
		d.post("/api/v1/transfers/"+inDoubt.Terms.TransactionID+"/decide", object{"decision": s.Decide, "reason": "test"}, "X-Operator: ann")
	case len(s.Respond) == 1:
		name := sortedKeys(s.Respond)[0]
		d.respond(name, s.Respond[name])
	default:
		d.t.Fatalf("the driver cannot play the step %+v", s)
	}
	d.pass(wait)
}

func (d *Driver) post(path string, body object, header ...string) string {
	d.t.Helper()
	text, err := json.Marshal(body)
	d.must(err)
	status, response := d.hub.Call(http.MethodPost, path, string(text), append(header, "Content-Type: application/json")...)
	if status >= http.StatusMultipleChoices {
		d.t.Fatalf("POST %s: %d %s", path, status, response)
	}
	return response
}

var uuid = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`)

func (d *Driver) order(tenant, path string, body object, header ...string) {
	name := d.run.nextName()
	response := d.post(path, body, append(header, "Platform-TenantId: "+tenant, "Idempotency-Key: "+name)...)
	key, _ := d.find(uuid.FindString(response))
	d.run.orders = append(d.run.orders, order{name: name, key: key})
}

func withoutEmpty(o object) object {
	for name, value := range o {
		if value == "" {
			delete(o, name)
		}
	}
	return o
}

func (d *Driver) pay(p paymentSpec) {
	t, termsErr := p.terms()
	labels, err := d.run.labels()
	d.must(cmp.Or(termsErr, err))
	if p.Incoming {
		report := object{"providerReference": d.run.nextName(), "payer": t.Payer, "payee": t.Payee, "amount": t.Amount}
		d.order(p.owner(), "/rails/incoming/"+p.owner()+"/"+p.PayerRail, report, "Authorization: Bearer "+IncomingKey)
		return
	}
	metadata := object{}
	for _, datum := range labels.CustomData {
		metadata[datum.Key] = datum.Value
	}
	d.order(p.owner(), "/v1/payments", withoutEmpty(object{
		"from":   withoutEmpty(object{"type": t.Payer.Type, "id": t.Payer.ID, "institution": p.PayerRail}),
		"to":     withoutEmpty(object{"type": t.Payee.Type, "id": t.Payee.ID, "institution": cmp.Or(p.PayeeRail, p.PayeeTenant)}),
		"amount": t.Amount.Value, "currency": t.Amount.Currency, "description": labels.Note, "reference": labels.Reference, "metadata": metadata,
	}))
}

func (d *Driver) open(s openStep) {
	o, err := s.opening()
	d.must(err)
	body := object{"holder": o.Holder, "variables": s.Variables}
	if s.Counterparty != "" {
		body["counterparty"] = o.Counterparty
	}
	tenant, key := cmp.Or(s.Tenant, payerTenant), cmp.Or(s.Key, d.run.nextName())
	d.post("/v1/processes/"+s.Process+"/instances", body, "Platform-TenantId: "+tenant, "Idempotency-Key: "+key)
	d.run.orders = append(d.run.orders, order{key: journal.KeyOfProcess(tenant, s.Process, key), name: d.run.nextName(), plain: true})
}

// listPayments finds those that flows have started, in the order of their instances.
func (d *Driver) listPayments() {
	instances := map[int64]sdk.OnceKey{}
	for _, tenant := range d.run.settings.TenantIDs() {
		var page struct{ Items []struct{ ID string } }
		_, response := d.hub.Call(http.MethodGet, "/v1/payments?limit=200", "", "Platform-TenantId: "+tenant)
		d.must(json.Unmarshal([]byte(response), &page))
		for _, item := range page.Items {
			key, view := d.find(item.ID)
			instances[view.Key] = key
		}
	}
	d.run.keys = nil
	for _, instance := range slices.Sorted(maps.Keys(instances)) {
		d.run.keys = append(d.run.keys, instances[instance])
	}
}

func (d *Driver) respond(name string, with response) {
	p := d.run.places
	p.mu.Lock()
	waiting := p.oldestWaiting(name)
	if waiting == nil {
		p.mu.Unlock()
		d.completeUserTasks(func(element string) (response, bool) { return with, element == name })
		return
	}
	err := p.respond(waiting, with)
	p.mu.Unlock()
	d.must(err)
	address, onRail := d.callbacks.Load(waiting.reference)
	if !onRail {
		d.t.Fatalf("the driver cannot make the hub query %s at once", name)
	}
	callback, err := http.Post(address.(string), "application/json", nil)
	d.must(err)
	d.must(callback.Body.Close())
}

// pass lets time pass, and serves the mocks meanwhile. An idle hub costs CPU, so most of a long time is skipped.
func (d *Driver) pass(wait time.Duration) {
	const mostSkips = 12
	for skip := max(wait/mostSkips, time.Minute); ; {
		time.Sleep(settle)
		if d.completeJobs()+d.completeUserTasks(d.mock) > 0 {
			continue
		}
		if wait <= 0 {
			return
		}
		if skip > 24*time.Hour { // The hub may forget a payment during such a wait.
			d.listPayments()
		}
		d.skipped.Add(int64(min(skip, wait)))
		d.hub.Skip(min(skip, wait))
		wait -= skip
	}
}

func (d *Driver) mock(name string) (response, bool) { return d.run.mocked(name, false) }

func (d *Driver) variables(with response) string {
	if with.Complete == nil {
		d.t.Fatalf("the driver can only complete a task, and cannot play %+v", with)
	}
	text, err := json.Marshal(with.Complete)
	d.must(err)
	return string(text)
}

func (d *Driver) completeJobs() (completed int) {
	gateway := d.hub.Client.Gateway()
	for _, jobType := range d.JobTypes {
		stream, err := gateway.ActivateJobs(d.t.Context(), &gatewaypb.ActivateJobsRequest{
			Type: jobType, Worker: "mock", Timeout: time.Hour.Milliseconds(), MaxJobsToActivate: 1, RequestTimeout: -1,
		})
		d.must(err)
		batch, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			continue
		}
		d.must(err)
		job := batch.Jobs[0]
		with, mocked := d.mock(job.ElementId)
		if !mocked {
			with, _ = d.mock(job.Type)
		}
		if with.Response != nil {
			respond := func(context.Context, sdk.Job[struct{}]) sdk.Outcome[object] { return sdk.Done(with.Response) }
			d.must(d.hub.Client.NewWorker([]sdk.Handler{sdk.Handle(job.Type, respond)}).Perform(d.t.Context(), job))
		} else {
			_, err = gateway.CompleteJob(d.t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.Key, Variables: d.variables(with)})
			d.must(err)
		}
		completed++
	}
	return completed
}

func (d *Driver) completeUserTasks(mock func(element string) (response, bool)) (completed int) {
	var open struct {
		Items []struct{ ElementID, UserTaskKey string }
	}
	d.must(json.Unmarshal([]byte(d.post("/v2/user-tasks/search", object{"filter": object{"state": "CREATED"}})), &open))
	for _, task := range open.Items {
		if with, mocked := mock(task.ElementID); mocked {
			rejection := d.completeUserTask(task.UserTaskKey, with)
			d.must(with.checkCompletion(task.ElementID, rejection))
			if rejection == nil {
				completed++
			}
		}
	}
	return completed
}

func (d *Driver) completeUserTask(key string, with response) (rejection error) {
	header := []string{"Content-Type: application/json"}
	if with.By != "" {
		header = append(header, d.hub.SignIn(with.By, d.run.Setup.Users[with.By].Groups))
	}
	status, body := d.hub.Call(http.MethodPost, "/v2/user-tasks/"+key+"/completion", `{"variables":`+d.variables(with)+`}`, header...)
	if status != http.StatusNoContent {
		return errors.New(body)
	}
	return nil
}
