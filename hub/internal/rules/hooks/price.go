package hooks

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Payer is what the lookup of a payer gives its tenant's hooks.
type Payer struct {
	Account, Name string
	// Listed names the attributes that the tenant's hooks may read, and Attributes has those that the account has.
	Listed     []string
	Attributes map[string]string
}

// Price runs the payer's fees hooks for a payment that has not started. known is false if a hook is a process, which may have side
// effects, or if it does not accept the payment. The payment then costs at most its bound.
func Price(
	ctx context.Context, evaluate Evaluate, calls []contract.HookCall, terms payment.Terms, payer Payer,
) (fees []contract.HookFee, known bool, err error) {
	request := contract.HookRequest{Origin: payment.OriginFor(terms, terms.Owner())}
	for _, call := range calls {
		if call.Hook == contract.HookFees && call.Role == contract.RolePayer && call.QuotedFee != "0" {
			request.Hooks = append(request.Hooks, call)
		}
	}
	if len(request.Hooks) == 0 {
		return nil, true, nil
	}
	if payer.Attributes != nil {
		request.AccountAttributes = map[string]map[string]string{contract.RolePayer: payer.Attributes}
	}
	input := inputOf(terms, payment.Leg{Account: payer.Account, Name: payer.Name}, payment.Leg{})
	if request.Payment, err = json.Marshal(input); err != nil {
		return nil, false, err
	}
	run, err := Run(ctx, evaluate, func(string) []string { return payer.Listed }, request)
	if _, isMissing := errors.AsType[*BindingError](err); isMissing {
		return nil, false, nil
	}
	return run.AllFees(), run.Outcome == contract.Done, err
}
