package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// Evaluate evaluates a decision. failure is set if the decision is deployed but cannot be evaluated for these variables.
type Evaluate func(ctx context.Context, decision string, variables []byte) (output []byte, failure string, err error)

// Run continues a payment's hooks until one is a process, one rejects the payment, or none is left. It has no side effects but the
// evaluations, so it may be repeated.
func Run(ctx context.Context, evaluate Evaluate, r contract.HookRequest) (contract.HookRun, error) {
	var terms struct {
		Amount contract.Amount `json:"amount"`
	}
	if err := json.Unmarshal(r.Payment, &terms); err != nil {
		return contract.HookRun{}, fmt.Errorf("the variable payment is not valid: %w", err)
	}
	run := contract.HookRun{Index: r.Run.Index, HookFee: r.Run.HookFee}
	for ; run.Index < len(r.Hooks); run.Index++ {
		call, output, failure := r.Hooks[run.Index], []byte(r.Output), ""
		switch {
		case call.Decision != "":
			input, err := json.Marshal(map[string]any{"payment": r.Payment, "role": call.Role})
			if err == nil {
				output, failure, err = evaluate(ctx, call.Decision, input)
			}
			if status.Code(err) == codes.NotFound {
				err = &BindingError{NotDeployed(call)}
			}
			if err != nil {
				return run, err
			}
		case r.Run.Process == "" || run.Index > r.Run.Index: // not called yet
			run.Process, run.Role = call.Process, call.Role
			return run, nil
		}
		if rejection := apply(call, output, failure, terms.Amount, &run.HookFee); rejection.Code != "" {
			if call.Confidential && rejection.Code != contract.CodeHookFailed {
				rejection = contract.Result{Code: contract.CodePayeeRejected, Reason: "the payee's institution rejected the payment"}
			}
			rejection.Outcome = contract.Rejected
			return contract.HookRun{Result: rejection, Index: run.Index}, nil
		}
	}
	run.Outcome = contract.Done
	return run, nil
}

// result is what a hook returns.
type result struct {
	Allowed      *bool       `json:"allowed"`
	Fee          json.Number `json:"fee"`
	ErrorCode    string      `json:"errorCode"`
	ErrorMessage string      `json:"errorMessage"`
}

// apply validates a hook's output and sets the fee. It returns a code if the payment must not go on, also for an invalid output.
func apply(call contract.HookCall, output []byte, failure string, amount contract.Amount, fee *contract.HookFee) contract.Result {
	r, err := parse(call, output)
	if failure != "" {
		err = errors.New("its evaluation failed: " + failure)
	}
	if err == nil && r.Allowed != nil && !*r.Allowed {
		code, reason := contract.CodeScreeningRejected, "the payment did not pass screening"
		if call.Hook == contract.HookFees {
			code, reason = contract.CodeOverLimit, "the payment exceeds a limit"
		}
		return contract.Result{Code: cmp.Or(contract.Code(r.ErrorCode), code), Reason: cmp.Or(r.ErrorMessage, reason)}
	}
	if err == nil && call.Hook == contract.HookFees {
		err = setFee(call, string(r.Fee), amount, fee)
	}
	if err != nil {
		return contract.Result{Code: contract.CodeHookFailed, Reason: fmt.Sprintf("the %s hook %q failed: %s", call.Hook, call.Process+call.Decision, err)}
	}
	return contract.Result{}
}

// parse reads an object, or the bare value that a decision with one output has: a boolean is allowed, and a number is the fee.
func parse(call contract.HookCall, output []byte) (r result, err error) {
	if json.Unmarshal(output, &r.Allowed) != nil {
		if r = (result{}); json.Unmarshal(output, &r.Fee) != nil && json.Unmarshal(output, &r) != nil {
			return r, errors.New("allowed must be true or false, fee a number, and errorCode and errorMessage strings")
		}
	}
	switch {
	case r.Allowed == nil && call.Hook == contract.HookScreening:
		return r, errors.New("it did not return allowed")
	case r.Allowed == nil && r.Fee == "":
		return r, errors.New("it returned neither allowed nor fee")
	}
	return r, nil
}

func setFee(call contract.HookCall, decimal string, amount contract.Amount, into *contract.HookFee) error {
	if strings.Contains(decimal, ".") && !strings.ContainsAny(decimal, "eE") {
		decimal = strings.TrimSuffix(strings.TrimRight(decimal, "0"), ".")
	}
	if decimal == "" || decimal == "0" {
		return nil
	}
	fee, err := money.Parse(decimal, amount.Currency)
	if err != nil {
		return fmt.Errorf("its fee is not a valid amount: %w", err)
	}
	switch {
	case call.Role == contract.RolePayee:
		return errors.New("it returned a fee, but only the payer's hook can charge one")
	case call.FeeAccount == "":
		return errors.New("it returned a fee, but hooks.payer.feeAccount is not set")
	}
	total, err := money.Parse(amount.Value, amount.Currency)
	if err == nil {
		_, err = total.Add(fee) // the sum must be an amount too
	}
	*into = contract.HookFee{Tenant: call.Tenant, Account: call.FeeAccount, Fee: contract.Amount{Value: fee.Decimal(), Currency: amount.Currency}}
	return err
}
