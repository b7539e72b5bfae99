package payment

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/platform/mask"
)

// fillPersonal writes a name into each field that is tagged as personal.
func fillPersonal(v reflect.Value, name string) {
	for field, value := range v.Fields() {
		switch personal := field.Tag.Get("personal") == "true"; {
		case personal && field.Type == reflect.TypeFor[contract.Address]():
			value.Set(reflect.ValueOf(contract.Address{Street: name, Building: name, PostCode: name, Town: name, Region: name, Country: name}))
		case value.Kind() == reflect.Struct:
			fillPersonal(value, name)
		case personal && value.Kind() == reflect.Map:
			value.Set(reflect.ValueOf(map[string]string{"reference": name}))
		case personal:
			value.SetString(name)
		}
	}
}

func TestTheDefaultMaskHidesEveryPersonalField(t *testing.T) {
	const name, user = "Ada Obi", "token:auditor@bank.example"
	masker, err := mask.New(mask.Options{Key: make([]byte, 32)})
	if err != nil {
		t.Fatal(err)
	}
	encode := func(v any) string {
		text, err := json.Marshal(v)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	variable := func(variable string, value any) string {
		return `{"scopeKey":1,"name":"` + variable + `","value":` + encode(encode(value)) + "}"
	}
	terms := Terms{Instruction: Instruction{CreatedBy: user}}
	fillPersonal(reflect.ValueOf(&terms.Instruction).Elem(), name)
	for where, text := range map[string]string{
		"the terms":       encode(terms),
		"a refund's legs": encode(Terms{Legs: []Leg{{Name: name}}}),
		"a rail's lookup": encode(Report{Lookup: &Lookup{Legs: map[string]LookedUpLeg{"split": {Name: name}}}}),
		"a hook's input":  variable("payment", map[string]any{"instruction": terms.Stated()}),
		"the request":     variable("channelRequest", `{"payee":{"name":"`+name+`"}}`),
		"a party":         variable("payee", map[string]string{"name": name}),
	} {
		if masked := string(masker.JSON([]byte(text))); !strings.Contains(text, name) || strings.Contains(masked, name) {
			t.Errorf("%s is exported as %s", where, masked)
		}
	}
	if masked := string(masker.JSON([]byte(encode(terms)))); !strings.Contains(masked, user) {
		t.Errorf("the export does not say who ordered the payment: %s", masked)
	}
}
