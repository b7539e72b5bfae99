//go:build integration || slow

package access

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// startReviewed runs a hub in which a user task screens greenbank's payments, and then another one those to bluebank. bluebank's
// notification hook waits at a job of the type receipt.
func startReviewed(t *testing.T, flags ...string) *hub {
	const tenants = `[{id: greenbank, hooks: {payer: {screening: {process: review}}}},
		{id: bluebank, hooks: {payee: {screening: {process: review}, notification: {process: receipt}}}}, redbank]`
	h := start(t, newProvider(t), append([]string{"--hub.tenants", tenants}, flags...)...)
	task := regexp.MustCompile(`(?s)<serviceTask.*</serviceTask>`)
	review := task.ReplaceAllString(model, `<userTask id="t"><extensionElements><zeebe:userTask/></extensionElements></userTask>`)
	_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(t.Context(),
		sdk.Resource{Name: "review.bpmn", Content: []byte(strings.Replace(review, "letter", "review", 1))},
		sdk.Resource{Name: "receipt.bpmn", Content: []byte(strings.NewReplacer("letter", "receipt", "=kind", "receipt").Replace(model))})
	h.must(err)
	return h
}

// begin starts a payment from greenbank to bluebank.
func (h *hub) begin(id string) (transaction string) {
	h.t.Helper()
	return h.want(http.StatusOK, h.as("green-client", "POST /channel/transfer", transferBody,
		"Platform-TenantId", "greenbank", "X-CorrelationID", id, "X-PayeeDFSP-ID", "bluebank", "traceparent", traceParent)).field("transactionId")
}

// values returns every string that a response has under a name.
func (r response) values(name string) (all []string) {
	for _, match := range regexp.MustCompile(`"`+name+`":"([^"]*)"`).FindAllStringSubmatch(r.body, -1) {
		all = append(all, match[1])
	}
	return all
}

// openTask waits until the only open user task is another than the last one, and returns it with its instance.
func (h *hub) openTask(last string) (task, instance string) {
	h.t.Helper()
	testkit.Eventually(h.t, "a user task is open", func() bool {
		found := h.as("operator", "POST /v2/user-tasks/search", `{"filter":{"state":"CREATED"}}`)
		tasks := found.values("userTaskKey")
		if len(tasks) != 1 || tasks[0] == last {
			return false
		}
		task, instance = tasks[0], found.values("processInstanceKey")[0]
		return true
	})
	return task, instance
}

func (h *hub) complete(user, task, variables string) response {
	return h.as(user, "POST /v2/user-tasks/"+task+"/completion", `{"variables":`+variables+`}`)
}

// instance waits for an active instance of a process, and returns its key.
func (h *hub) instance(process string) (key string) {
	h.t.Helper()
	testkit.Eventually(h.t, process+" is active", func() bool {
		keys := h.as("operator", "GET /api/v1/instances?state=ACTIVE&processDefinitionId="+process, "").values("processInstanceKey")
		if len(keys) > 0 {
			key = keys[0]
		}
		return key != ""
	})
	return key
}

// finds returns the reads that show a user some text. They cover a payment and every instance.
func (h *hub) finds(user, text, transaction string) (requests []string) {
	ids := h.as("operator", "GET /api/v1/instances?limit=100", "").values("processInstanceKey")
	for _, request := range reads(append(ids, transaction)...) {
		if strings.Contains(h.read(user, request).body, text) {
			requests = append(requests, request)
		}
	}
	return requests
}

func (h *hub) awaitState(transaction, state string) {
	h.t.Helper()
	testkit.Eventually(h.t, "the payment is "+state, func() bool {
		return h.as("operator", "GET /api/v1/transfers/"+transaction, "").field("state") == state
	})
	time.Sleep(2 * time.Second) // for the notification, and for the end of the instances to reach the store
}

func TestPayeesHookBelongsToThePayee(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		transaction := h.begin("first")
		payers, _ := h.openTask("")
		h.want(http.StatusNotFound, h.complete("blue-approver", payers, `{"allowed":true}`))
		h.want(http.StatusNoContent, h.complete("green-operator", payers, `{"allowed":true}`))
		payees, instance := h.openTask(payers)
		h.want(http.StatusNotFound, h.complete("green-operator", payees, `{"allowed":true}`))
		const change = `{"reason":"test","variables":{"remark":1}}`
		h.want(http.StatusNotFound, h.as("green-operator", "POST /api/v1/instances/"+instance+"/variables", change))
		h.want(http.StatusOK, h.as("blue-operator", "POST /api/v1/instances/"+instance+"/variables", change))
		h.want(http.StatusNoContent, h.complete("blue-approver", payees, `{"allowed":false,"errorMessage":"blue watchlist"}`))
		h.awaitState(transaction, "ABORTED")
		if requests := h.finds("green-operator", "blue watchlist", transaction); len(requests) > 0 {
			t.Errorf("the payer reads the payee's reason: %q", requests)
		}
		if len(h.finds("blue-operator", "blue watchlist", transaction)) == 0 {
			t.Error("the payee cannot read its own reason")
		}
	})
}

func TestPayeeDoesNotLearnThePayersReason(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		transaction := h.begin("first")
		task, _ := h.openTask("")
		h.want(http.StatusNoContent, h.complete("green-operator", task, `{"allowed":false,"errorMessage":"green watchlist"}`))
		h.awaitState(transaction, "ABORTED")
		if requests := h.finds("blue-operator", "green watchlist", transaction); len(requests) > 0 {
			t.Errorf("the payee reads the payer's reason: %q", requests)
		}
		h.want(http.StatusOK, h.as("green-operator", "GET /api/v1/transfers/"+transaction, ""))
		notified := h.as("operator", "GET /api/v1/instances/"+h.instance("receipt"), "").body
		if strings.Contains(notified, "green watchlist") || !strings.Contains(notified, "ABORTED") || !strings.Contains(notified, traceID) {
			t.Errorf("the payee's notification hook gets %s", notified)
		}
	})
}

// Moving the token off a hook must not reuse the result of the hook before it.
func TestPayerCannotSkipThePayeesHook(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		transaction := h.begin("first")
		task, _ := h.openTask("")
		h.want(http.StatusNoContent, h.complete("green-operator", task, `{"allowed":true}`))
		h.openTask(task)
		h.want(http.StatusOK, h.as("operator", "POST /api/v1/instances/"+h.instance("payment-hooks")+"/move",
			`{"reason":"test","to":"evaluate"}`))
		time.Sleep(5 * time.Second)
		if state := h.as("operator", "GET /api/v1/transfers/"+transaction, "").field("state"); state != "ABORTED" {
			t.Errorf("the payment is %s", state)
		}
	})
}

func TestClaimedReviewBelongsToTheSubject(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startReviewed(t)
		h.begin("first")
		namesake, nameless := map[string]any{"sub": "another"}, map[string]any{"preferred_username": nil}
		task := ""
		for _, user := range []string{"approver", "operator"} { // the payer's review, then the payee's
			task, _ = h.openTask(task)
			route, claim := "POST /v2/user-tasks/"+task, `{"assignee":"`+user+`","allowOverride":false}`
			const allow = `{"variables":{"allowed":true}}`
			h.want(http.StatusNoContent, h.as(user, route+"/assignment", claim))
			h.want(http.StatusConflict, h.withToken(user, namesake, route+"/assignment", claim))
			h.want(http.StatusForbidden, h.withToken(user, namesake, route+"/completion", allow))
			h.want(http.StatusNoContent, h.withToken(user, nameless, route+"/completion", allow))
		}
	})
}
