package api_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
)

// desk writes down what operators ask for, and says what came of it.
type desk struct {
	did   []string
	item  contract.ActionItem
	waits bool
	err   error
}

func (d *desk) Act(_ context.Context, action contract.OperatorAction) (contract.ActionRecord, error) {
	t := action.Targets[0]
	did := fmt.Sprintf("%s %s%d by %s: %s; %s%s %s", action.Kind, t.TransactionID, t.Instance+t.Incident, action.By, action.Reason,
		action.Operation, action.Decision, string(action.Variables))
	d.did = append(d.did, strings.TrimSpace(did))
	action.ID, action.Approval = "a-1", d.waits
	record := contract.ActionRecord{Action: action}
	if !d.waits {
		record.Result = &contract.ActionResult{Items: []contract.ActionItem{d.item}}
	}
	return record, d.err
}

// refusal is an error that says how it is answered.
type refusal struct{ error }

func (refusal) Status() int { return http.StatusConflict }

func anybody(*http.Request, string) error { return nil }

const (
	decision = `{"operator":{"operation":"credit","decision":"done","reference":"4711","reason":"seen","by":"maria"}}`
	repaired = `{"incident":{"key":"2251799813685301","jobKey":2251799813685290,"elementInstanceKey":7,"newRetries":3},"variables":{"a":12345678901234567890}}`
)

func TestWhatOperatorsDo(t *testing.T) {
	done := contract.ActionItem{Done: true}
	for _, c := range []struct{ path, body, did, outcome string }{
		{"/channel/transaction/t-1/resolve", decision, "decide t-10 by maria: seen; creditdone", "correlated"},
		{"/channel/transaction/t-1/resolve", `{"refund":true}`, `decide t-10 by : POST /channel/transaction/{id}/resolve was called, which accepts no reason;  {"refund":true}`, "correlated"},
		{"/channel/job/resolve", repaired, `resolve 2251799813685301 by : POST /channel/job/resolve was called, which accepts no reason;  {"a":12345678901234567890}`, "resolved"},
		{"/channel/workflow/resolve", repaired, `resolve 2251799813685301 by : POST /channel/workflow/resolve was called, which accepts no reason;  {"a":12345678901234567890}`, "resolved"},
		{"/channel/workflow/resolve", `{"incident":{"key":5}}`, "retry 5 by : POST /channel/workflow/resolve was called, which accepts no reason;", "resolved"},
		{"/channel/workflow/77/cancel", "", "cancel 77 by : POST /channel/workflow/{key}/cancel was called, which accepts no reason;", "cancelled"},
	} {
		d := &desk{item: done}
		h := newHub(t, api.Operators(d), api.Authorize(anybody))
		if got := h.call("POST", c.path, c.body); got.status != 200 || got.json["outcome"] != c.outcome || !slices.Equal(d.did, []string{c.did}) {
			t.Errorf("%s %s: %d %s, did %q", c.path, c.body, got.status, got.text, d.did)
		}
		if got := h.call("POST", c.path, c.body, "Sec-Fetch-Site: cross-site"); got.status != 403 || len(d.did) != 1 {
			t.Errorf("%s from a page elsewhere: %d", c.path, got.status)
		}
		for _, came := range []struct {
			desk   desk
			status int
			text   string
		}{
			{desk{waits: true}, 202, `{"outcome":"waiting","actionId":"a-1"}`},
			{desk{item: contract.ActionItem{Done: true, Gone: true}}, 404, "NotFound"},
			{desk{item: contract.ActionItem{Detail: "this is refused"}}, 409, "this is refused"},
			{desk{err: refusal{errors.New("ada asked for this already")}}, 409, "ada asked for this already"},
			{desk{err: status.Error(codes.Unavailable, "no leader")}, 503, ""},
		} {
			*d = came.desk
			if got := h.call("POST", c.path, c.body); got.status != came.status || !strings.Contains(got.text, came.text) {
				t.Errorf("%s, where %+v: %d %s, want %d %s", c.path, came.desk, got.status, got.text, came.status, came.text)
			}
		}
		none := newHub(t, api.Operators(d))
		for _, h := range []*hub{none, newHub(t, api.Operators(d), api.Authorize(func(_ *http.Request, role string) error { return errors.New("not " + role) }))} {
			before := len(d.did)
			if got := h.call("POST", c.path, c.body); got.status != 403 || len(d.did) != before {
				t.Errorf("%s without the role: %d %s", c.path, got.status, got.text)
			}
		}
		if got := newHub(t, api.Authorize(anybody)).call("POST", c.path, c.body); got.status != 501 {
			t.Errorf("%s without a desk: %d", c.path, got.status)
		}
	}
}

// Where it is proven who decides, nobody can decide in the name of another one.
func TestWhoDecidesIsWhoIsProven(t *testing.T) {
	d := &desk{item: contract.ActionItem{Done: true}}
	h := newHub(t, api.Operators(d), api.Authorize(anybody), api.Decides(func(*http.Request, string) string { return "ada" }))
	for _, path := range []string{"/channel/transaction/t-1/resolve", "/channel/workflow/77/cancel"} {
		if got := h.call("POST", path, decision); got.status != 200 || !strings.Contains(d.did[len(d.did)-1], " by ada: ") {
			t.Errorf("%s: %d %s: %v", path, got.status, got.text, d.did)
		}
	}
}

func TestOperatorsMistakes(t *testing.T) {
	d := &desk{}
	h := newHub(t, api.Operators(d), api.Authorize(anybody))
	for _, c := range []struct{ path, body, field string }{
		{"/channel/transaction/t-1/resolve", `{"operator":{}}`, "operator.operation"},
		{"/channel/transaction/t-1/resolve", strings.Replace(decision, "credit", "gift", 1), "operator.operation"},
		{"/channel/transaction/t-1/resolve", strings.Replace(decision, "done", "maybe", 1), "operator.decision"},
		{"/channel/transaction/t-1/resolve", strings.Replace(decision, "seen", "", 1), "operator.reason"},
		{"/channel/transaction/t-1/resolve", strings.Replace(decision, "maria", "", 1), "operator.by"},
		{"/channel/transaction/t-1/resolve", `{"operator":7}`, "operator"},
		{"/channel/transaction/%00/resolve", decision, "id"},
		{"/channel/job/resolve", `{}`, "incident.key"},
		{"/channel/job/resolve", `{"incident":{"key":1}}`, "incident.jobKey"},
		{"/channel/job/resolve", `{"incident":{"key":1,"jobKey":-4,"newRetries":1}}`, "incident.jobKey"},
		{"/channel/job/resolve", `{"incident":{"key":1,"jobKey":4,"newRetries":0}}`, "incident.newRetries"},
		{"/channel/job/resolve", `{"incident":{"key":1,"jobKey":4,"newRetries":99999999999}}`, "incident.newRetries"},
		{"/channel/job/resolve", `{"incident":{"key":1.5,"jobKey":4,"newRetries":1}}`, "incident.key"},
		{"/channel/workflow/resolve", `{"incident":{"key":1},"variables":{"a":1}}`, "incident.elementInstanceKey"},
		{"/channel/workflow/resolve", `{"incident":{"key":1},"variables":[]}`, "variables"},
		{"/channel/workflow/x/cancel", ``, "key"},
		{"/channel/workflow/99999999999999999999/cancel", ``, "key"},
	} {
		got := h.call("POST", c.path, c.body)
		if got.status != 400 || !strings.Contains(got.text, `{"key":"field","value":"`+c.field+`"}`) {
			t.Errorf("%s %s: %d %s", c.path, c.body, got.status, got.text)
		}
	}
	if len(d.did) != 0 {
		t.Errorf("did %q", d.did)
	}
}
