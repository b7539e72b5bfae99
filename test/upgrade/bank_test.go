//go:build integration || slow

package upgrade

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/payhub/payhub/internal/testkit"
)

// bankFormat is the first data format whose release has submissions and the log's archive.
const bankFormat = 5

const portalRail = `rails: [{id: bank, kind: iso20022, portal: true, maxPending: ` + century + `,
	account: {name: Green, iban: NL41MOCK0000000001, currency: USD}}]`

func TestBankRoutesOfTheRelease(t *testing.T) {
	testScript(t, script{
		recording: "testdata/responses/bank%d.json.gz",
		formats:   releasedFormats[bankFormat-1:],
		record:    func(c *client) []exchange { return c.recordScript("testdata/bank.txt") },
		start: func(t *testing.T, binary string, format int) *client {
			h := &hub{t: t, binary: binary, dir: t.TempDir()}
			h.startWithBank()
			return &client{hub: h, format: format, detail: withValues, variables: map[string]string{}}
		},
	})
}

// startWithBank starts a hub with maker-checker and an archive, whose operators carry files to a bank.
func (h *hub) startWithBank() {
	h.start("--data", "bank", "--backup.store", "archive", "--backup.archive", "log",
		"--operations.fourEyes", "[refund, recover]", "--operations.approvalTime", century, "--hub.callbackProxy", h.useRail("done").proxy,
		"--hub.tenants", fmt.Sprintf("[{id: greenbank, %s, %s}, bluebank]", patient, portalRail))
}

func wage(iban, amount string) string {
	return fmt.Sprintf(`{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"IBAN","id":%q,"name":"Ada","institution":"bank"},`+
		`"amount":%q,"currency":"USD"}`, iban, amount)
}

// leaveSubmission leaves a payroll at the bank. The bank's report on it and a refund wait for their approver. All of that follows the
// backup, so a restore finds it only in the archive.
func (h *hub) leaveSubmission() map[string]string {
	ids := map[string]string{}
	h.startWithBank()
	h.run("backup", "create")

	ids["refunded"] = h.create("refunded", "/v1/payments", order("bluebank", "4.00", ""), "id")
	h.awaitGet("/api/v1/transfers/"+ids["refunded"], `"state":"COMMITTED"`)
	ids["refund"] = h.create("refund", "/api/v1/transfers/"+ids["refunded"]+"/refund", `{"reason":"test"}`, "id")

	wages := wage("NL30MOCK0000000005", "1.00") + "," + wage("NL84MOCK0000000003", "2.00")
	ids["payroll"] = h.create("payroll", "/v1/batches", `{"payments":[`+wages+`]}`, "id")
	submission := h.awaitGet("/api/v1/submissions", `"id":"([^"]+)","state":"SEALED"`)
	content := h.create("file", "/api/v1/submissions/greenbank/bank/"+submission+"/download", "{}", "content")
	file, err := base64.StdEncoding.DecodeString(content)
	must(h.t, err)
	upload := fmt.Sprintf(`{"reason":"test","name":"status.xml","content":%q}`, encoded(statusReport(submission, string(file))))
	ids["report"] = h.create("report", "/api/v1/rails/greenbank/bank/responses", upload, "id")
	h.awaitGet("/api/v1/actions/"+ids["report"], `"state":"WAITING"`)
	h.stopArchived()
	return ids
}

var fileRow = regexp.MustCompile(`(?s)<EndToEndId>([^<]+)<.*?<InstdAmt[^>]*>([^<]+)<`)

// statusReport returns a pain.002 that pays a file's row of 1.00, and rejects its row of 2.00.
func statusReport(submission, file string) string {
	statuses := map[string]string{
		"1.00": "<TxSts>ACSC</TxSts>",
		"2.00": "<TxSts>RJCT</TxSts><StsRsnInf><Rsn><Cd>AC04</Cd></Rsn></StsRsnInf>",
	}
	var rows strings.Builder
	for _, row := range fileRow.FindAllStringSubmatch(file, -1) {
		fmt.Fprintf(&rows, "<TxInfAndSts><OrgnlEndToEndId>%s</OrgnlEndToEndId>%s</TxInfAndSts>", row[1], statuses[row[2]])
	}
	return "<Document><CstmrPmtStsRpt><OrgnlGrpInfAndSts><OrgnlMsgId>" + submission + "</OrgnlMsgId><GrpSts>PART</GrpSts>" +
		"</OrgnlGrpInfAndSts><OrgnlPmtInfAndSts>" + rows.String() + "</OrgnlPmtInfAndSts></CstmrPmtStsRpt></Document>"
}

// finishSubmission approves what leaveSubmission has left waiting.
func (h *hub) finishSubmission(ids map[string]string, afterStart func()) {
	h.startWithBank()
	afterStart()
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"996.00","held":"3.00"`)
	h.approve(ids["report"])
	h.approve(ids["refund"])
	h.checkSubmissionEnded(ids)
}

func (h *hub) checkSubmissionEnded(ids map[string]string) {
	h.awaitGet("/batch/Summary/"+ids["payroll"], `"successful":1`)
	h.awaitGet("/batch/Summary/"+ids["payroll"], `"failed":1`)
	h.awaitGet("/v1/payments?state=COMMITTED&original="+ids["refunded"], `"kind":"refund"`)
	h.awaitGet("/sim/ledgers/greenbank/accounts", `"balance":"999.00","held":"0.00"`)
	h.awaitGet("/api/v1/submissions?open=true", `"items":\[\]`)
}

var exporterLags = regexp.MustCompile(`"behind": ?[1-9]`)

// stopArchived kills the hub once the archive has all of its log.
func (h *hub) stopArchived() {
	testkit.Eventually(h.t, "the archive has caught up", func() bool {
		return !exporterLags.MatchString(h.awaitGet("/actuator/exporters", `"behind"`))
	})
	h.kill()
}

func (h *hub) loseStore() {
	for _, suffix := range []string{"", "-wal", "-shm"} {
		must(h.t, os.RemoveAll(filepath.Join(h.dir, "bank", "operations.db"+suffix)))
	}
}

// restoreFromArchive replaces the engine's state by that of the backup and the archive.
func (h *hub) restoreFromArchive() {
	key := h.run("audit", "key", "--data", "bank")
	h.run("backup", "replay", "--from", "archive", "--public-key", key, "--store", "bank/operations.db")
	h.run("backup", "restore", "--from", "archive", "--data", "bank", "--replace")
}

func (h *hub) recover() {
	h.approve(h.create("recovery", "/api/v1/recovery", `{"reason":"test"}`, "id"))
}
