package hooks

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Evaluate evaluates a decision. failure is set if the decision is deployed but cannot be evaluated for these variables.
type Evaluate func(ctx context.Context, decision string, variables []byte) (output []byte, failure string, err error)

// Run continues a payment's hooks until one is a process, one rejects the payment, or none is left. It has no side effects but the
// evaluations, so it may be repeated.
func Run(ctx context.Context, evaluate Evaluate, listed Attributes, r contract.HookRequest) (contract.HookRun, error) {
	amount, err := amountOf(r)
	if err != nil {
		return contract.HookRun{}, err
	}
	run := contract.HookRun{Index: r.Run.Index, HookFee: r.Run.HookFee, PayeeFee: r.Run.PayeeFee, Fees: slices.Clone(r.Run.Fees)}
	called := r.Run
	for ; run.Index < len(r.Hooks); run.Index++ {
		call, output, failure := r.Hooks[run.Index], []byte(r.Output), ""
		r.Run = run // The hook reads the fees so far.
		switch {
		case call.Decision != "":
			output, failure, err = decide(ctx, evaluate, listed, call, r, amount)
			if status.Code(err) == codes.NotFound {
				err = &BindingError{NotDeployed(call)}
			}
			if err != nil {
				return run, err
			}
		case called.Process == "" || run.Index > called.Index: // not called yet
			run.Process, run.Role, run.Origin = call.Process, call.Role, originFor(call, r)
			if attributes := r.AccountAttributes[call.Role]; attributes != nil {
				run.AccountAttributes = &attributes
			}
			if call.StrictProcess {
				run.StrictInput, err = strictInput(listed, call, r)
			}
			return run, err
		}
		var fee contract.HookFee
		rejection := apply(call, output, failure, amount, &fee)
		if err := addFee(&run, call, fee); err != nil && rejection.Code == "" {
			rejection = hookFailed(call, err)
		}
		if rejection.Code != "" {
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

// addFee keeps a hook's fee, if it has one.
func addFee(run *contract.HookRun, call contract.HookCall, fee contract.HookFee) error {
	switch {
	case fee.Fee.Value == "":
	case !call.Legs && run.Fee.Value != "":
		return errors.New("it returned a second fee, which needs a flow with legs")
	case call.Role == contract.RolePayee:
		run.PayeeFee = fee
	case call.FeeID == "" || !call.Legs:
		run.HookFee = fee
	default:
		run.Fees = append(run.Fees, fee)
	}
	return nil
}

// Digest identifies a list of hooks. It is empty if the list is.
func Digest(calls []contract.HookCall) string {
	if len(calls) == 0 {
		return ""
	}
	calls = slices.Clone(calls)
	for i := range calls { // A node of the previous release does not know these fields, and must get the same digest.
		calls[i].MaxFee, calls[i].OnlyFeeIDs = money.FeeBound{}, false
	}
	text, _ := json.Marshal(calls) // they have only strings and booleans
	sum := sha256.Sum256(text)
	return fmt.Sprintf("%.12x", sum[:])
}

func amountOf(r contract.HookRequest) (contract.Amount, error) {
	var terms struct {
		Amount contract.Amount `json:"amount"`
	}
	if err := json.Unmarshal(r.Payment, &terms); err != nil {
		return contract.Amount{}, fmt.Errorf("the variable payment is not valid: %w", err)
	}
	return terms.Amount, nil
}

// decide evaluates a hook's decision for each of its inputs, until one is not allowed.
func decide(
	ctx context.Context, evaluate Evaluate, listed Attributes, call contract.HookCall, r contract.HookRequest, amount contract.Amount,
) (output []byte, failure string, err error) {
	inputs, err := decisionInputs(listed, call, r, amount)
	if err != nil {
		return nil, "", err
	}
	for _, input := range inputs {
		output, failure, err = evaluate(ctx, call.Decision, input)
		if err != nil || apply(call, output, failure, amount, &contract.HookFee{}).Code != "" {
			break
		}
	}
	return output, failure, err
}

// result is what a hook returns.
type result struct {
	Allowed      *bool       `json:"allowed"`
	Fee          json.Number `json:"fee"`
	FeeBearer    string      `json:"feeBearer"`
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
		r.Fee = cmp.Or(json.Number(call.QuotedFee), r.Fee)
		err = setFee(call, r, amount, fee)
	}
	if err != nil {
		return hookFailed(call, err)
	}
	return contract.Result{}
}

func hookFailed(call contract.HookCall, cause error) contract.Result {
	reason := fmt.Sprintf("the %s hook %q failed: %s", call.Hook, call.Process+call.Decision, cause)
	return contract.Result{Code: contract.CodeHookFailed, Reason: reason}
}

// parse reads an object, or the bare value that a decision with one output has: a boolean is allowed, and a number is the fee.
func parse(call contract.HookCall, output []byte) (r result, err error) {
	if json.Unmarshal(output, &r.Allowed) != nil {
		if r = (result{}); json.Unmarshal(output, &r.Fee) != nil && json.Unmarshal(output, &r) != nil {
			return r, errors.New("allowed must be true or false, fee a number, and feeBearer, errorCode and errorMessage strings")
		}
	}
	if call.Strict && call.Decision != "" && bytes.HasPrefix(output, []byte("{")) {
		d := json.NewDecoder(bytes.NewReader(output))
		d.DisallowUnknownFields()
		if err := d.Decode(&result{}); err != nil {
			return r, fmt.Errorf("its outputs must be named allowed, fee, feeBearer, errorCode or errorMessage (%w)", err)
		}
	}
	switch {
	case call.Strict && call.Hook == contract.HookScreening && r.Fee != "":
		return r, errors.New("it returned a fee, which only a fees hook can charge")
	case r.Allowed == nil && call.Hook == contract.HookScreening:
		return r, errors.New("it did not return allowed")
	case r.Allowed == nil && r.Fee == "":
		return r, errors.New("it returned neither allowed nor fee")
	}
	return r, nil
}

// setFee rounds a hook's fee by its tenant's rule. The payer bears the fee of its own hook unless that says otherwise.
func setFee(call contract.HookCall, r result, amount contract.Amount, into *contract.HookFee) error {
	if r.Fee == "" {
		return nil
	}
	fee, err := money.Round(string(r.Fee), amount.Currency, money.Rounding(call.Rounding))
	if err != nil {
		return fmt.Errorf("its fee is not a valid amount: %w", err)
	}
	if fee.Minor == 0 {
		return nil
	}
	ofPayee := call.Role == contract.RolePayee
	switch {
	case r.FeeBearer != "" && r.FeeBearer != "PAYER" && r.FeeBearer != "PAYEE":
		return errors.New("its feeBearer is neither PAYER nor PAYEE")
	case ofPayee && r.FeeBearer == "PAYER":
		return errors.New("the payee's hook cannot charge the payer")
	case (ofPayee || r.FeeBearer == "PAYEE") && !call.Legs:
		return errors.New("it returned a fee for the payee, which needs a flow with legs")
	case call.FeeAccount == "":
		return fmt.Errorf("it returned a fee, but neither fees.accounts.%s nor hooks.payer.feeAccount is set, "+
			"or its entry's own accounts lack that currency", amount.Currency)
	}
	total, err := money.Parse(amount.Value, amount.Currency)
	if err == nil {
		_, err = total.Add(fee) // the sum must be an amount too
	}
	if most := call.MaxFee.Of(total); err == nil && call.MaxFee.Percent > 0 && fee.Minor > most.Minor {
		return payment.FeesAboveBound(fee)
	}
	*into = contract.HookFee{ID: call.FeeID, Tenant: call.Tenant, Account: call.FeeAccount, Fee: payment.Wire(fee)}
	if ofPayee || r.FeeBearer == "PAYEE" {
		into.Bearer = "PAYEE"
	}
	return err
}
