//go:build integration || slow

package access

import (
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// askingFlow asks the payer for a code and then the payee for a confirmation, before it pays.
const askingFlow = `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0"
	targetNamespace="t"><process id="asking" isExecutable="true"><startEvent id="start"/>
<serviceTask id="code"><extensionElements><z:taskDefinition type="payhub.payment.ask"/>
	<z:ioMapping><z:input source='={name: "code", type: "otp"}' target="request"/></z:ioMapping></extensionElements></serviceTask>
<serviceTask id="accept"><extensionElements><z:taskDefinition type="payhub.payment.ask"/>
	<z:ioMapping><z:input source='={name: "length " + string(string length(response.otp)), side: "payee"}' target="request"/></z:ioMapping>
</extensionElements></serviceTask>
<serviceTask id="pay"><extensionElements><z:taskDefinition type="payhub.payment.transfer"/></extensionElements></serviceTask>
<sequenceFlow id="a" sourceRef="start" targetRef="code"/><sequenceFlow id="b" sourceRef="code" targetRef="accept"/>
<sequenceFlow id="c" sourceRef="accept" targetRef="pay"/></process></definitions>`

func TestOnlyItsOwnSideRespondsToAQuestionAndNoOneReadsTheResponse(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const otp = "c0de-7351"
		export, model := t.TempDir(), filepath.Join(t.TempDir(), "asking.bpmn")
		h := startWith(t, newProvider(t), "--hub.tenants", "[{id: greenbank, flows: {payment-transfer: asking}}, bluebank, redbank]",
			"--log.level", "debug", "--exporters", "[{kind: file, dir: "+export+"}]")
		h.must(os.WriteFile(model, []byte(askingFlow), 0o600))
		if out, code := h.command([]string{"PAYHUB_TOKEN=" + strings.TrimPrefix(h.tokenOfEveryRole(), "Bearer ")}, "deploy", model); code != 0 {
			t.Fatal(out)
		}
		caller := func(name, tenant string, flags ...string) func(request, body string) response {
			key, code := h.command(nil, append([]string{"apikey", "create", name, "--tenant", tenant, "--file", h.keyFile()}, flags...)...)
			if code != 0 {
				t.Fatal(key)
			}
			time.Sleep(time.Second)
			return func(request, body string) response {
				return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+key, "Idempotency-Key", "one", "Prefer", "wait=2")
			}
		}
		const account = "MSISDN/" + greenPhone
		buyer, sharer := caller("buyer", "greenbank", "--account", account), caller("sharer", "greenbank", "--account", account)
		seller, stranger := caller("seller", "bluebank"), caller("stranger", "redbank")
		const order = `{"from":{"type":"MSISDN","id":"` + greenPhone + `"},"to":{"type":"MSISDN","id":"` + bluePhone +
			`","institution":"bluebank"},"amount":"1","currency":"USD"}`
		created := h.want(http.StatusCreated, buyer("POST /v1/payments", order))
		path, code := "/v1/payments/"+created.field("id"), `{"actionId":"`+created.field("nextAction", "id")+`","otp":"`+otp+`"}`

		h.want(http.StatusNotFound, stranger("POST "+path+"/confirm", code))
		for _, other := range []func(request, body string) response{sharer, seller} {
			h.want(http.StatusForbidden, other("POST "+path+"/confirm", code))
			if shown := h.want(http.StatusOK, other("GET "+path, "")); strings.Contains(shown.body, "nextAction") {
				t.Errorf("another key sees the question: %s", shown.body)
			}
		}
		read := h.want(http.StatusOK, buyer("POST "+path+"/confirm", code)).body
		second := seller("GET "+path, "")
		if name := second.field("nextAction", "name"); name != "length 9" {
			t.Fatalf("the flow has not got the code, and asks %q", name)
		}
		accept := `{"actionId":"` + second.field("nextAction", "id") + `"}`
		h.want(http.StatusForbidden, buyer("POST "+path+"/confirm", accept))
		if state := h.want(http.StatusOK, seller("POST "+path+"/confirm", accept)).field("state"); state != "COMMITTED" {
			t.Errorf("the payment is %s", state)
		}

		time.Sleep(5 * time.Second)
		record := "/api/v1/transfers/" + created.field("id")
		instance := "/api/v1/instances/" + h.as("operator", "GET "+record, "").field("processInstanceKey")
		for _, route := range []string{record, record + "/record", instance, instance + "/history"} {
			read += h.want(http.StatusOK, h.as("operator", "GET "+route, "")).body
		}
		read += h.want(http.StatusOK, h.as("operator", "POST /v2/variables/search", "{}")).body + buyer("GET /v1/events", "").body
		h.stop()
		exported := h.allFilesIn(export)
		for name, text := range map[string]string{"the APIs": read, "the log": h.log.String(), "the stream": exported} {
			if at := strings.Index(text, otp); at >= 0 {
				t.Errorf("%s show the code: %s", name, text[max(0, at-300):at+len(otp)])
			}
		}
		if !strings.Contains(exported, "otp") || !strings.Contains(read, `"otp":"masked-`) {
			t.Error("the response is not in the stream or in the variables, so this test proves nothing")
		}
	})
}

func (h *hub) allFilesIn(dir string) (text string) {
	h.must(filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(file)
		text += string(content)
		return err
	}))
	return text
}
