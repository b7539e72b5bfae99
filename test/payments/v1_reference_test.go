//go:build integration || slow

package payments_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit/hubtest"
	"github.com/payhub/payhub/test/payments/dev"
)

// v1Reference is the OpenAPI document of /v1, as /docs shows it.
type v1Reference struct {
	Info       struct{ Description string }
	Paths      map[string]map[string]v1Operation
	Components struct{ Parameters map[string]v1Parameter }
}

type v1Operation struct {
	OperationID string
	Parameters  []v1Parameter
	RequestBody *struct {
		Content map[string]struct {
			Examples map[string]struct{ Value json.RawMessage }
		}
	}
}

type v1Parameter struct {
	Ref               string `json:"$ref"`
	Name, In, Example string
}

// v1Example is a request of the document. Its path lacks the ids that only an earlier response can give.
type v1Example struct {
	method, path, body string
	header             map[string]string
}

// examples returns the requests by "operationId/example", or by the operationId alone if it has no body.
func (r v1Reference) examples(t *testing.T) map[string]v1Example {
	all := map[string]v1Example{}
	for path, operations := range r.Paths {
		for method, o := range operations {
			e := v1Example{method: strings.ToUpper(method), path: path, header: map[string]string{}}
			for _, p := range o.Parameters {
				if name, shared := strings.CutPrefix(p.Ref, "#/components/parameters/"); shared {
					p = r.Components.Parameters[name]
				}
				switch {
				case p.Example == "":
				case p.In == "header":
					e.header[p.Name] = p.Example
				case p.In == "path":
					e.path = strings.Replace(e.path, "{"+p.Name+"}", p.Example, 1)
				default:
					t.Errorf("%s: this test does not send the example of %s", o.OperationID, p.Name)
				}
			}
			if o.RequestBody == nil {
				all[o.OperationID] = e
				continue
			}
			for mediaType, content := range o.RequestBody.Content {
				if len(content.Examples) == 0 {
					t.Errorf("%s has no example", o.OperationID)
				}
				e.header["Content-Type"] = mediaType
				for name, body := range content.Examples {
					if isFile := json.Unmarshal(body.Value, &e.body) == nil; !isFile {
						e.body = string(body.Value)
					}
					all[o.OperationID+"/"+name] = e
				}
			}
		}
	}
	return all
}

// undescribed returns the paths of the operations, parameters and fields below a node that have no description.
func undescribed(document map[string]any, path string, node any) (missing []string) {
	children := map[string]any{}
	switch node := node.(type) {
	case map[string]any:
		children = node
	case []any:
		for i, item := range node {
			children[fmt.Sprint(i)] = item
		}
	}
	for name, child := range children {
		object, _ := child.(map[string]any)
		isOperation := object["operationId"] != nil && object["responses"] != nil
		isParameter := object["in"] != nil
		isField := strings.HasSuffix(path, "/properties")
		if (isOperation || isParameter || isField) && !isDescribed(document, object) {
			missing = append(missing, path+"/"+name)
		}
		missing = append(missing, undescribed(document, path+"/"+name, child)...)
	}
	return missing
}

// isDescribed reports whether an object has a description, or refers to a schema that has one.
func isDescribed(document, object map[string]any) bool {
	if text, _ := object["description"].(string); text != "" {
		return true
	}
	reference, refers := object["$ref"].(string)
	if !refers {
		return false
	}
	target := document
	for _, name := range strings.Split(reference, "/")[1:] {
		target, _ = target[name].(map[string]any)
	}
	return isDescribed(document, target)
}

// v1Tour is the order in which a reader can send the examples. idOf names the example whose response has the id for the path.
var v1Tour = []struct{ example, idOf, want string }{
	{"createWebhook/local", "", `"secret":`},
	{"checkPayment/payout", "", `"rail":"simrail"`},
	{"startProcess/bonus", "", `"process":"bonus"`},
	{"listAgreements", "", `"state":"ACTIVE"`},
	{"cancelAgreement", "listAgreements", `"state":"CANCELLED"`},
	{"getParty", "", `"institution":"bluebank"`},
	{"createRegistration/phone", "", `"id":"27710101999","state":"DONE"`},
	{"getRegistration", "createRegistration/phone", `"state":"DONE"`},
	{"createPayment/transfer", "", `"kind":"transfer","state":"COMMITTED"`},
	{"createPayment/payout", "", `"kind":"payout","state":"COMMITTED"`},
	{"createPayment/collection", "", `"kind":"collection","state":"COMMITTED"`},
	{"createPayment/request", "", `"kind":"request","state":"RECEIVED"`},
	{"createPayment/quote", "", `"type":"confirm"`},
	{"getPayment", "createPayment/transfer", `"reference":"invoice-17"`},
	{"confirmPayment/quote", "createPayment/quote", `"state":"COMMITTED"`},
	{"cancelPayment", "createPayment/request", `"state":"ABORTED"`},
	{"refundPayment/whole", "createPayment/collection", `"kind":"refund","state":"COMMITTED"`},
	{"listPayments", "", `"kind":"refund"`},
	{"createBatch/wages", "", `"total":2`},
	{"getBatch", "createBatch/wages", `"committed":1`},
	{"listBatches", "", `"state":"IN_PROGRESS"`},
	{"cancelBatch", "createBatch/wages", `"committed":1`},
	{"uploadBatch/wages", "", `"total":2`},
	{"getBatchResult", "uploadBatch/wages", "254700000001,simrail,12.00,USD,,ABORTED,PARTY_NOT_FOUND"},
	{"retryBatch/corrected", "uploadBatch/wages", `"retryOf":`},
	{"listEvents", "", `"type":"payment.committed"`},
	{"listWebhooks", "", `"url":`},
	{"listDeliveries", "createWebhook/local", `"state":"succeeded"`},
	{"resendDelivery", "createWebhook/local", `"state":"pending"`},
	{"rotateWebhookSecret/hour", "createWebhook/local", `"secret":`},
	{"changeWebhook/moved", "createWebhook/local", `/events"`},
	{"deleteWebhook", "createWebhook/local", ""},
	{"getStatement", "", `"counterparty":{"type":"MSISDN","id":"254708374149"`},
	{"getBalance", "", `"booked":"909.50"`},
}

func TestV1IsDescribedAndItsExamplesWork(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "", "--flows", "../years/testdata/bonus", "--hub.tenants", `[{id: greenbank, grants: [{process: bonus, version: v2,
			payer: green-1, payees: [{type: MSISDN, id: "27713803912"}], limit: {period: day, amount: "1", currency: USD}},
			{name: order, process: customer-standing-order, from: holder, to: counterparty, most: "2",
			limit: {period: day, amount: "1", currency: USD}}]}, bluebank]`)
		openStandingOrder(t, p)
		var document map[string]any
		var reference v1Reference
		served := p.Ask(http.MethodGet, "/v1/openapi.json", "")
		served.JSON(t, &document)
		served.JSON(t, &reference)
		for _, path := range undescribed(document, "", document) {
			t.Errorf("%s has no description", path)
		}

		receiver := hubtest.NewServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		examples, ids, usedKeys := reference.examples(t), map[string]string{}, map[string]bool{}
		for _, step := range v1Tour {
			e, found := examples[step.example]
			if !found {
				t.Fatalf("the document lacks the example %s", step.example)
			}
			delete(examples, step.example)
			var header []string
			for name, value := range e.header {
				if name == "Idempotency-Key" && usedKeys[value] {
					value = step.example
				}
				usedKeys[value] = true
				header = append(header, name+": "+value)
			}
			path := strings.NewReplacer("{id}", ids[step.idOf], "{event}", ids["listDeliveries"]).Replace(e.path)
			a := p.Ask(e.method, path, strings.Replace(e.body, "http://127.0.0.1:9000", receiver.URL, 1), header...)
			if a.Status/100 != 2 || !strings.Contains(a.Body, step.want) {
				t.Errorf("%s: want a success with %s, got %d %s", step.example, step.want, a.Status, a.Body)
			}
			ids[step.example] = firstID(t, a)
			time.Sleep(2 * time.Second) // Lists and deliveries lag.
		}
		if len(examples) > 0 {
			t.Errorf("add these examples to v1Tour: %v", slices.Sorted(maps.Keys(examples)))
		}
	})
}

// openStandingOrder gives the examples an agreement. Its first payment is not due during the test.
func openStandingOrder(t *testing.T, p *dev.Process) {
	if code, out, errs := p.Command("deploy", "../../examples/customer-standing-order", "--address", p.Addresses.GRPC); code != 0 {
		t.Fatal(out, errs)
	}
	const body = `{"holder":{"type":"MSISDN","id":"27710101999"},"variables":{"firstDate":"2100-01-01"}}`
	header := []string{"Content-Type: application/json", "Platform-TenantId: greenbank", "Idempotency-Key: rent"}
	if a := p.Ask(http.MethodPost, "/v1/processes/customer-standing-order/instances", body, header...); a.Status != http.StatusCreated {
		t.Fatal(a.Body)
	}
}

// firstID returns the id of a response's object, or of the first item of its list.
func firstID(t *testing.T, a dev.Answer) string {
	var response struct {
		ID    string
		Items []struct{ ID string }
	}
	if a.Header.Get("Content-Type") != "application/json" {
		return ""
	}
	if a.JSON(t, &response); len(response.Items) > 0 {
		return response.Items[0].ID
	}
	return response.ID
}

// testNumberRow matches a row of the table of test numbers, and captures its number, its kind, its outcome and its states.
var testNumberRow = regexp.MustCompile("(?m)^\\| `(\\d+)` \\|[^|]*\\| (\\w+) \\| (.*) \\| (.*) \\|$")

func TestV1TestNumbersHaveTheirDocumentedOutcomes(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		var reference v1Reference
		p.Ask(http.MethodGet, "/v1/openapi.json", "").JSON(t, &reference)
		call := func(method, path, body, key string) (payment public.Payment) {
			p.Ask(method, path, body, "Content-Type: application/json", "Platform-TenantId: greenbank", "Idempotency-Key: "+key).JSON(t, &payment)
			return payment
		}
		const order = `{"from":{"type":"MSISDN","id":"27710101999"},"to":{"type":"MSISDN","id":%q,"institution":"simrail"},` +
			`"amount":"10.00","currency":"USD"}`
		const collection = `{"from":{"type":"MSISDN","id":%q,"institution":"simrail"},"to":{"type":"MSISDN","id":"27710101999"},` +
			`"amount":%q,"currency":"USD"}`
		rows := testNumberRow.FindAllStringSubmatch(reference.Info.Description, -1)
		made, states := map[string]public.Payment{}, map[string][]string{}
		for _, row := range rows {
			body := fmt.Sprintf(order, row[1])
			if row[2] == "collection" {
				body = fmt.Sprintf(collection, row[1], "10.00")
			}
			made[row[1]] = call(http.MethodPost, "/v1/payments", body, row[1])
		}
		for range 50 {
			time.Sleep(3 * time.Second)
			for number, payment := range made {
				made[number] = call(http.MethodGet, "/v1/payments/"+payment.ID, "", "")
				states[number] = slices.Compact(append(states[number], string(made[number].State)))
			}
		}
		for _, row := range rows {
			if got := strings.Join(states[row[1]], ", "); got != row[4] {
				t.Errorf("%s was %s, and the table has %s", row[1], got, row[4])
			}
			if p := made[row[1]]; p.State == "ABORTED" && !strings.Contains(row[3], "`"+string(p.Failure.Code)+"`") {
				t.Errorf("%s has failed with %s, and the table has: %s", row[1], p.Failure.Code, row[3])
			}
		}
		if returned := made["254700990007"]; returned.Returned.Value != "10.00" {
			t.Errorf("the payout has not come back: %+v", returned)
		}

		// Four payouts are paid and stay so, and the one in doubt holds its money until an operator decides.
		expectBalance := func(want string) {
			t.Helper()
			a := p.Ask(http.MethodGet, "/v1/accounts/MSISDN/27710101999/balance", "", "Platform-TenantId: greenbank")
			if !strings.Contains(a.Body, want) {
				t.Errorf("the balance lacks %s: %s", want, a.Body)
			}
		}
		expectBalance(`"booked":"960.00","held":"10.00"`)
		expectOutput(t, p, "payment decide "+made["254700990005"].ID+" rejected --reason test", "DONE")
		time.Sleep(time.Minute)
		expectBalance(`"booked":"960.00","held":"0.00"`)

		// Of three collections, only the late one brings money that stays.
		for number, amount := range map[string]string{"254700990005": "1.00", "254700990006": "2.00", "254700990007": "4.00"} {
			call(http.MethodPost, "/v1/payments", fmt.Sprintf(collection, number, amount), "collect-"+number)
		}
		time.Sleep(3 * time.Minute)
		expectBalance(`"booked":"962.00","held":"0.00"`)
	})
}

func TestV1TestNumberWithAPasswordIsPaidWithTheRightOne(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		p := dev.Start(t, "")
		post := func(path, body string) (payment public.Payment) {
			header := []string{"Content-Type: application/json", "Platform-TenantId: greenbank", "Idempotency-Key: 1", "Prefer: wait=8"}
			p.Ask(http.MethodPost, path, body, header...).JSON(t, &payment)
			return payment
		}
		payment := post("/v1/payments", `{"from":{"type":"MSISDN","id":"254700990011","institution":"simrail"},`+
			`"to":{"type":"ACCOUNT_ID","id":"green-shop"},"amount":"8.00","currency":"USD"}`)
		for _, otp := range []string{"000000", "123456"} {
			if payment.NextAction == nil || payment.NextAction.Type != public.ActionOTP {
				t.Fatalf("before the password %s, the collection is %+v", otp, payment)
			}
			payment = post("/v1/payments/"+payment.ID+"/confirm", `{"otp":"`+otp+`"}`)
		}
		if payment.State != "COMMITTED" {
			t.Errorf("the collection is %+v", payment)
		}
	})
}
