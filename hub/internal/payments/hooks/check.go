package hooks

import (
	"fmt"

	"github.com/payhub/payhub/engine/dmn"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/decision"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// The samples have a value in every field, because a null would hide a comparison of different types.
var (
	sampleParty  = contract.Party{Type: "MSISDN", ID: "27710101999", SubID: "1", FSP: "bank"}
	sampleAmount = contract.Amount{Value: "10.50", Currency: "USD"}
)

func samplePayment() map[string]any {
	holder := payment.Leg{Account: "1", Name: "Name"}
	terms := payment.Terms{
		TransactionID: "2", Tenant: "bank", PayeeTenant: "bank", Payer: sampleParty, Payee: sampleParty, Amount: sampleAmount, RefundOf: "1",
	}
	attributes := map[string]string{}
	profile := payment.Profile{BankCode: "058", Attributes: attributes}
	terms.Instruction = payment.Instruction{From: profile, To: profile, Description: "Text", Purpose: "SALA", Attributes: attributes}
	return inputOf(terms, holder, holder)
}

// Samples returns a sample of the input for each use of a decision: hook, route and reference.
func Samples() map[string]decision.Input {
	return map[string]decision.Input{
		"hook":      {"payment": samplePayment(), "role": contract.RolePayer},
		"route":     decision.RouteInput("bank", sampleParty, sampleParty, sampleAmount),
		"reference": decision.ReferenceInput("rail", "1", sampleParty, sampleAmount),
	}
}

// CheckDeployment rejects a DMN file with a decision that a tenant binds as a hook or a route, and that would fail for that input.
func CheckDeployment(tenants *tenant.Directory, name string, content []byte) error {
	model, err := dmn.Parse(name, content, dmn.Options{})
	if err != nil {
		return nil // the engine rejects it, in the words that clients expect
	}
	samples := Samples()
	samples["hook"]["payment"] = withOwnFields(samplePayment(), content)
	for _, t := range tenants.All() {
		uses := decisionUses(t)
		for _, d := range model.Decisions {
			use, bound := uses[d.ID]
			if !bound {
				continue
			}
			if err := model.Check(d.ID, samples[use]); err != nil {
				return fmt.Errorf("'%s' cannot be a %s of tenant %q: %w", name, use, t.ID, err)
			}
		}
	}
	return nil
}

// withOwnFields adds the fields that a file reads directly from payment. A changed flow may pass those, so only a payment can show that
// one is missing.
func withOwnFields(sample map[string]any, content []byte) map[string]any {
	paths, _ := paymentPaths(content) // the file has been parsed
	for _, path := range paths {
		declare(sample, map[string]any{path[1]: nil})
	}
	return sample
}

// decisionUses returns how a tenant uses its decisions, by their ids.
func decisionUses(t tenant.Tenant) map[string]string {
	uses := map[string]string{}
	for _, call := range append(t.BoundHooks(contract.RolePayer), t.BoundHooks(contract.RolePayee)...) {
		uses[call.Decision] = "hook"
	}
	for _, route := range t.Routes {
		uses[route.Decision] = "route"
	}
	return uses
}
