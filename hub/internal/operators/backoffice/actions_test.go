package backoffice_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	rails "github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
)

const because = `{"reason":"the ledger is back"}`

func TestWhatOperatorsDo(t *testing.T) {
	d := newDesk(t)
	d.engine.waiting = []string{doubted + ":credit"}
	for _, c := range []struct {
		target, body string
		did          []string
	}{
		{"/api/v1/transfers/" + stuck + "/retry", because, []string{"retries 50 3", "resolve 40"}},
		{"/api/v1/incidents/40/resolve", `{"reason":"r","retries":5}`, []string{"retries 50 5", "resolve 40"}},
		{"/api/v1/incidents/40/resolve", `{"reason":"r","variables":{"a":1}}`, []string{`set 250 {"a":1}`, "retries 50 3", "resolve 40"}},
		{"/api/v1/incidents/resolve", `{"reason":"r","filter":{"errorType":"JOB_NO_RETRIES"}}`, []string{"retries 51 3", "resolve 41", "retries 50 3", "resolve 40"}},
		{"/api/v1/incidents/resolve", `{"reason":"r","incidentKeys":["40"]}`, []string{"retries 50 3", "resolve 40"}},
		{"/api/v1/instances/300/cancel", because, []string{"cancel 300"}},
		{"/api/v1/instances/cancel", `{"reason":"r","filter":{"state":"ACTIVE","processDefinitionId":"pay"}}`, []string{"cancel 300", "cancel 200", "cancel 100"}},
		{"/api/v1/instances/300/variables", `{"reason":"r","variables":{"a":12345678901234567890}}`, []string{`set 300 {"a":12345678901234567890}`}},
		{"/api/v1/instances/300/variables", `{"reason":"r","variables":{"a":1},"elementInstanceKey":301}`, []string{`set 301 {"a":1}`}},
		{"/api/v1/transfers/" + doubted + "/decide", `{"reason":"r","decision":"done"}`, []string{"decide " + doubted + ":credit done by grace"}},
	} {
		before, started := len(d.engine.done()), len(d.engine.actions)
		preview := d.call("POST", c.target+"?dryRun=true", c.body)
		var p action.Preview
		preview.json(t, &p)
		if preview.status != 200 || p.Touches == 0 || p.Effect == "" || len(d.engine.done()) != before || len(d.engine.actions) != started {
			t.Errorf("preview of %s: %d %s; did %q", c.target, preview.status, preview.text, d.engine.done())
		}
		a := d.acts(200, c.target, c.body, "X-Operator: grace")
		if did := d.engine.done()[before:]; a.State != contract.ActionStateDone || a.Action.By != "grace" || !slices.Equal(did, c.did) {
			t.Errorf("%s %s: %s, did %q, want %q", c.target, c.body, a.State, did, c.did)
		}
		if a.Action.Reason == "" || len(a.Result.Items) != p.Touches {
			t.Errorf("%s: %+v", c.target, a)
		}
		var shown ops.Action
		d.call("GET", "/api/v1/actions/"+a.Action.ID, "").json(t, &shown)
		if shown.State != a.State || shown.Action.ID != a.Action.ID {
			t.Errorf("shown as %+v", shown)
		}
	}
}

func TestARepeatedClickActsOnce(t *testing.T) {
	d := newDesk(t)
	const target = "/api/v1/instances/300/cancel"
	first := d.acts(200, target, because, "X-CorrelationID: click-1")
	again := d.acts(200, target, because, "X-CorrelationID: click-1")
	if first.Action.ID != again.Action.ID || len(d.engine.done()) != 1 {
		t.Errorf("%s and %s; did %q", first.Action.ID, again.Action.ID, d.engine.done())
	}
	if other := d.call("POST", "/api/v1/instances/200/cancel", because, "X-CorrelationID: click-1"); other.status != 409 {
		t.Errorf("the same id for something else: %d %s", other.status, other.text)
	}
}

// An engine that serves no payments has none of the ready flows: the first action brings its own.
func TestTheFlowIsDeployedWhenItIsNeeded(t *testing.T) {
	d := newDesk(t)
	d.engine.deployed = false
	if a := d.acts(200, "/api/v1/instances/300/cancel", because); a.State != contract.ActionStateDone {
		t.Errorf("%+v", a)
	}
}

func TestEachTargetHasItsResult(t *testing.T) {
	d := newDesk(t)
	d.engine.missing = []int64{100, 300} // both ended since the store heard of them; 100 has completed
	a := d.acts(200, "/api/v1/instances/cancel", `{"reason":"r","processInstanceKeys":["100",300,200]}`)
	if a.State != contract.ActionStatePartly || len(a.Result.Items) != 3 || a.Result.Items[0].Done || !a.Result.Items[1].Done || !a.Result.Items[2].Done {
		t.Errorf("%s %+v", a.State, a.Result)
	}
}

func TestFourEyes(t *testing.T) {
	d := newDesk(t, fourEyes(contract.ActionCancel))
	const target = "/api/v1/instances/300/cancel"
	a := d.acts(202, target, because, "X-Operator: grace")
	path := "/api/v1/actions/" + a.Action.ID
	if a.State != contract.ActionStateWaiting || a.Action.Until.Before(time.Now().Add(50*time.Minute)) || len(d.engine.done()) != 0 {
		t.Fatalf("%+v", a)
	}
	if own := d.call("POST", path+"/approve", because, "X-Operator: grace"); own.status != 409 || !strings.Contains(own.text, "cannot also approve") {
		t.Errorf("who asks says yes too: %d %s", own.status, own.text)
	}
	if len(d.engine.done()) != 0 {
		t.Fatal("it was done without a second person")
	}
	done := d.acts(200, path+"/approve", `{"reason":"looked at it"}`, "X-Operator: ada")
	if done.State != contract.ActionStateDone || done.Approval.By != "ada" || done.Approval.Reason != "looked at it" || !slices.Equal(d.engine.done(), []string{"cancel 300"}) {
		t.Errorf("%+v, did %q", done, d.engine.done())
	}
	if late := d.call("POST", path+"/refuse", because, "X-Operator: ada"); late.status != 409 {
		t.Errorf("refused after it was done: %d %s", late.status, late.text)
	}

	other := d.acts(202, target, because, "X-Operator: grace")
	if refused := d.acts(200, "/api/v1/actions/"+other.Action.ID+"/refuse", because, "X-Operator: grace"); refused.State != contract.ActionStateRefused || len(d.engine.done()) != 1 {
		t.Errorf("%+v, did %q", refused, d.engine.done())
	}
	if free := d.acts(200, "/api/v1/incidents/40/resolve", because); free.State != contract.ActionStateDone {
		t.Errorf("an action that needs one person: %+v", free)
	}
}

// Two people who ask for the same would get two yeses, and it would be done twice.
func TestWhatWaitsIsNotAskedForAgain(t *testing.T) {
	d := newDesk(t, fourEyes(contract.ActionCancel))
	const target = "/api/v1/instances/300/cancel"
	first := d.acts(202, target, because, "X-Operator: grace", "X-CorrelationID: click-1")
	text, err := json.Marshal(first.Action)
	if err != nil {
		t.Fatal(err)
	}
	c := ops.NewChanges(1, 30)
	c.Progress = ops.Progress{Position: 31, Timestamp: 4000}
	c.Actions[first.InstanceKey] = &ops.ActionChange{ChangedAt: 4000, Variables: map[string]json.RawMessage{contract.VarAction: text}}
	if err := d.store.Apply(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	if other := d.call("POST", target, because, "X-Operator: ada"); other.status != 409 || !strings.Contains(other.text, "grace already requested this") {
		t.Errorf("%d %s", other.status, other.text)
	}
	if again := d.acts(202, target, because, "X-Operator: grace", "X-CorrelationID: click-1"); again.Action.ID != first.Action.ID {
		t.Errorf("a repeated click is %s, and the first was %s", again.Action.ID, first.Action.ID)
	}
}

func TestRefunds(t *testing.T) {
	d := newDesk(t)
	for target, want := range map[string]int{stuck: 409, doubted: 409, "none": 404} {
		if got := d.call("POST", "/api/v1/transfers/"+target+"/refund", because); got.status != want {
			t.Errorf("refund of %s: %d %s, want %d", target, got.status, got.text, want)
		}
	}
	for amount, want := range map[string]int{`{"amount":"10.51","currency":"USD"}`: 422, `{"amount":"1.00","currency":"EUR"}`: 422, `{"amount":"0","currency":"USD"}`: 400, `{"amount":"x","currency":"USD"}`: 400} {
		if got := d.call("POST", "/api/v1/transfers/"+paid+"/refund", `{"reason":"r","amount":`+amount+`}`); got.status != want {
			t.Errorf("refund of %s: %d %s, want %d", amount, got.status, got.text, want)
		}
	}
	a := d.acts(200, "/api/v1/transfer/"+paid+"/refund", `{"comment":"paid twice"}`) // as Payment Hub EE asks for it
	if a.State != contract.ActionStateDone || a.Action.Reason != "paid twice" || a.Result.Items[0].Refund != "refund-of-"+paid || d.refunds.given[paid] != "all of it from bluebank" {
		t.Errorf("%+v %v", a, d.refunds.given)
	}
	if again := d.call("POST", "/api/v1/transfers/"+paid+"/refund", because); again.status != 409 {
		t.Errorf("given back twice: %d %s", again.status, again.text)
	}
}

func TestWhoMayAct(t *testing.T) {
	const target = "/api/v1/instances/300/cancel"
	d := newDesk(t)
	if got := d.call("POST", target, because, "Sec-Fetch-Site: cross-site"); got.status != http.StatusForbidden {
		t.Errorf("from a page elsewhere: %d", got.status)
	}
	if got := d.call("GET", "/api/v1/overview", "", "Sec-Fetch-Site: cross-site"); got.status != 200 {
		t.Errorf("a link from elsewhere: %d", got.status)
	}
	readers := newDesk(t, gatedBy(backoffice.ReadOnly))
	if got := readers.call("POST", target, because); got.status != http.StatusForbidden || !strings.Contains(got.text, "repair") {
		t.Errorf("without the permission: %d %s", got.status, got.text)
	}
	if got := readers.call("GET", "/api/v1/transfers", ""); got.status != 200 {
		t.Errorf("a reader: %d %s", got.status, got.text)
	}
	if len(d.engine.done())+len(readers.engine.done()) != 0 {
		t.Error("something was done")
	}
}

// Every endpoint asks the gate, and for the permission that belongs to what it does. What acts is listed here once more: a new line
// there that only needs Read is noticed.
func TestEveryEndpointAsksTheGate(t *testing.T) {
	acts := map[string]backoffice.Permission{
		"POST /api/v1/transfers/{id}/retry":      backoffice.Repair,
		"POST /api/v1/incidents/resolve":         backoffice.Repair,
		"POST /api/v1/incidents/{key}/resolve":   backoffice.Repair,
		"POST /api/v1/instances/cancel":          backoffice.Repair,
		"POST /api/v1/instances/migrate":         backoffice.Repair,
		"POST /api/v1/instances/{key}/cancel":    backoffice.Repair,
		"POST /api/v1/instances/{key}/variables": backoffice.Repair,
		"POST /api/v1/instances/{key}/move":      backoffice.Repair,
		"POST /api/v1/reconciliations":           backoffice.Repair,
		"POST /api/v1/transfers/{id}/decide":     backoffice.Money,
		"POST /api/v1/transfers/{id}/refund":     backoffice.Money,
		"POST /api/v1/transfer/{id}/refund":      backoffice.Money,
		"POST /api/v1/actions/{id}/approve":      backoffice.Approve,
		"POST /api/v1/actions/{id}/refuse":       backoffice.Approve,
		"POST /api/v1/inbox/{key}/{action}":      backoffice.Money,
		"POST /api/v1/transfers":                 backoffice.Read, // asks for the states of many
		"POST /api/v1/transactionRequests":       backoffice.Read,

		"POST /api/v1/statement-layouts/{tenant}/delete": backoffice.Repair,

		"POST /api/v1/breaks/assign":                   backoffice.Repair,
		"POST /api/v1/statements/preview":              backoffice.Repair,
		"POST /api/v1/breaks/book":                     backoffice.Money,
		"POST /api/v1/breaks/reverse":                  backoffice.Money,
		"POST /api/v1/booking-rules/{tenant}/{id}/end": backoffice.Money,
		"POST /api/v1/reconciliations/{id}/withdraw":   backoffice.Money,
		"POST /api/v1/reconciliations/{id}/accept":     backoffice.Money,
		"POST /api/v1/breaks/note":                     backoffice.Repair,
		"POST /api/v1/breaks/dismiss":                  backoffice.Money,
		"POST /api/v1/breaks/compensate":               backoffice.Money,
		"POST /api/v1/breaks/refund":                   backoffice.Money,
		"POST /api/v1/day-closes/{tenant}/{date}/sign": backoffice.Money,

		"POST /api/v1/batches":                            backoffice.Money,
		"POST /api/v1/batches/{batchId}/retry":            backoffice.Money,
		"POST /api/v1/batches/{batchId}/approve":          backoffice.Money,
		"POST /api/v1/batches/{batchId}/approve-new-rows": backoffice.Money,
		"POST /api/v1/batches/{batchId}/reject":           backoffice.Money,

		"POST /api/v1/batches/{batchId}/dismiss-failed-rows":      backoffice.Money,
		"GET /api/v1/ledgers/{tenant}/accounts/{account}/entries": backoffice.Repair,

		"POST /api/v1/webhooks/{tenant}/{id}/deliveries/{event}/resend": backoffice.Repair,

		"POST /api/v1/settings":      backoffice.Administer,
		"POST /api/v1/lint":          backoffice.Read,
		"POST /api/v1/recovery":      backoffice.Money,
		"POST /api/v1/recovery/skip": backoffice.Money,

		"GET /api/v1/ledgers/{tenant}/accounts":                    backoffice.Repair,
		"POST /api/v1/ledgers/{tenant}/accounts":                   backoffice.Repair,
		"POST /api/v1/ledgers/{tenant}/accounts/{account}/fund":    backoffice.Money,
		"POST /api/v1/ledgers/{tenant}/accounts/{account}/block":   backoffice.Repair,
		"POST /api/v1/ledgers/{tenant}/accounts/{account}/unblock": backoffice.Repair,
		"POST /api/v1/ledgers/{tenant}/accounts/{account}/set":     backoffice.Repair,

		"POST /api/v1/webhooks/{tenant}/{id}/disable": backoffice.Repair,
		"POST /api/v1/api-keys/{tenant}/{key}/issue":  backoffice.Money,
		"POST /api/v1/api-keys/{tenant}/{key}/rotate": backoffice.Money,
		"POST /api/v1/api-keys/{tenant}/{key}/revoke": backoffice.Repair,
		"POST /api/v1/api-keys/{tenant}/{key}/stop":   backoffice.Repair,

		"POST /api/v1/imports/{tenant}":               backoffice.Money,
		"POST /api/v1/ledgers/{tenant}/resume":        backoffice.Money,
		"POST /api/v1/places/{tenant}/confirm-move":   backoffice.Money,
		"POST /api/v1/rails/{tenant}/{rail}/pause":    backoffice.Repair,
		"POST /api/v1/rails/{tenant}/{rail}/resume":   backoffice.Repair,
		"POST /api/v1/rails/{tenant}/{rail}/register": backoffice.Repair,
		"POST /api/v1/transfers/{id}/assign":          backoffice.Money,
		"POST /api/v1/transfers/{id}/correct":         backoffice.Money,
		"POST /api/v1/transfers/{id}/recover":         backoffice.Money,
		"POST /api/v1/transfers/{id}/write-off":       backoffice.Money,
		"POST /api/v1/transfers/{id}/pay-again":       backoffice.Money,
		"POST /api/v1/transfers/{id}/return":          backoffice.Money,

		"POST /api/v1/submissions/{tenant}/{rail}/{id}/seal":     backoffice.Repair,
		"POST /api/v1/submissions/{tenant}/{rail}/{id}/decide":   backoffice.Money,
		"POST /api/v1/submissions/{tenant}/{rail}/{id}/download": backoffice.Money,
		"POST /api/v1/rails/{tenant}/{rail}/responses":           backoffice.Money,
		"GET /api/v1/rails/{tenant}/{rail}/responses/{id}":       backoffice.Money,
	}
	var asked []backoffice.Permission
	d := newDesk(t, gatedBy(func(_ *http.Request, needs backoffice.Permission) (string, error) {
		asked = append(asked, needs)
		return "", errors.New("not you")
	}))
	for path, item := range described(t, d).Paths.Map() {
		for method := range item.Operations() {
			endpoint := method + " " + path
			want, known := acts[endpoint]
			if method == http.MethodGet && !known {
				want, known = backoffice.Read, true
			}
			asked = nil
			got := d.call(method, concrete(path), because)
			if got.status != http.StatusForbidden || !slices.Equal(asked, []backoffice.Permission{want}) || !known {
				t.Errorf("%s answers %d after asking for %q, and should ask for %q", endpoint, got.status, asked, want)
			}
			delete(acts, endpoint)
		}
	}
	if len(acts) > 0 {
		t.Errorf("not there: %v", acts)
	}
}

func TestOperatorsMistakes(t *testing.T) {
	d := newDesk(t)
	long := strings.Repeat("x", 600)
	for _, c := range []struct {
		target, body string
		status       int
		text         string
	}{
		{"/api/v1/instances/300/cancel", `{}`, 400, "reason is missing"},
		{"/api/v1/instances/300/cancel", `{"reason":"  "}`, 400, "reason is missing"},
		{"/api/v1/instances/300/cancel", `{"reason":"` + long + `"}`, 400, "512 bytes"},
		{"/api/v1/instances/300/cancel", `{"reason":"a\u0000b"}`, 400, "printable"},
		{"/api/v1/instances/300/cancel", `{"reason":7}`, 400, "reason must not be a JSON number"},
		{"/api/v1/instances/300/cancel", `{"reasn":"x"}`, 400, "reasn"},
		{"/api/v1/instances/300/cancel", `[]`, 400, "invalid request body"},
		{"/api/v1/instances/300/cancel", `{"reason":"x"} {}`, 400, "data after"},
		{"/api/v1/instances/300/cancel?dryrun=true", because, 400, "the parameters are dryRun"},
		{"/api/v1/instances/300/cancel?dryRun=yes", because, 400, "true or false"},
		{"/api/v1/instances/300;DROP%20TABLE%20actions/cancel", because, 400, "not the key"},
		{"/api/v1/instances/99999999999999999999/cancel", because, 400, "not the key"},
		{"/api/v1/instances/7/cancel", because, 404, ""},
		{"/api/v1/instances/250/cancel", because, 409, "a called instance"},
		{"/api/v1/instances/300/move", because, 400, "to is missing"},
		{"/api/v1/instances/100/move", `{"reason":"r","to":"x","token":1}`, 400, "token"},
		{"/api/v1/instances/300/variables", because, 400, "variables"},
		{"/api/v1/instances/300/variables", `{"reason":"r","variables":{"tenantId":"redbank"}}`, 422, "tenantId"},
		{"/api/v1/instances/300/variables", `{"reason":"r","variables":{"payer":{"pin":"masked-0123456789abcdef"}}}`, 422, "contains a masked value"},
		{"/api/v1/incidents/40/resolve", `{"reason":"r","variables":{"pin":"masked-0123456789abcdef"}}`, 422, "contains a masked value"},
		{"/api/v1/incidents/9/resolve", because, 404, "incident 9"},
		{"/api/v1/incidents/40/resolve", `{"reason":"r","retries":0}`, 400, "retries"},
		{"/api/v1/incidents/resolve", because, 400, "either incidentKeys or filter"},
		{"/api/v1/incidents/resolve", `{"reason":"r","filter":{"errorType":"' OR 1=1 --"}}`, 404, "nothing to retry"},
		{"/api/v1/transfers/" + paid + "/retry", because, 409, "nothing to retry"},
		{"/api/v1/transfers/" + paid + "/decide", `{"reason":"r","decision":"done"}`, 409, "COMMITTED"},
		{"/api/v1/transfers/" + doubted + "/decide", `{"reason":"r","decision":"maybe"}`, 400, "decision"},
		{"/api/v1/actions/none/approve", because, 404, ""},
		{"/api/v1/inbox/m-1/burn", because, 404, "unknown action"},
		{"/api/v1/inbox/m-1/attach", because, 400, "target is missing"},
		{"/api/v1/inbox/m-1/dismiss", `{}`, 400, "reason is missing"},
	} {
		got := d.call("POST", c.target, c.body)
		if got.status != c.status || !strings.Contains(got.text, c.text) || !strings.Contains(got.text, `"cure":"`) {
			t.Errorf("%s %s: %d %s, want %d with %q", c.target, c.body, got.status, got.text, c.status, c.text)
		}
	}
	if got := d.call("POST", "/api/v1/instances/300/cancel", because, "Content-Type: text/plain"); got.status != 415 {
		t.Errorf("a form: %d %s", got.status, got.text)
	}
	if len(d.engine.actions) != 0 {
		t.Errorf("%d actions were started", len(d.engine.actions))
	}
}

// An engine that is away for a moment delays an action and loses nothing of it; before it is in the log, nothing has happened.
func TestAnEngineThatIsAway(t *testing.T) {
	d := newDesk(t)
	d.engine.away = 2
	if a := d.acts(200, "/api/v1/instances/cancel", `{"reason":"r","processInstanceKeys":["200","300"]}`); a.State != contract.ActionStateDone || !slices.Equal(d.engine.done(), []string{"cancel 200", "cancel 300"}) {
		t.Errorf("%s %+v, did %q", a.State, a.Result, d.engine.done())
	}
	d.engine.closed = true
	if got := d.call("POST", "/api/v1/instances/300/cancel", because); got.status != 503 || !strings.Contains(got.text, "the engine is unavailable") {
		t.Errorf("%d %s", got.status, got.text)
	}
	if got := d.call("GET", "/api/v1/transfers", ""); got.status != 200 {
		t.Errorf("lists without an engine: %d", got.status)
	}
}

// What an operator may decide is what a flow waits for.
func TestDecisionsThatNobodyWaitsFor(t *testing.T) {
	d := newDesk(t)
	target, waits := "/api/v1/transfers/"+doubted+"/decide", d.engine.payments[300]
	for want, view := range map[string]sdk.InstanceView{
		"its flow has ended": {Variables: waits.Variables, Ended: true}, "blocked by an incident": {Variables: waits.Variables, Stuck: true},
	} {
		d.engine.payments[300] = view
		if got := d.call("POST", target, `{"reason":"r","decision":"done"}`); got.status != 409 || !strings.Contains(got.text, want) {
			t.Errorf("%d %s, want %q", got.status, got.text, want)
		}
	}
}

// A flow of Payment Hub EE waits for another message, and reads other variables.
func TestADecisionForAFlowOfPaymentHubEE(t *testing.T) {
	d := newDesk(t)
	d.engine.waiting = []string{doubted}
	a := d.acts(200, "/api/v1/transfers/"+doubted+"/decide", `{"reason":"r","decision":"rejected"}`)
	if a.State != contract.ActionStateDone || !slices.Equal(d.engine.done(), []string{"recover " + doubted + " map[transferFailed:true]"}) {
		t.Errorf("%s, did %q", a.State, d.engine.done())
	}
}

// A question that takes too long is given up, and says how to ask for less.
func TestAQuestionThatTakesTooLong(t *testing.T) {
	d := newDesk(t, func(p *backoffice.Dependencies) { p.Timeout = time.Nanosecond })
	if got := d.call("GET", "/api/v1/transfers", ""); got.status != 503 || !strings.Contains(got.text, "timed out") {
		t.Errorf("%d %s", got.status, got.text)
	}
}

// Without its database the API says so, and what to do.
func TestAStoreThatIsAway(t *testing.T) {
	d := newDesk(t)
	d.store.Close()
	for _, path := range []string{"/api/v1/transfers", "/api/v1/overview", "/api/v1/search?q=x", "/api/v1/transfers.csv"} {
		if got := d.call("GET", path, ""); got.status != 503 || !strings.Contains(got.text, "payments continue unless") {
			t.Errorf("%s: %d %s", path, got.status, got.text)
		}
	}
}

func TestAPauseCanBeRequestedWhileTheStoreIsDown(t *testing.T) {
	rail := &rails.Configured{}
	rail.Place = payment.Place{Tenant: "greenbank", Rail: "acme"}
	withRail := func(p *backoffice.Dependencies) { p.Places.Rails = rails.Set{rail} }
	d := newDesk(t, withRail, fourEyes(contract.ActionPauseRail))
	d.store.Close()
	if got := d.acts(202, "/api/v1/rails/greenbank/acme/pause", because, "X-Operator: grace"); got.State != contract.ActionStateWaiting {
		t.Errorf("the action is %s, want it to wait for its approval", got.State)
	}
}
