// Package decisionlint finds the errors in a DMN file that would fail a hook or a route, before a payment meets them.
package decisionlint

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/engine/feel"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/fieldlint"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
)

// Check evaluates every rule of a decision for a sample of its input.
func Check(model *dmn.Model, id string, sample decision.Input) error {
	payment, isHook := sample["payment"].(map[string]any)
	if !isHook {
		return model.Check(id, scope(sample), "")
	}
	sample, payment = maps.Clone(sample), maps.Clone(payment)
	sample["payment"] = payment
	// As strings, a small amount that sorts late and a large one that sorts early are on the wrong side of a limit.
	for _, amount := range []string{"10.50", "9.99", "1000000000.01"} {
		payment["amount"] = map[string]any{"amount": amount, "currency": "USD"}
		if err := model.Check(id, scope(sample), amount); err != nil {
			return err
		}
	}
	return nil
}

type scope decision.Input

// Lookup implements feel.Scope.
func (in scope) Lookup(name string) (feel.Value, bool) {
	value, found := in[name]
	text, err := json.Marshal(value)
	if err != nil {
		return feel.Null, false
	}
	return feel.FromValidJSON(text), found
}

// CheckDeployment rejects a DMN file with a decision that a tenant binds as a hook or a route, and that would fail for that input.
func CheckDeployment(tenants *tenant.Directory, name string, content []byte) error {
	model, err := dmn.Parse(name, content, dmn.Options{})
	if err != nil {
		return nil // the engine rejects it, in the words that clients expect
	}
	samples := hooks.Samples()
	for _, t := range tenants.All() {
		samples["hook"]["payment"] = withOwnFields(hooks.SampleWith(t.ReadAttributes(), feesIn(content)), content)
		uses := decisionUses(t)
		for _, d := range model.Decisions {
			use, bound := uses[d.ID]
			if !bound {
				continue
			}
			err := Check(model, d.ID, samples[use])
			if unlisted := fieldlint.Unlisted(t, AttributesIn(content)); use == "hook" && len(unlisted) > 0 {
				err = errors.New(unlisted[0])
			}
			for _, call := range t.AllHooks() {
				if err == nil && call.Decision == d.ID {
					err = CheckFees(call, content)
				}
			}
			if err != nil {
				return fmt.Errorf("'%s' cannot be a %s of tenant %q: %w", name, use, t.ID, err)
			}
		}
	}
	return nil
}

// CheckFees rejects a hook's decision that reads a fee which no earlier hook charges. Another decision of its file may read that fee.
func CheckFees(call contract.HookCall, content []byte) error {
	model, err := dmn.Parse(call.Decision, content, dmn.Options{})
	if err != nil {
		return err
	}
	for _, id := range feesIn(content) {
		sample := HookSample(content)
		fields := withOwnFields(sample["payment"].(map[string]any), content)
		delete(fields[hooks.FieldFees].(map[string]any), id)
		if !slices.Contains(call.FeeIDs, id) && Check(model, call.Decision, sample) != nil {
			return fmt.Errorf("it reads payment.fees.%s, and tenant %q has no fee with that id before this hook", id, call.Tenant)
		}
	}
	return nil
}

// withOwnFields adds the fields that a file reads directly from payment. A changed flow may pass those, so only a payment can show that
// one is missing.
func withOwnFields(sample map[string]any, content []byte) map[string]any {
	paths, _ := paymentPaths(content) // the file has been parsed
	for _, path := range paths {
		if _, declared := sample[path[1]]; !declared {
			sample[path[1]] = nil
		}
	}
	return sample
}

// decisionUses returns how a tenant uses its decisions, by their ids.
func decisionUses(t tenant.Tenant) map[string]string {
	uses := map[string]string{}
	for _, call := range t.AllHooks() {
		uses[call.Decision] = "hook"
	}
	for _, route := range t.Routes {
		uses[route.Decision] = "route"
	}
	return uses
}
