package inbox

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/payhub/payhub/flows/contract"
)

func TestOpenAPIFileMatchesTheHandler(t *testing.T) {
	spec, err := openapi3.NewLoader().LoadFromFile("openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if err := spec.Validate(t.Context()); err != nil {
		t.Fatal(err)
	}
	operation := spec.Paths.Value(MessagesPath).Post
	schema := operation.RequestBody.Value.Content.Get("application/json").Schema.Value

	fields := reflect.VisibleFields(reflect.TypeFor[contract.Inbound]())
	for _, field := range fields {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); schema.Properties[name] == nil {
			t.Errorf("the field %s is not described", name)
		}
	}
	if len(schema.Properties) != len(fields) {
		t.Errorf("%d fields are described, a message has %d", len(schema.Properties), len(fields))
	}

	example, err := json.Marshal(schema.Example)
	if err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]int{string(example): http.StatusAccepted, `{}`: http.StatusBadRequest, `{"tenant":"other"}`: http.StatusNotFound} {
		response := New(newFakeEngine(), Tenants(func(tenant string) bool { return tenant == "greenbank" })).hand(http.MethodPost, "", body)
		var got any
		if err := json.Unmarshal(response.Body.Bytes(), &got); err != nil || response.Code != want {
			t.Fatalf("%s: got %d %s, want %d", body, response.Code, response.Body, want)
		}
		if err := operation.Responses.Status(want).Value.Content.Get("application/json").Schema.Value.VisitJSON(got); err != nil {
			t.Errorf("%s: %v", body, err)
		}
	}
}
