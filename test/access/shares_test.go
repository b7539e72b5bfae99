//go:build integration || slow

package access

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// sharingFlow takes a fee, and gives a split to a customer of bluebank.
func sharingFlow() string {
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" id="d" ` +
		`targetNamespace="n"><process id="sharing" isExecutable="true"><startEvent id="e0"/>`
	for i, task := range [][2]string{
		{"fee", `{amount: 1}`},
		{"split", `{amount: 2, account: "blue-1", tenant: "bluebank"}`},
		{"transfer", `{}`},
	} {
		model += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="e%[1]d" targetRef="e%d"/><serviceTask id="e%[2]d"><extensionElements>`+
			`<z:taskDefinition type="payhub.payment.%s"/><z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping>`+
			`</extensionElements></serviceTask>`, i, i+1, task[0], task[1])
	}
	return model + `</process></definitions>`
}

func TestAKeySeesAllMoneyOfItsAccounts(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		flows := t.TempDir()
		if err := os.WriteFile(filepath.Join(flows, "sharing.bpmn"), []byte(sharingFlow()), 0o600); err != nil {
			t.Fatal(err)
		}
		const tenants = "[{id: greenbank, flows: {payment-transfer: sharing}}, bluebank, redbank]"
		h := startWith(t, newProvider(t), "--flows", flows, "--hub.tenants", tenants)
		viewers := []struct{ name, flags, own, hidden string }{
			{"bank", "--tenant greenbank", "green-shop", "blue-1"},
			{"payer-by-phone", "--tenant greenbank --account MSISDN/27710101999", "green-1", "green-fees"},
			{"fee", "--tenant greenbank --account ACCOUNT_ID/green-fees", "green-fees", "green-1"},
			{"split-by-phone", "--tenant bluebank --account MSISDN/27713803912", "blue-1", "green-"},
			{"further-tenant", "--tenant bluebank", "blue-1", "green-"},
		}
		keys, pushed := map[string]string{}, map[string]chan string{}
		as := func(name, request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", "Bearer "+keys[name], "Idempotency-Key", name)
		}
		for _, v := range viewers {
			keys[v.name], _ = h.command(nil, append([]string{"apikey", "create", v.name, "--file", h.keyFile()}, strings.Fields(v.flags)...)...)
			time.Sleep(time.Second)
			bodies := make(chan string, 1)
			receiver := hubtest.NewServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body) // a partial body lacks what is expected
				bodies <- string(body)
			}))
			pushed[v.name] = bodies
			h.want(http.StatusCreated, as(v.name, "POST /v1/webhooks", `{"url":"`+receiver.URL+`","types":["payment.committed"]}`))
		}
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"ACCOUNT_ID","id":"green-shop","institution":"greenbank"},` +
			`"amount":"10","currency":"USD"}`
		path := "/v1/payments/" + h.want(http.StatusCreated, as("bank", "POST /v1/payments", order)).field("id")
		time.Sleep(2 * time.Second)
		for _, v := range viewers {
			expect := func(source, body string) {
				if !strings.Contains(body, `"account":"`+v.own+`","state":"done"`) || strings.Contains(body, v.hidden) {
					t.Errorf("%s as %s: %s", source, v.name, body)
				}
			}
			for _, request := range []string{"GET " + path, "GET /v1/payments", "GET /v1/events"} {
				expect(request, as(v.name, request, "").body)
			}
			if !t.Failed() {
				expect("the webhook", testkit.Receive(t, "the webhook of "+v.name, pushed[v.name]))
			}
		}
		h.want(http.StatusForbidden, as("fee", "POST "+path+"/cancel", ""))
		h.want(http.StatusConflict, as("split-by-phone", "POST "+path+"/refunds", ""))
	})
}
