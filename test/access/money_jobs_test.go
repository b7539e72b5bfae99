//go:build integration || slow

package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

const oneJob = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
targetNamespace="t"><process id="one-job" isExecutable="true"><startEvent id="s"/><sequenceFlow id="f" sourceRef="s" targetRef="job"/>
<serviceTask id="job"><extensionElements><z:taskDefinition type="=kind"/></extensionElements></serviceTask></process></definitions>`

func TestMoneyJobsNeedAGrantByName(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const jobs = `[{type: wallet, step: collect, done: [paid=true]}, {type: screen, step: none}]`
		h := startWith(t, newProvider(t), "--hub.tenants", "[{id: greenbank, jobs: "+jobs+"}, bluebank, redbank]")
		own := h.dial(sdk.WithToken(h.idp.Token("hub")))
		_, err := own.Deploy(t.Context(), sdk.Resource{Name: "one-job.bpmn", Content: []byte(oneJob)})
		h.must(err)
		for _, c := range []struct {
			worker, jobType        string
			activation, completion int
		}{
			{"worker", "mail.send", http.StatusOK, http.StatusNoContent},
			{"worker", "ams.own", http.StatusForbidden, http.StatusNotFound},
			{"operator", "ams.own", http.StatusForbidden, http.StatusNotFound},
			{"worker", "transfer-settlement-fineract", http.StatusForbidden, http.StatusNotFound},
			{"worker", "wallet", http.StatusForbidden, http.StatusNotFound},
			{"worker", "screen", http.StatusOK, http.StatusNoContent},
			{"ams-worker", "transfer-settlement-fineract", http.StatusOK, http.StatusNoContent},
			{"ams-worker", "wallet", http.StatusOK, http.StatusNoContent},
			{"ams-worker", "ams.own", http.StatusOK, http.StatusNoContent},
			{"ams-worker", "hub.own", http.StatusForbidden, http.StatusNotFound},
		} {
			t.Log(c.worker, c.jobType)
			_, err := own.Create(t.Context(), "one-job", map[string]string{"kind": c.jobType})
			h.must(err)
			request := fmt.Sprintf(`{"type":%q,"timeout":600000,"maxJobsToActivate":1,"requestTimeout":1000}`, c.jobType)
			var activated struct{ Jobs []struct{ JobKey string } }
			h.must(json.Unmarshal([]byte(h.want(http.StatusOK, h.as("hub", "POST /v2/jobs/activation", request)).body), &activated))
			h.want(c.activation, h.as(c.worker, "POST /v2/jobs/activation", request))
			h.want(c.completion, h.as(c.worker, "POST /v2/jobs/"+activated.Jobs[0].JobKey+"/completion", "{}"))
		}
	})
}

func TestWhoMayWriteToAPaymentsJournal(t *testing.T) {
	for worker, allowed := range map[string]bool{"worker": false, "mail-worker": false, "hub": true} {
		hubtest.Run(t, worker, func(t *testing.T) {
			h := start(t, newProvider(t))
			_, instance := h.pay("paid")
			key, err := strconv.ParseInt(instance, 10, 64)
			h.must(err)
			own := h.dial(sdk.WithToken(h.idp.Token("hub")))
			before, err := own.LookupInstance(t.Context(), key)
			h.must(err)
			for _, e := range before.Journal {
				if e.Kind == record.JournalStep { // its job is gone, so the report is a late one
					var delivery struct{ Job int64 }
					h.must(json.Unmarshal(e.Variables, &delivery))
					report := fmt.Sprintf(`{"variables":{"payhubReport":{"owner":%d,"step":%d}}}`, key, e.Sequence)
					h.as(worker, fmt.Sprintf("POST /v2/jobs/%d/completion", delivery.Job), report)
				}
			}
			after, err := own.LookupInstance(t.Context(), key)
			h.must(err)
			if kept := len(after.Journal) > len(before.Journal); kept != allowed {
				t.Errorf("a late report was kept: %t", kept)
			}
			_, _, err = h.dial(sdk.WithToken(h.idp.Token(worker))).AppendJournal(t.Context(), sdk.Append{Instance: key, Name: "note"})
			if denied := status.Code(err) == codes.PermissionDenied; denied == allowed {
				t.Errorf("an entry: %v", err)
			}
		})
	}
}

func TestDeletingABackupAndPausingAnExporterNeedAnApprovalIfListed(t *testing.T) {
	for _, fourEyes := range []string{"[refund]", "[delete-backup, pause-exporter]"} {
		hubtest.Run(t, fourEyes, func(t *testing.T) {
			h := start(t, newProvider(t), "--operations.fourEyes", fourEyes, "--backup.store", t.TempDir())
			for _, c := range []struct {
				request string
				status  int
			}{
				{"DELETE /actuator/backupRuntime/7", http.StatusNotFound},
				{"DELETE /actuator/backups/7", http.StatusNotFound},
				{"POST /actuator/exporters/operations-store/pause", http.StatusAccepted},
				{"POST /actuator/exporting/pause", http.StatusNoContent},
				{"POST /actuator/partitions/pauseExporting", http.StatusOK},
			} {
				send := func() response {
					return h.send(http.DefaultClient, h.Management, c.request, "", "Authorization", "Bearer "+h.idp.Token("administrator"))
				}
				if strings.Contains(fourEyes, "backup") {
					h.approve(h.held(h.want(http.StatusConflict, send()).body))
				}
				h.want(c.status, send())
			}
		})
	}
}

func TestAWorkerCannotRunAnActionWithoutAnApproval(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "[refund]")
		_, instance := h.pay("paid")
		h.want(http.StatusForbidden, h.as("worker", "POST /v2/process-instances", `{"processDefinitionId":"operator-action"}`))
		change := h.as("worker", "PUT /v2/element-instances/"+instance+"/variables", `{"variables":{"action":{"approval":false}}}`)
		h.held(h.want(http.StatusConflict, change).body)
	})
}

func TestOnlyTheHubStartsAProcessThatCanPay(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		for process, jobType := range map[string]string{"one-job": "=kind", "mail": "mail.send", "own-refund": "hub.own"} {
			model := strings.NewReplacer("one-job", process, "=kind", jobType).Replace(oneJob)
			_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(t.Context(), sdk.Resource{Name: process + ".bpmn", Content: []byte(model)})
			h.must(err)
		}
		time.Sleep(time.Second) // the operations store gets the models
		start := func(process string) response {
			return h.as("worker", "POST /v2/process-instances", `{"processDefinitionId":"`+process+`"}`)
		}
		for _, process := range []string{"payment-between-accounts", "request-to-pay", "refund", "batch", "one-job", "own-refund"} {
			h.want(http.StatusForbidden, start(process))
		}
		h.want(http.StatusOK, start("mail"))
		for process, want := range map[string]int{
			"payment-between-accounts": http.StatusOK, "mail": http.StatusOK,
			"refund": http.StatusForbidden, "operator-action": http.StatusForbidden, "own-refund": http.StatusForbidden,
		} {
			h.want(want, h.as("channel", "POST /v2/process-instances", `{"processDefinitionId":"`+process+`"}`))
		}
		for user, want := range map[string]codes.Code{"worker": codes.PermissionDenied, "hub": codes.OK} {
			record := sdk.Once{OnceKey: sdk.OnceKey{Tenant: "greenbank", API: "transfer", Key: user}, BodyHash: []byte{1}, ProcessID: "mail"}
			if _, _, err := h.dial(sdk.WithToken(h.idp.Token(user))).CreateOnce(t.Context(), record); status.Code(err) != want {
				t.Errorf("%s takes the key of a payment: %v", user, err)
			}
		}
		_, err := h.dial(sdk.WithToken(h.idp.Token("worker"))).Claim(t.Context(), sdk.OnceKey{API: "job.sendings", Key: "1#1"}, 1<<51+1)
		if status.Code(err) == codes.PermissionDenied {
			t.Errorf("a worker cannot announce a request: %v", err)
		}
		for name, want := range map[string]int{"payer-consent": http.StatusForbidden, "parcel-sent": http.StatusAccepted} {
			message := `{"tenant":"greenbank","name":"` + name + `","key":"k","id":"` + name + `","source":"x","channel":"x"}`
			h.want(want, h.as("connector", "POST /inbox/v1/messages", message))
		}
	})
}
