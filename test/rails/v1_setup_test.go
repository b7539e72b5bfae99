//go:build integration || slow

package rails

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/testkit"
)

// The parties of the orders to /v1.
const (
	greenParty  = `{"type":"MSISDN","id":"27710101999","institution":"greenbank"}`
	blueParty   = `{"type":"MSISDN","id":"27713803912","institution":"bluebank"}`
	walletParty = `{"type":"MSISDN","id":"` + wallet + `","institution":"acme"}`
)

// v1Order is the body of a payment. more has further members, with a leading comma.
func v1Order(from, to, amount, more string) string {
	return fmt.Sprintf(`{"from":%s,"to":%s,"amount":%q,"currency":"USD"%s}`, from, to, amount, more)
}

// v1Batch returns the payments of a batch, each with a reference of its own, so that equal orders are no copies.
func v1Batch(orders []string) string {
	rows := make([]string, len(orders))
	for i, order := range orders {
		rows[i] = fmt.Sprintf(`{"reference":"r%d",%s`, i+1, order[1:])
	}
	return `"payments":[` + strings.Join(rows, ",") + `]`
}

// v1Client calls /v1 for a tenant, and validates each response against the OpenAPI file.
type v1Client struct {
	*hub
	tenant  string
	schemas *jsonschema.Compiler
	// key is the idempotency key. If it is empty, each request gets a new one.
	key string
}

func v1Clients(h *hub) (green, blue v1Client) {
	document, err := jsonschema.UnmarshalJSON(strings.NewReader(h.Ask(http.MethodGet, "/v1/openapi.json", "").Body))
	if err != nil {
		h.t.Fatal(err)
	}
	// The file lets responses gain fields. Here, a field that it does not describe is an error.
	for _, schema := range document.(map[string]any)["components"].(map[string]any)["schemas"].(map[string]any) {
		if schema := schema.(map[string]any); schema["properties"] != nil {
			schema["additionalProperties"] = false
		}
	}
	schemas := jsonschema.NewCompiler()
	if err := schemas.AddResource("urn:v1", document); err != nil {
		h.t.Fatal(err)
	}
	return v1Client{hub: h, tenant: "greenbank", schemas: schemas}, v1Client{hub: h, tenant: "bluebank", schemas: schemas}
}

func (c v1Client) withKey(key string) v1Client {
	c.key = key
	return c
}

// call sends a request such as "GET /payments", and expects a response of a schema that contains some texts.
func (c v1Client) call(request, body, schema string, into any, want ...string) {
	c.t.Helper()
	if c.key == "" {
		c.key = c.nextID()
	}
	method, path, _ := strings.Cut(request, " ")
	a := c.Ask(method, "/v1"+path, body, asJSON, "Platform-TenantId: "+c.tenant, "Idempotency-Key: "+c.key, "Prefer: wait=2")
	var value any
	a.JSON(c.t, &value)
	if err := c.schemas.MustCompile("urn:v1#/components/schemas/" + schema).Validate(value); err != nil {
		c.t.Fatalf("%s %s: %d %s\n%v", request, body, a.Status, a.Body, err)
	}
	for _, text := range want {
		if !strings.Contains(a.Body, text) {
			c.t.Errorf("%s %s: the response lacks %s: %s", request, body, text, a.Body)
		}
	}
	if into != nil {
		a.JSON(c.t, into)
	}
}

func (c v1Client) payment(request, body string, want ...string) (p public.Payment) {
	c.t.Helper()
	c.call(request, body, "Payment", &p, want...)
	return p
}

func (c v1Client) problem(request, body string, want ...string) {
	c.t.Helper()
	c.call(request, body, "Problem", nil, want...)
}

// expectList waits until a list, read in pages of two, has exactly some ids in order.
func (c v1Client) expectList(query string, want ...string) {
	c.t.Helper()
	testkit.Succeeds(c.t, "the list "+query, func() error {
		var ids []string
		for after, more := "", true; more; {
			var page struct {
				Items []public.Payment
				Next  string
			}
			c.call("GET /payments?limit=2&after="+after+query, "", "PaymentList", &page)
			for _, p := range page.Items {
				ids = append(ids, p.ID)
			}
			after, more = page.Next, page.Next != ""
		}
		if fmt.Sprint(ids) != fmt.Sprint(want) {
			return fmt.Errorf("it has %v, want %v", ids, want)
		}
		return nil
	})
}
