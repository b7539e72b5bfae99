//go:build integration || slow

package payments_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

const feeHook = "hooks: {payer: {fees: {decision: fees-and-limits}, feeAccount: fees}}"

// startHooks starts a hub with the fees example and greenbank's fee account.
func startHooks(t *testing.T, green, blue string, flags ...string) hookHub {
	h := startBound(t, green, blue, flags...)
	if code, out, errs := h.Command(strings.Fields("account open fees --tenant greenbank --holder Fees --currency USD --alias ACCOUNT_ID:fees --reason test")...); code != 0 {
		t.Fatal(out, errs)
	}
	return h
}

// deployWorkerHook deploys a process with one job, whose type is the process id.
func (h hookHub) deployWorkerHook(id string) {
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" targetNamespace="t">
<process id="ID" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="work"/>
<serviceTask id="work"><extensionElements><z:taskDefinition type="ID"/></extensionElements></serviceTask></process></definitions>`
	if _, err := h.client.Deploy(h.t.Context(), sdk.Resource{Name: id + ".bpmn", Content: []byte(strings.ReplaceAll(model, "ID", id))}); err != nil {
		h.t.Fatal(err)
	}
}

func (h hookHub) nextJob(jobType string) (job *gatewaypb.ActivatedJob) {
	h.t.Helper()
	testkit.Eventually(h.t, "there is a job "+jobType, func() bool {
		stream, err := h.client.Gateway().ActivateJobs(h.t.Context(), &gatewaypb.ActivateJobsRequest{
			Type: jobType, Worker: "test", Timeout: time.Hour.Milliseconds(), MaxJobsToActivate: 1, RequestTimeout: 1000,
		})
		if err != nil {
			h.t.Fatal(err)
		}
		for batch, err := stream.Recv(); err == nil; batch, err = stream.Recv() {
			job = batch.Jobs[0]
		}
		return job != nil
	})
	return job
}

func (h hookHub) complete(job *gatewaypb.ActivatedJob, variables string) {
	h.t.Helper()
	if _, err := h.client.Gateway().CompleteJob(h.t.Context(), &gatewaypb.CompleteJobRequest{JobKey: job.Key, Variables: variables}); err != nil {
		h.t.Fatal(err)
	}
}

func (h hookHub) expectEnd(id, want string) {
	h.t.Helper()
	end, states := h.AwaitEnd(id)
	if got := strings.TrimSpace(end.TransferState + " " + end.Code()); got != want {
		h.t.Errorf("got %s %+v after %v, want %s", got, end.ErrorInformation, states, want)
	}
}

func (h hookHub) expectBalances(green, blue, fees string) {
	h.t.Helper()
	var books struct{ Accounts []dev.Account }
	h.Ask(http.MethodGet, "/sim/ledgers/greenbank/accounts", "").JSON(h.t, &books)
	got := h.Money() + ", fees " + books.Accounts[slices.IndexFunc(books.Accounts, func(a dev.Account) bool { return a.Account == "fees" })].Balance
	if want := fmt.Sprintf("green %s (held 0.00), blue %s, fees %s", green, blue, fees); got != want {
		h.t.Errorf("got %s, want %s", got, want)
	}
	h.CheckBooks()
}

func (h hookHub) expectWarning(part string) {
	h.t.Helper()
	testkit.Eventually(h.t, "health has the warning "+part, func() bool {
		a := h.Manage("/health/ready")
		return a.Status == http.StatusOK && strings.Contains(a.Body, part) && (part != "" || !strings.Contains(a.Body, "warnings"))
	})
}

func TestAFeeHookChargesThePayerAndTheBooksReconcile(t *testing.T) {
	for _, scheme := range []string{"local", "mojaloop"} {
		hubtest.Run(t, scheme, func(t *testing.T) {
			h := startHooks(t, "scheme: "+scheme+", "+feeHook, "scheme: "+scheme)
			for amount, want := range map[string]string{"5.00": "COMMITTED", "6.00": "COMMITTED", "33.00": "COMMITTED", "100.01": "ABORTED OVER_LIMIT"} {
				h.expectEnd(h.Begin(amount, dev.TransferBody(amount, "USD")), want)
			}
			// Nothing in a request reaches the variables of the hooks.
			id := h.Begin("own hooks", strings.Replace(dev.TransferBody("50.00", "USD"), "{",
				`{"paymentHooks":null,"hookFee":null,"customData":[{"key":"paymentHooks","value":[]}],`, 1))
			h.expectEnd(id, "COMMITTED")
			shown := h.Ask(http.MethodGet, "/channel/transfer/"+id, "", "Platform-TenantId: greenbank").Body
			if !strings.Contains(shown, `{"bearer":"PAYER","amount":{"amount":"0.75","currency":"USD"}}`) {
				t.Errorf("the status has no fee: %s", shown)
			}
			h.expectBalances("904.50", "94.00", "1.50")
			time.Sleep(time.Second)
			h.ExpectReconciled("greenbank", "")
			h.ExpectReconciled("bluebank", "")
		})
	}
}

func TestThePayeesScreeningHookDecides(t *testing.T) {
	for scheme, rejected := range map[string]string{"local": "ABORTED PAYEE_REJECTED", "mojaloop": "ABORTED PAYEE_REJECTED"} {
		hubtest.Run(t, scheme, func(t *testing.T) {
			h := startHooks(t, "scheme: "+scheme, "scheme: "+scheme+", hooks: {payee: {screening: {process: screen}}}")
			h.deployWorkerHook("screen")
			for result, want := range map[string]string{`{"allowed":true}`: "COMMITTED", `{"allowed":false,"errorMessage":"sanctioned"}`: rejected} {
				id := h.Begin(want, dev.TransferBody("10.00", "USD"))
				job := h.nextJob("screen")
				if !strings.Contains(job.Variables, `"role":"payee"`) || !strings.Contains(job.Variables, dev.Payer) {
					t.Errorf("the hook got %s", job.Variables)
				}
				_, err := h.client.Gateway().SetVariables(t.Context(), &gatewaypb.SetVariablesRequest{ElementInstanceKey: job.ElementInstanceKey, Variables: `{"paymentHooks":[]}`})
				if err == nil {
					t.Error("SetVariables has replaced the hooks")
				}
				h.complete(job, result)
				h.expectEnd(id, want)
				if reason := h.Show(id).ErrorInformation; reason != nil && strings.Contains(reason.ErrorDescription, "sanctioned") {
					t.Errorf("the payer learns the payee's reason: %+v", reason)
				}
			}
			testkit.Eventually(t, "the payee is credited", func() bool { return h.AccountOf(dev.PayeeBank).Balance == "10.00" })
			h.expectBalances("990.00", "10.00", "0.00")
		})
	}
}

func TestAFailingNotificationLeavesThePaymentAlone(t *testing.T) {
	for _, scheme := range []string{"local", "mojaloop"} {
		hubtest.Run(t, scheme, func(t *testing.T) {
			h := startHooks(t, "scheme: "+scheme+", hooks: {payer: {notification: {process: sms}}}", "scheme: "+scheme+", hooks: {payee: {notification: {process: mail}}}")
			h.deployWorkerHook("mail") // sms is not deployed
			id := h.Begin("notified", dev.TransferBody("10.00", "USD"))
			job := h.nextJob("mail")
			if !strings.Contains(job.Variables, `"state":"COMMITTED"`) || !strings.Contains(job.Variables, id) {
				t.Errorf("the hook got %s", job.Variables)
			}
			if _, err := h.client.Gateway().FailJob(t.Context(), &gatewaypb.FailJobRequest{JobKey: job.Key, ErrorMessage: "no mail server"}); err != nil {
				t.Fatal(err)
			}
			testkit.Eventually(t, "both notifications have an incident", func() bool {
				incidents := h.Ask(http.MethodGet, "/api/v1/incidents", "").Body
				return strings.Contains(incidents, "no mail server") && strings.Contains(incidents, "hooks.payer.notification")
			})
			h.expectEnd(id, "COMMITTED")
			expectListed(t, h.Process, id, "COMMITTED")
		})
	}
}

func TestBindingsReloadAndAMissingOneIsReported(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, "", "")
		h.deployWorkerHook("yours")
		body := dev.TransferBody("50.00", "USD")
		for binding, want := range map[string]string{
			"hooks: {payer: {screening: {process: screen}}}": `the process \"screen\" is not deployed`,
			"hooks: {payer: {fees: {decision: tariff}}}":     `the decision \"tariff\" is not deployed`,
			"flows: {payment-transfer: mine}":                `the flow \"mine\" is not deployed`,
			"flows: {payment-transfer: yours}, " + feeHook:   `the flow \"yours\" does not run the fees hook`,
		} {
			h.bind(binding, "")
			h.expectWarning(want)
			if a := h.Post("one", body); a.Status != http.StatusServiceUnavailable || !strings.Contains(a.Body, want) {
				t.Errorf("%s: %d %s", binding, a.Status, a.Body)
			}
		}
		h.bind(feeHook, "")
		h.expectWarning("")
		h.expectEnd(h.Begin("one", body), "COMMITTED")

		h.bind("hooks: {payer: {screening: {process: screen}}}", "")
		h.expectWarning("is not deployed")
		if a := h.Post("one", body); a.Status != http.StatusOK {
			t.Errorf("the repeated request got %d %s", a.Status, a.Body)
		}
		h.bind(feeHook, "")
		h.expectWarning("")

		h.bind("hooks: {payer: {fees: {process: a, decision: b}}}", "")
		h.expectWarning("names both a process and a decision")
		h.expectEnd(h.Begin("two", body), "COMMITTED")
		h.expectBalances("898.50", "100.00", "1.50")
	})
}

func TestHealthWarnsOnlyOfACustomFlowWithoutMoneyTasksThatSkipsHooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, "flows: {payment-transfer: mine}, "+feeHook, "")
		h.deployWorkerHook("mine")
		testkit.Eventually(t, "health warns of the deployed flow", func() bool {
			body := h.Manage("/health/ready").Body
			return strings.Contains(body, "does not run the fees hook") && !strings.Contains(body, "is not deployed")
		})
		dir := t.TempDir()
		if r := dev.Run(t, nil, "flow", "export", "payment-between-accounts", "--as", "mine", "--dir", dir); r.Code != 0 {
			t.Fatalf("%+v", r)
		}
		h.run("deploy", dir)
		h.expectWarning("")
		h.expectEnd(h.Begin("one", dev.TransferBody("50.00", "USD")), "COMMITTED")
		h.expectBalances("949.25", "50.00", "0.75")
	})
}

func TestBatchRowsAndRefundsRunTheHooks(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := startHooks(t, feeHook, "hooks: {payer: {screening: {process: screen}}}")
		h.deployWorkerHook("screen")
		file := filepath.Join(t.TempDir(), "batch.csv")
		rows := "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,amount,currency,note\n" +
			"1,r-1,closedloop,MSISDN," + dev.Payer + ",MSISDN," + dev.Payee + ",50.00,USD,wages\n"
		if err := os.WriteFile(file, []byte(rows), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, errs := h.Command("batch", "create", file, "--tenant", "greenbank"); code != 0 {
			t.Fatal(out, errs)
		}
		id := h.Begin("refunded", dev.TransferBody("50.00", "USD"))
		h.expectEnd(id, "COMMITTED")
		expectListed(t, h.Process, id, "COMMITTED")
		if code, out, errs := h.Command("transfer", "refund", id, "--reason", "returned"); code != 0 {
			t.Fatal(out, errs)
		}
		job := h.nextJob("screen")
		if !strings.Contains(job.Variables, `"refundOf":"`+id) {
			t.Errorf("the hook got %s", job.Variables)
		}
		h.complete(job, `{"allowed":true}`)
		time.Sleep(time.Minute)
		h.expectBalances("948.50", "50.00", "1.50")
	})
}
