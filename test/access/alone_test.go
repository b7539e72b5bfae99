package access

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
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
			approve := func(batch string) {
				h.approve(h.as("operator", "POST /api/v1/batches/"+batch+"/approve", `{"reason":"test"}`).field("action", "id"))
			}
			retry := func(batch, key, body string) response {
				return h.as("green-client", "POST /batchtransactions/"+batch+"/retry", body, "Platform-TenantId", "greenbank", "X-CorrelationID", key)
			}
			const redirect = `{"rows":[{"row":1,"payeeId":"` + bluePhone + `"}]}`
			first := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches", payroll(unknownPhone, "5"))).field("batchId")
			if want == http.StatusConflict {
				h.want(http.StatusForbidden, h.as("green-client", "POST /v1/batches/"+first+"/cancel", "", "Platform-TenantId", "greenbank"))
			}
			approve(first)
			h.awaitBatch(first, `"failed":1`)
			if h.want(want, retry(first, "redirect", redirect)); want != http.StatusConflict {
				return
			}
			unchanged := h.want(http.StatusAccepted, retry(first, "unchanged", `{"rows":[{"row":1}]}`))
			second := strings.TrimPrefix(unchanged.field("PollingPath"), "/batch/Summary/")
			h.awaitBatch(second, `"failed":1`)
			h.want(http.StatusConflict, retry(second, "redirect", redirect))
			third := h.want(http.StatusOK, h.as("operator", "POST /api/v1/batches/"+second+"/retry", redirect)).field("batchId")
			approve(third)
			h.awaitBatch(third, `"successful":1`)
		})
	}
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
