//go:build integration || slow

package access

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

// startWithFlow starts a hub whose transfers run some money tasks, each with its request. settings are further ones of greenbank.
func startWithFlow(t testing.TB, settings string, tasks ...[2]string) *hub {
	model := `<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:z="http://camunda.org/schema/zeebe/1.0" id="d" ` +
		`targetNamespace="n"><process id="own" isExecutable="true"><startEvent id="e0"/>`
	for i, task := range tasks {
		model += fmt.Sprintf(`<sequenceFlow id="f%d" sourceRef="e%[1]d" targetRef="e%d"/><serviceTask id="e%[2]d"><extensionElements>`+
			`<z:taskDefinition type="payhub.payment.%s"/><z:ioMapping><z:input source='=%s' target="request"/></z:ioMapping>`+
			`</extensionElements></serviceTask>`, i, i+1, task[0], task[1])
	}
	model += `<subProcess id="on" triggeredByEvent="true"><startEvent id="error"><errorEventDefinition/></startEvent></subProcess>`
	flows := t.TempDir()
	if err := os.WriteFile(filepath.Join(flows, "own.bpmn"), []byte(model+`</process></definitions>`), 0o600); err != nil {
		t.Fatal(err)
	}
	tenants := "[{id: greenbank, flows: {payment-transfer: own}" + settings + "}, bluebank, redbank]"
	return startWith(t, newProvider(t), "--flows", flows, "--hub.tenants", tenants, "--log.level", "warn")
}

func (h *hub) newKey(name, flags string) string {
	key, _ := h.command(nil, append([]string{"apikey", "create", name, "--file", h.keyFile()}, strings.Fields(flags)...)...)
	time.Sleep(time.Second)
	return "Bearer " + key
}

const burstTally = `{name: "burst", key: payer.partyIdentifier, window: "PT10M"}`

func TestOnlyItsTenantAndItsPartyLearnOfAGrant(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		const settings = `, fees: {accounts: {USD: green-fees}}, grants: [{name: cashback, process: own, from: {account: green-fees}, ` +
			`to: payer, most: "1", limit: {period: day, amount: "9", currency: USD}}]`
		h := startWithFlow(t, settings, [2]string{"fee", `{amount: 2}`}, [2]string{"prepare", `{}`}, [2]string{"balance", `{}`},
			[2]string{"tally", burstTally}, [2]string{"transfer", `{}`},
			[2]string{"start", `{name: "first", grant: "cashback", amount: 1, wait: true}`},
			[2]string{"start", `{name: "second", grant: "cashback", amount: 1}`})
		keys := map[string]string{
			"bank":   h.newKey("bank", "--tenant greenbank"),
			"payer":  h.newKey("payer", "--tenant greenbank --account MSISDN/"+greenPhone),
			"funder": h.newKey("funder", "--tenant greenbank --account ACCOUNT_ID/green-fees"),
			"payee":  h.newKey("payee", "--tenant bluebank"),
		}
		as := func(name, request, body string) response {
			return h.send(http.DefaultClient, h.HTTP, request, body, "Authorization", keys[name], "Idempotency-Key", "same")
		}
		parent := h.want(http.StatusCreated, as("payer", "POST /v1/payments", orderToBlue("10"))).field("id")
		time.Sleep(5 * time.Second)
		as("payer", "POST /v1/payments", orderToBlue("10"))
		time.Sleep(5 * time.Second)

		listed := as("bank", "GET /v1/payments", "")
		if cashbacks := strings.Count(listed.body, `"grant":"cashback","fees"`); cashbacks != 1 {
			t.Fatalf("a repeated order and a second start have earned %d cashbacks: %s", cashbacks, listed.body)
		}
		_, rest, _ := strings.Cut(listed.body, `"started":["`)
		cashback, _, _ := strings.Cut(rest, `"`)
		for name, knows := range map[string]bool{"bank": true, "payer": true, "funder": false, "payee": false} {
			var all string
			for _, path := range []string{"payments", "payments/" + parent, "payments/" + cashback, "events"} {
				all += as(name, "GET /v1/"+path, "").body
			}
			for _, link := range []string{`"started":["` + cashback, `"startedBy":"` + parent, `"failedStarts":[{"name":"second"`} {
				if strings.Contains(all, link) != knows {
					t.Errorf("%s sees %s: %t, want %t", name, link, !knows, knows)
				}
			}
			if strings.Contains(all, "1000.00") || strings.Contains(all, "tally") {
				t.Errorf("%s sees the balance or the tally: %s", name, all)
			}
		}

		instance := h.as("operator", "GET /api/v1/transfers/"+parent, "").field("processInstanceKey")
		for user, sees := range map[string]bool{"operator": true, "blue-operator": false} {
			got := h.as(user, "POST /v2/variables/search", `{"filter":{"processInstanceKey":"`+instance+`"}}`).body
			got += h.as(user, "GET /api/v1/transfers/"+parent+"/record", "").body
			if strings.Contains(got, "1000.00") != sees || strings.Contains(got, `"name":"tally"`) != sees {
				t.Errorf("the facts that %s sees are wrong: %s", user, got)
			}
		}
		h.want(http.StatusNotFound, as("bank", "POST /v1/processes/own/instances", `{}`))
		h.want(http.StatusConflict, as("bank", "POST /v1/payments/"+cashback+"/refunds", ""))
	})
}

// BenchmarkOneKeyOfATally reports how many payments a second one payer makes with a tally, and the ratio to a flow without one.
// Run it with -benchtime 1x.
func BenchmarkOneKeyOfATally(b *testing.B) {
	const callers, each = 16, 100
	perSecond := func(tasks ...[2]string) float64 {
		h := startWithFlow(b, "", append(tasks, [2]string{"transfer", `{}`})...)
		defer h.stop()
		key := h.newKey("bank", "--tenant greenbank")
		pay := func(id string) response {
			return h.send(http.DefaultClient, h.HTTP, "POST /v1/payments", orderToBlue("0.01"),
				"Authorization", key, "Idempotency-Key", id, "Prefer", "wait=8")
		}
		testkit.Eventually(b, "the key is loaded", func() bool { return pay("first").status == http.StatusCreated })
		began := time.Now()
		var paying sync.WaitGroup
		for caller := range callers {
			paying.Go(func() {
				for n := range each {
					if got := pay(fmt.Sprint(caller, "-", n)); got.field("state") != "COMMITTED" {
						b.Errorf("a payment gives %d %s", got.status, got.body)
					}
				}
			})
		}
		paying.Wait()
		return callers * each / time.Since(began).Seconds()
	}
	for b.Loop() {
		without, with := perSecond(), perSecond([2]string{"tally", burstTally})
		b.ReportMetric(with, "payments/s")
		b.ReportMetric(with/without, "ratio")
	}
}
