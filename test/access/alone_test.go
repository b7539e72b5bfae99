//go:build integration || slow

package access

import (
	"crypto/sha256"
	"encoding/base64"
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
	"github.com/payhub/payhub/test/payments/dev"
)

// payroll returns the body of an operator's upload with one row.
func payroll(payee, amount string) string {
	file := "request_id,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier,payee_dfsp_id,amount,currency\n" +
		fmt.Sprintf("row-%s,MSISDN,%s,MSISDN,%s,bluebank,%s,USD\n", amount, greenPhone, payee, amount)
	return `{"tenantId":"greenbank","fileName":"wages.csv","content":"` + base64.StdEncoding.EncodeToString([]byte(file)) + `"}`
}

const unknownPhone = "27719990000"

func (h *hub) awaitBatch(id, text string) {
	h.t.Helper()
	testkit.Contains(h.t, text, func() string {
		return h.as("operator", "GET /batch/Summary/"+id, "", "Platform-TenantId", "greenbank").body
	})
}

func TestAClientCannotRedirectARowOfAnApprovedPayroll(t *testing.T) {
	for fourEyes, want := range map[string]int{"[correct-payroll]": http.StatusConflict, "[refund]": http.StatusAccepted} {
		hubtest.Test(t, func(t *testing.T) {
			h := start(t, newProvider(t), "--operations.fourEyes", fourEyes)
			approve := func(id string) {
				h.approve(h.as("operator", "POST /api/v1/batches/"+id+"/approve", `{"reason":"test"}`).field("action", "id"))
			}
			retry := func(id, key, body string) response {
				return h.as("green-client", "POST /batchtransactions/"+id+"/retry", body, "Platform-TenantId", "greenbank", "X-CorrelationID", key)
			}
			const redirect = `{"rows":[{"row":1,"payeeId":"` + bluePhone + `"}]}`
			first := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches", payroll(unknownPhone, "5"))).field("batchId")
			if want == http.StatusConflict {
				h.want(http.StatusForbidden, h.as("green-client", "POST /v1/batches/"+first+"/cancel", "", "Platform-TenantId", "greenbank"))
			}
			approve(first)
			h.awaitBatch(first, `"failed":1`)
			row := "POST /v1/payments/" + dev.RowPaymentID("greenbank", first, 1) + "/cancel"
			got := h.as("green-client", row, "{}", "Platform-TenantId", "greenbank")
			if isDenied := strings.Contains(got.body, "only an operator can cancel"); isDenied != (want == http.StatusConflict) {
				t.Errorf("under %s, the cancellation of a row gets %s", fourEyes, got.body)
			}
			if h.want(want, retry(first, "redirect", redirect)); want != http.StatusConflict {
				return
			}
			h.want(http.StatusConflict, retry(first, "unchanged", `{}`))
			second := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches/"+first+"/retry", redirect)).field("batchId")
			approve(second)
			h.awaitBatch(second, `"successful":1`)
		})
	}
}

// A client could otherwise have a wage skipped as a duplicate, and then cancel its own batch.
func TestAnApproverIsShownThatADuplicateIsNotPaidYet(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		const payer, payee = `{"type":"MSISDN","id":"` + greenPhone + `"}`, `{"type":"MSISDN","id":"` + bluePhone + `","institution":"bluebank"}`
		for amount, executeAt := range map[string]string{"5": "", "6": `"executeAt":"` + time.Now().Add(time.Hour).Format(time.RFC3339) + `",`} {
			body := fmt.Sprintf(`{%s"payments":[{"from":%s,"to":%s,"amount":%q,"currency":"USD"}]}`, executeAt, payer, payee, amount)
			sent := h.as("green-client", "POST /v1/batches", body, "Platform-TenantId", "greenbank", "Idempotency-Key", amount)
			if own := h.want(http.StatusCreated, sent).field("id"); executeAt == "" {
				h.awaitBatch(own, `"successful":1`)
			}
			draft := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches", payroll(bluePhone, amount))).field("batchId")
			h.awaitBatch(draft, "HELD")
			preview := h.want(http.StatusOK, h.as("approver", "GET /api/v1/batches/"+draft+"/preview", "")).body
			if !strings.Contains(preview, `"duplicate":1`) || strings.Contains(preview, `"duplicateUnpaid":1`) != (executeAt != "") {
				t.Errorf("the preview for %s USD is %s", amount, preview)
			}
		}
	})
}

func TestAPauseIsVisibleWhileItLasts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dir := startAudited(t)
		manage := func(request string) string {
			return h.send(http.DefaultClient, h.Management, request, "", "Authorization", "Bearer "+h.idp.Token("administrator")).body
		}
		for _, c := range []struct{ pause, resume, activity, finding string }{
			{"partitions/pauseProcessing", "partitions/resumeProcessing", "processing", "Processing is paused on node 0"},
			{"partitions/pauseExporting", "partitions/resumeExporting", "exporting", "Exporting is paused on node 0"},
			{"exporting/pause", "exporting/resume", "exporting", "Exporting is paused on node 0"},
			{"exporting/pause?soft=true", "exporting/resume", "compaction", "Log compaction is paused on node 0"},
		} {
			expect := func(paused bool) {
				diagnosis := h.want(http.StatusOK, h.as("administrator", "GET /api/v1/doctor", "")).body
				measured := strings.Contains(manage("GET /metrics"), `payhub_node_paused{activity="`+c.activity+`"} 1`)
				if strings.Contains(diagnosis, c.finding) != paused || measured != paused {
					t.Errorf("after %s, paused is %t, but the metric says %t and the doctor %s", c.pause, paused, measured, diagnosis)
				}
			}
			manage("POST /actuator/" + c.pause)
			expect(true)
			if !strings.Contains(h.exported(dir), `"who":"administrator","via":"token","what":"POST /actuator/`+c.pause+`"`) {
				t.Errorf("the stream lacks %s while it lasts", c.pause)
			}
			manage("POST /actuator/" + c.resume)
			expect(false)
		}
	})
}

func TestAnUploadedStatementCountsOnlyOnceASecondUserHasSeenIt(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h, dir := startAudited(t, "--operations.fourEyes", "[accept-statement]")
		day, file := time.Now().UTC().Format(time.DateOnly), filepath.Join(t.TempDir(), "bank.csv")
		// run returns the first UUID that the command prints. Each user is both an operator and an approver.
		run := func(user, want string, args ...string) string {
			t.Helper()
			out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token(user, "operator", "approver")}, args...)
			if !strings.Contains(out, want) {
				t.Fatalf("%v prints %s, want %q", args, out, want)
			}
			return regexp.MustCompile(`\w{8}(-\w{4}){3}-\w{12}`).FindString(out)
		}
		content := func(account string) []byte {
			return []byte("Account:," + account + "\nDate,Reference,Debit,Balance,Currency\n" + day + ",X" + account + ",7.00,93.00,USD\n")
		}
		send := func(want, account string, flags ...string) string {
			t.Helper()
			h.must(os.WriteFile(file, content(account), 0o600))
			return run("amina", want, append([]string{"reconcile", "--tenant", "greenbank", "--date", day, "--statement", file}, flags...)...)
		}
		held := send("payhub statement accept", "1")
		h.want(http.StatusNotFound, h.as("operator", "GET /api/v1/day-closes/greenbank/"+day, ""))
		run("grace", "only amina, who has uploaded the file", "statement", "accept", held, "--reason", "for amina")
		accept := []string{"statement", "accept", held, "--reason", "from the portal", "--id", "once"}
		action := run("amina", "WAITING", accept...)
		run("amina", "cannot also approve", "action", "approve", action, "--reason", "mine")
		checksum := fmt.Sprintf("sha256:%x", sha256.Sum256(content("1")))
		for _, line := range []string{"sent by: amina", checksum, "from 100.00 USD to 93.00 USD 1", "sum of rows: -7.00 USD"} {
			run("grace", line, "action", "show", action)
		}
		run("grace", "the day's reconciliation is BREAKS", "action", "approve", action, "--reason", "compared")
		run("amina", "DONE", accept...)
		run("amina", "already accepted", "statement", "accept", held, "--reason", "again")

		send("send it again with --new-account", "2")
		run("amina", "NEW ACCOUNT: 2", "statement", "accept", send("payhub statement accept", "2", "--new-account"), "--reason", "ours")
		h.wantExported(dir, `accept-statement.*`+checksum)
	})
}

func TestAConnectorCannotWriteTheHubsOwnRecords(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t))
		for _, name := range []string{"payhub-access", "payhub-reconciliation"} {
			message := `{"tenant":"greenbank","name":"` + name + `","key":"k","id":"1","source":"x","channel":"x"}`
			h.want(http.StatusForbidden, h.as("connector", "POST /inbox/v1/messages", message))
		}
	})
}

func TestAnApproverSeesWhenABatchStartsAndWhichDecisionIsReplaced(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		h := start(t, newProvider(t), "--operations.fourEyes", "[approve-batch, engine]")
		expectShown := func(action, want string) {
			t.Helper()
			testkit.Contains(t, want, func() string {
				shown, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("approver")}, "action", "show", action)
				return shown
			})
		}
		later := time.Now().Add(72 * time.Hour).UTC().Format(time.RFC3339)
		upload := strings.Replace(payroll(bluePhone, "5"), "{", `{"executeAt":"`+later+`",`, 1)
		draft := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches", upload)).field("batchId")
		h.awaitBatch(draft, "HELD")
		expectShown(h.as("operator", "POST /api/v1/batches/"+draft+"/approve", `{"reason":"test"}`).field("action", "id"), later)

		file := filepath.Join(t.TempDir(), "tariff.dmn")
		deploy := func(definitions string) string {
			const tariff = `<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="%s" name="Fees" namespace="test">
<decision id="tariff" name="Tariff"><literalExpression><text>1</text></literalExpression></decision></definitions>`
			h.must(os.WriteFile(file, fmt.Appendf(nil, tariff, definitions), 0o600))
			out, _ := h.command([]string{"PAYHUB_TOKEN=" + h.idp.Token("dan", "deployer", "viewer")}, "deploy", file)
			return out
		}
		h.approve(h.held(deploy("fees")))
		deploy("fees")
		time.Sleep(5 * time.Second) // The operations store learns of the deployment.
		expectShown(h.held(deploy("other")), "decision tariff REPLACES version 1")
	})
}
