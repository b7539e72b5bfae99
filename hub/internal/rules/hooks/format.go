package hooks

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// RaiseFormat ends the message about a setting that needs the current data format.
const RaiseFormat = "the cluster still writes an earlier one: run payhub cluster raise-format once every node is upgraded"

// RulesAt returns the rules with which a payment starts on a client's cluster.
func RulesAt(ctx context.Context, client *sdk.Client) (payment.RulesVersion, error) {
	isRaised, err := client.WritesFormat(ctx, payment.CurrentFormat)
	if isRaised {
		return payment.CurrentRules, err
	}
	return payment.FifthRules, err
}

// CheckRules returns an error if a payment under some rules could not run all hooks of its tenants.
func CheckRules(rules payment.RulesVersion, tenants ...tenant.Tenant) error {
	if (payment.Terms{Rules: rules}).Ruleset().Products {
		return nil
	}
	for _, t := range tenants {
		if t.HasProducts() {
			const text = "tenant %q has a list of hooks, a committed hook, or a fee with an id or accounts. That needs data format %d, and %s"
			return &BindingError{fmt.Sprintf(text, t.ID, payment.CurrentFormat, RaiseFormat)}
		}
	}
	return nil
}

// CheckFormat is [CheckRules] for a payment that starts now. It calls the engine only if a tenant needs the current format.
func (s *Starter) CheckFormat(ctx context.Context, tenants ...tenant.Tenant) error {
	if CheckRules(payment.FifthRules, tenants...) == nil {
		return nil
	}
	rules, err := RulesAt(ctx, s.Client)
	if err != nil {
		return err
	}
	return CheckRules(rules, tenants...)
}
