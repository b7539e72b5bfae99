package hooks

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Customer is what the lookup of an account gives its tenant's hooks.
type Customer struct {
	Account, Name string
	// Listed names the attributes that the tenant's hooks may read, and Attributes has those that the account has.
	Listed     []string
	Attributes map[string]string
}

// Price runs the payer's fees hooks for a payment that has not started. known is false if a hook is a process, which may have side
// effects, or if it does not accept the payment. The payment then costs at most its bound.
func Price(
	ctx context.Context, evaluate Evaluate, calls []contract.HookCall, terms payment.Terms, payer Customer,
) (fees []contract.HookFee, known bool, err error) {
	calls = slices.DeleteFunc(slices.Clone(calls), func(call contract.HookCall) bool {
		return call.Hook != contract.HookFees || call.Role != contract.RolePayer || call.QuotedFee == "0"
	})
	run, err := Preview(ctx, evaluate, calls, terms, contract.RolePayer, payer)
	if _, isMissing := errors.AsType[*BindingError](err); isMissing {
		return nil, false, nil
	}
	return run.AllFees(), run.Outcome == contract.Done, err
}

// Preview runs one side's hooks for a payment that has not started, up to the first process. It stores nothing.
func Preview(
	ctx context.Context, evaluate Evaluate, calls []contract.HookCall, terms payment.Terms, role string, own Customer,
) (contract.HookRun, error) {
	request, err := own.request(calls, terms, role)
	if err != nil {
		return contract.HookRun{}, err
	}
	return Run(ctx, evaluate, own.listed, request)
}

func (c Customer) listed(string) []string { return c.Listed }

// request returns what hooks learn of a payment that has not started, if the customer has a role in it.
func (c Customer) request(calls []contract.HookCall, terms payment.Terms, role string) (r contract.HookRequest, err error) {
	r = contract.HookRequest{Hooks: calls, Origin: payment.OriginFor(terms, terms.Owner())}
	if c.Attributes != nil {
		r.AccountAttributes = map[string]map[string]string{role: c.Attributes}
	}
	legs := map[string]payment.Leg{role: {Account: c.Account, Name: c.Name}}
	r.Payment, err = json.Marshal(inputOf(terms, legs[contract.RolePayer], legs[contract.RolePayee]))
	return r, err
}
