package intake

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/observer"
)

// MayDeclare reports whether a tenant's payments can record declarations of job types. The previous release would give those payments
// another status. The error is for a tenant whose settings need them too early.
func MayDeclare(ctx context.Context, client *sdk.Client, t tenant.Tenant) (bool, error) {
	isRaised, err := client.WritesFormat(ctx, payment.CurrentFormat)
	if err == nil && !isRaised && (len(t.Jobs) > 0 || t.PaymentHubEE != nil) {
		const reason = "jobs and paymentHubEE of tenant %q need data format %d: run payhub cluster raise-format"
		err = &hooks.BindingError{Reason: fmt.Sprintf(reason, t.ID, payment.CurrentFormat)}
	}
	return isRaised, err
}

func (l Observed) withDeclarations(ctx context.Context, client *sdk.Client, owner tenant.Tenant) (*Observed, error) {
	mayDeclare, err := MayDeclare(ctx, client, owner)
	if mayDeclare {
		l.declared = &observer.Declared{Jobs: owner.Jobs, Connectors: owner.PaymentHubEE != nil, Collection: l.Collection, Paybill: l.Paybill}
	}
	return &l, err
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
