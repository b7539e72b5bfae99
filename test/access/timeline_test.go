//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const (
	traceID     = "0af7651916cd43dd8448eb211c80319c"
	traceParent = "00-" + traceID + "-b7ad6b7169203331-01"
)

// show runs payhub payment show as a user, until its output has each of some texts.
func (h *hub) show(user, id string, wanted ...string) (out string) {
	h.t.Helper()
	for _, want := range wanted {
		testkit.Contains(h.t, want, func() string {
			out, _ = h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token(user)}, "payment", "show", id)
			return out
		})
	}
	return out
}

func TestATimelineShowsEachUserTheirOwnSide(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const settings = `, fees: {accounts: {USD: green-fees}}, grants: [{name: cashback, process: own, from: {account: green-fees}, ` +
			`to: payer, most: "1", limit: {period: day, amount: "9", currency: USD}}]`
		h := startWithFlow(t, settings, [2]string{"fee", `{amount: 2}`}, [2]string{"prepare", `{}`}, [2]string{"transfer", `{}`},
			[2]string{"start", `{name: "first", grant: "cashback", amount: 1, wait: true}`},
			[2]string{"start", `{name: "second", grant: "cashback", amount: 1}`})
		green, blue := h.keyOf("greenbank", "zqcreator"), h.keyOf("bluebank", "blue")
		receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.Header.Get("traceparent"), traceID) && r.URL.Path == "/blue" {
				t.Errorf("only the tenant that has ordered the payment may get its trace, but %s gets %v", r.URL.Path, r.Header)
			}
		}))
		webhook := func(path string) string { return `{"url":"` + receiver.URL + path + `","types":["payment.committed"]}` }
		greenWebhook := h.want(http.StatusCreated, green("POST /v1/webhooks", webhook("/green"), "Idempotency-Key", "w")).field("id")
		blueWebhook := h.want(http.StatusCreated, blue("POST /v1/webhooks", webhook("/blue"), "Idempotency-Key", "w")).field("id")
		created := green("POST /v1/payments", orderToBlue("10"), "Idempotency-Key", "paid", "traceparent", traceParent)
		id := h.want(http.StatusCreated, created).field("id")

		own := h.show("green-operator", id, "Webhook payment.committed: delivered ["+greenWebhook, "FAILED START", "zqcreator")
		t.Log(own)
		request := regexp.MustCompile(`req_\w+`).FindString(own)
		h.show("green-operator", request, "payment "+id+": COMMITTED")
		h.show("green-operator", traceID, "several payments", id) // The cashback continues the trace.
		others := h.show("blue-operator", id, blueWebhook)
		for _, hidden := range []string{greenWebhook, request, "zqcreator", "second", "e1: completed"} {
			if strings.Contains(others, hidden) || !strings.Contains(own, hidden) {
				t.Errorf("only the payer's tenant may see %s:\n%s\n%s", hidden, own, others)
			}
		}
		if strings.Contains(own, blueWebhook) {
			t.Errorf("the payer's tenant sees the payee's webhook: %s", own)
		}
		for _, text := range []string{request, traceID} {
			if found := h.as("blue-operator", "GET /api/v1/search?q="+text, "").body; strings.Contains(found, id) {
				t.Errorf("the payee's tenant finds the payment by %s", text)
			}
		}
		masked := h.want(http.StatusOK, h.as("viewer", "GET /api/v1/transfers/"+id+"/timeline", "")).body
		if strings.Contains(masked, `"detail"`) || !strings.Contains(masked, `"message":""`) {
			t.Errorf("a viewer gets free text: %s", masked)
		}

		h.want(http.StatusCreated, blue("POST /v1/payments/"+id+"/refunds", `{}`, "Idempotency-Key", "back"))
		takeBack := regexp.MustCompile(`"id":"([^"]+)","kind":"correction"`)
		var found []string
		testkit.Eventually(t, "the cashback is taken back", func() bool {
			found = takeBack.FindStringSubmatch(green("GET /v1/payments", "").body)
			return found != nil
		})
		h.show("green-operator", found[1], "correction of ", "cashback taken back")
		h.show("green-operator", id, "Refund of its money, as another payment: COMMITTED")
	})
}

func TestAnAccountsHistoryAndTheLastMinutesAreEachTenantsOwn(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startWith(t, newProvider(t), "--hub.tenants", "[greenbank, bluebank, redbank]")
		green := h.keyOf("greenbank", "green")
		var id string
		for _, amount := range []string{"1", "2"} {
			id = h.want(http.StatusCreated, green("POST /v1/payments", orderToBlue(amount), "Idempotency-Key", amount)).field("id")
			h.show("green-operator", id, "Paid: ")
		}
		entries := "GET /api/v1/ledgers/greenbank/accounts/green-1/entries?order=desc&limit=1&from="
		today := time.Now().UTC()
		newest := h.want(http.StatusOK, h.as("green-operator", entries+today.Format(time.DateOnly), "")).body
		if want := `"payment":{"transactionId":"` + id + `","kind":"transfer","payeeName":"Ben Blue"}`; !strings.Contains(newest, want) {
			t.Errorf("the newest entry lacks %s: %s", want, newest)
		}
		tomorrow := entries + today.AddDate(0, 0, 1).Format(time.DateOnly)
		if later := h.want(http.StatusOK, h.as("green-operator", tomorrow, "")).body; !strings.Contains(later, `"items":[]`) {
			t.Errorf("tomorrow has entries: %s", later)
		}
		h.want(http.StatusBadRequest, h.as("green-operator", entries+"yesterday", ""))

		for _, user := range []string{"operator", "green-operator", "blue-operator", "red-operator"} {
			var totals [2]string
			for i, period := range []string{"1h", "5m"} {
				volumes := h.want(http.StatusOK, h.as(user, "GET /api/v1/overview?period="+period, "")).body
				money := h.want(http.StatusOK, h.as(user, "GET /api/v1/money?period="+period, "")).body
				totals[i] = fmt.Sprint(volumeTotal.FindStringSubmatch(volumes)[1], moneyTotal.FindAllString(money, -1))
			}
			if totals[0] != totals[1] || strings.Contains(totals[1], "3.00") == (user == "red-operator") {
				t.Errorf("%s gets %s for an hour, and %s for five minutes", user, totals[0], totals[1])
			}
		}
	})
}

var (
	volumeTotal = regexp.MustCompile(`"total":\{"at":\d+,(.*?),"points"`)
	moneyTotal  = regexp.MustCompile(`"total":"[^"]*"`)
)

// tracedHook waits for a worker.
const tracedHook = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
	targetNamespace="t"><process id="screen" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="ask"/>
<serviceTask id="ask" name="Screen"><extensionElements><z:taskDefinition type="screen"/></extensionElements></serviceTask>
</process></definitions>`

func TestATimelineSaysWhatAPaymentWaitsFor(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		if err := os.WriteFile(filepath.Join(flows, "screen.bpmn"), []byte(tracedHook), 0o600); err != nil {
			t.Fatal(err)
		}
		h := startWith(t, newProvider(t), "--flows", flows,
			"--hub.tenants", "[{id: greenbank, hooks: {payer: {screening: {process: screen}}}}, bluebank, redbank]")
		green := h.keyOf("greenbank", "green")

		due := time.Now().AddDate(0, 0, 20).UTC()
		order := strings.Replace(orderToBlue("1"), "{", `{"executeAt":"`+due.Format(time.RFC3339)+`",`, 1)
		scheduled := h.want(http.StatusCreated, green("POST /v1/payments", order, "Idempotency-Key", "later")).field("id")
		t.Log(h.show("green-operator", scheduled, "Waits for its scheduled date", "until: "+due.Format(time.DateOnly)))

		created := green("POST /v1/payments", orderToBlue("2"), "Idempotency-Key", "now", "traceparent", traceParent)
		id := h.want(http.StatusCreated, created).field("id")
		h.show("green-operator", traceID, "payment "+id, "Screen: waits for a worker of the type screen")
		line := regexp.MustCompile(`requestId\W+req_.*transactionId\W+` + id + `.*traceId\W+` + traceID)
		if !line.MatchString(h.log.String()) {
			t.Errorf("no line of the log links the request, the payment and the trace: %s", h.log.String())
		}

		job := h.as("hub", "POST /v2/jobs/activation", `{"type":"screen","timeout":60000,"maxJobsToActivate":1}`)
		if !strings.Contains(h.want(http.StatusOK, job).body, `"traceparent":"`+traceParent) {
			t.Fatalf("the hook lacks the caller's traceparent: %s", job.body)
		}
		key := regexp.MustCompile(`"jobKey":"(\d+)"`).FindStringSubmatch(job.body)[1]
		thrown := `{"errorCode":"InvalidInput","errorMessage":"name is missing","variables":{"invalidInput":[]}}`
		h.want(http.StatusNoContent, h.as("hub", "POST /v2/jobs/"+key+"/error", thrown))
		t.Log(h.show("green-operator", id, "(HOOK_FAILED)", "a hook threw InvalidInput", "Screen: failed or interrupted",
			`"InvalidInput: name is missing"`))
	})
}
