package intake

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/phee/observer"
)

func (l Observed) withDeclarations(owner tenant.Tenant) *Observed {
	l.declared = &observer.Declared{
		Jobs: owner.Declarations(), Connectors: owner.PaymentHubEE.Enabled, Collection: l.Collection, Paybill: l.Paybill,
	}
	return &l
}

// inDialect returns the variables of a start with those that Payment Hub EE's connectors expect.
func (o Order) inDialect(r Request, own Variables) any {
	if r.Observed == nil || o.Channel.Dialect == nil {
		return own
	}
	all := map[string]json.RawMessage{}
	text, _ := json.Marshal(own) // It has only strings, numbers and what was read as JSON.
	_ = json.Unmarshal(text, &all)
	for name, value := range o.Channel.Dialect {
		all[name], _ = json.Marshal(value)
	}
	return all
}

// IsOwnVariable reports whether the hub sets a variable or relies on it, so that a caller must not. The case of a name does not count.
func IsOwnVariable(name string) bool {
	names := contract.Variables()
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Variables]()) {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, tag)
	}
	isSame := func(own string) bool { return strings.EqualFold(own, name) }
	return observer.IsReserved(name) || slices.ContainsFunc(names, isSame)
}
