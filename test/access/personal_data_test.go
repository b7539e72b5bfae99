//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// planted matches the marked names and numbers, and the payer's phone number.
var planted = regexp.MustCompile(`(?i).{0,120}(zq[a-z]+|4471902|27719990001|` + greenPhone + `)`)

// copyingTask copies a hook's inputs into variables of other names and types.
const copyingTask = `<userTask id="t"><extensionElements><zeebe:userTask/><zeebe:ioMapping>
<zeebe:input source="=payment.payeeName" target="customer"/>
<zeebe:input source="={parts: [payment.payeeAccount, number(payment.payeeAccount)]}" target="lookup"/>
<zeebe:input source='="Check " + upper case(payment.payeeName)' target="title"/>
</zeebe:ioMapping></extensionElements></userTask>`

// plant sends marked data through an account, a payment, a batch, a hook and its user task, a refund and a request to pay.
// It returns the payment and the batch.
func (h *hub) plant() (transaction, batch string) {
	review := regexp.MustCompile(`(?s)<serviceTask.*</serviceTask>`).ReplaceAllLiteralString(model, copyingTask)
	_, err := h.dial(sdk.WithToken(h.idp.Token("hub"))).Deploy(h.t.Context(), sdk.Resource{Name: "review.bpmn", Content: []byte(review)})
	h.must(err)
	h.want(http.StatusOK, h.as("operator", "POST /api/v1/ledgers/bluebank/accounts",
		`{"reason":"test","account":"4471902","displayName":"Zqholder",
		"currency":"USD","aliases":[{"partyIdType":"MSISDN","partyIdentifier":"27719990001"}]}`))
	body := strings.NewReplacer(bluePhone, "27719990001", `"amount":{`, `"note":"Zqnote","customData":[{"key":"nickname","value":"Zqcustom"}],
		"extensionList":{"extension":[{"key":"zqkey","value":"Zqextension"}]},"amount":{`).Replace(transferBody)
	transaction = h.want(http.StatusOK, h.as("green-client", "POST /channel/transfer", body,
		"Platform-TenantId", "greenbank", "X-CorrelationID", "first", "X-PayeeDFSP-ID", "bluebank")).field("transactionId")
	task, _ := h.openTask("")
	h.want(http.StatusNoContent, h.complete("approver", task, `{"allowed":true,"remark":"called Zqrelative"}`))
	h.awaitState(transaction, "COMMITTED")

	rows := "id,request_id,payment_mode,payer_identifier_type,payer_identifier,payee_identifier_type,payee_identifier," +
		"amount,currency,note,payee_dfsp_id\r\n" +
		"1,r1,closedloop,MSISDN," + greenPhone + ",MSISDN,27719990001,1.00,USD,Zqrow,bluebank\r\n"
	form := "--b\r\nContent-Disposition: form-data; name=\"data\"; filename=\"rows.csv\"\r\n\r\n" + rows + "\r\n--b--\r\n"
	created := h.want(http.StatusAccepted, h.as("green-client", "POST /batchtransactions", form,
		"Content-Type", "multipart/form-data; boundary=b", "Platform-TenantId", "greenbank", "X-CorrelationID", "batch"))
	task, _ = h.openTask(task)
	h.want(http.StatusNoContent, h.complete("approver", task, `{"allowed":false,"remark":"Zqsuspect"}`))

	blue := "Bearer " + h.idp.Token("payment-client")
	post := func(path, key, body string) {
		h.want(http.StatusOK, h.send(http.DefaultClient, h.HTTP, "POST "+path, body,
			"Authorization", blue, "Platform-TenantId", "bluebank", "X-CorrelationID", key))
	}
	post("/channel/transfer/"+transaction+"/refund", "refund", `{"reason":"Zqreason"}`)
	named := strings.NewReplacer("Zqnote", "Zqrequest", `"payer":{"partyIdInfo":{`,
		`"payer":{"name":"Zqname","personalInfo":{"complexName":{"firstName":"Zqfirst"}},"partyIdInfo":{"fspId":"greenbank",`)
	post("/channel/transactionRequest", "request", named.Replace(body))
	time.Sleep(20 * time.Second)
	return transaction, regexp.MustCompile(`[0-9a-f-]{36}`).FindString(created.body)
}

func TestPlantedPersonalDataStaysInside(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		masked, unmasked := t.TempDir(), t.TempDir()
		h := start(t, newProvider(t), "--log.level", "debug",
			"--hub.tenants", "[{id: greenbank, hooks: {payer: {screening: {process: letter}}}}, bluebank, redbank]",
			"--exporters", fmt.Sprintf("[{kind: file, dir: %s, payments: true, %[3]s}, {kind: file, id: plain, dir: %[2]s, mask: false, %[3]s}]",
				masked, unmasked, "filter: {records: [event, command, rejection], include: [usual, job_batch, journal, message_memory]}"))
		transaction, batch := h.plant()
		plain := h.exported(unmasked)
		const marks = "Zqholder ZQHOLDER Zqnote Zqcustom Zqextension Zqrelative Zqrow Zqsuspect Zqreason Zqrequest Zqname 4471902"
		for _, mark := range strings.Fields(marks) {
			if !strings.Contains(plain, mark) {
				t.Errorf("%s did not reach the log", mark)
			}
		}
		outside := map[string]string{"the masked stream": h.exported(masked), "the log": h.log.String()}
		for _, want := range []string{transaction, "12.34", "COMMITTED", "SCREENING_REJECTED", "greenbank", `"finding":"done"`} {
			if !strings.Contains(outside["the masked stream"], want) {
				t.Errorf("the masked stream lacks %s", want)
			}
		}
		tasks := h.as("operator", "POST /v2/user-tasks/search", "{}")
		instances := h.as("operator", "GET /api/v1/instances?limit=100", "").values("processInstanceKey")
		for _, request := range reads(append(tasks.values("userTaskKey"), transaction, batch)...) {
			outside[request] = h.read("viewer", request).body
		}
		for _, key := range instances {
			for _, request := range []string{
				"GET /api/v1/instances/" + key, "GET /api/v1/instances/" + key + "/history", "GET /api/v1/transfer/" + key,
			} {
				outside[request] = h.read("viewer", request).body
			}
			outside["variables of "+key] = h.want(http.StatusOK,
				h.as("viewer", "POST /v2/variables/search", `{"filter":{"processInstanceKey":"`+key+`"}}`)).body
		}
		for where, text := range outside {
			for _, leak := range planted.FindAllString(withoutRandomText(text), 3) {
				t.Errorf("%s: %s", where, leak)
			}
		}
	})
}

var randomText = regexp.MustCompile(`masked-[\w-]{16}|[\w+/=-]{26,}`)

// withoutRandomText removes pseudonyms, hashes and signatures, in which a mark can occur by chance.
func withoutRandomText(text string) string { return randomText.ReplaceAllString(text, "") }
