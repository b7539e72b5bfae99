package action

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/auth"
)

// Kind declares one kind of action, whose request has the type R. [Service.Register] rejects a kind that lacks a required field.
type Kind[R any] struct {
	Rules
	// Plan validates a request, and resolves it into what the action stores.
	Plan func(context.Context, Caller, R) (Plan, error)
	// Effect says what a planned action would do now, or rejects it. It is called for the request, and again after an approval.
	Effect func(context.Context, contract.OperatorAction) (Effect, error)
	// Run executes the action on one target. It must be idempotent. A transient error repeats it, and any other fails the target.
	Run RunFunc

	// Price completes an effect with the fees and balances that cost calls to find. It is optional. It is called only if a user reads the
	// effect: for a preview and its confirmation, and for an approver. It must add no movement or warning.
	Price func(context.Context, contract.OperatorAction, *Effect) error
	// Inputs is for a kind whose request only the operator can complete. It checks what does not depend on the missing fields, and
	// returns their names. It is optional.
	Inputs func(context.Context, R) ([]string, error)
	// Outline is the part of the plan that does not depend on the missing fields. With it, such an offer gets the checks of the tenant,
	// the approval and a pending request. It is optional.
	Outline func(context.Context, R) (Plan, error)
	// Submitted is called each time that a request has been stored or repeated. It is optional.
	Submitted func(context.Context, contract.OperatorAction) error
}

// RunFunc is the Run of a [Kind].
type RunFunc func(context.Context, contract.OperatorAction, contract.ActionTarget) (contract.ActionItem, error)

// Rules are the safeguards of a kind.
type Rules struct {
	Name     contract.ActionKind `json:"kind"`
	Needs    auth.Action         `json:"permission"`
	Approval ApprovalRule        `json:"approval"`
	Restore  RestoreRule         `json:"restore"`
	Moves    MoneyRule           `json:"moves"`

	// ListedWith is another kind whose entry in operations.fourEyes covers this one too. It is optional.
	ListedWith contract.ActionKind `json:"-"`
	// Interruptible lets an operator suspend or cancel an action between its targets.
	Interruptible bool `json:"-"`
	// HasRows lets the approver leave rows out.
	HasRows bool `json:"-"`
}

// ApprovalRule says when an action waits for a second user.
type ApprovalRule string

// The approval rules.
const (
	Always            ApprovalRule = "always"
	UnderMakerChecker ApprovalRule = "maker-checker" // if operations.fourEyes lists any kind
	IfListed          ApprovalRule = "if-listed"     // if operations.fourEyes lists this kind
)

// RestoreRule says what becomes of an action that was done after the last backup, when the hub is restored.
type RestoreRule string

// The restore rules.
const (
	WithItsPayment RestoreRule = "with-its-payment" // the recovery brings back the payments that it has changed
	Reapplied      RestoreRule = "reapplied"        // the recovery applies it again
	Unaffected     RestoreRule = "unaffected"       // a restore does not undo it
	Lost           RestoreRule = "lost"             // the recovery lists it, so that an operator can repeat it
)

// MoneyRule declares whether an action can move a customer's money.
type MoneyRule string

// The money rules.
const (
	Money   MoneyRule = "money"
	NoMoney MoneyRule = "nothing"
)

// Plan is a validated request.
type Plan struct {
	Reason  string
	Targets []contract.ActionTarget
	Details contract.ActionDetails
	// Approval makes this request wait for a second user, whatever the kind's rule says.
	Approval bool
	// AnyTenant is true if the action can reach beyond the tenants of its targets.
	AnyTenant bool
	// MayBeEmpty allows an action without targets, as the engine's batch operations do.
	MayBeEmpty bool
}

// Request is a request to one kind.
type Request struct {
	Kind contract.ActionKind
	Plan func(context.Context, Caller) (Plan, error)

	inputs  func(context.Context) ([]string, error)
	outline func(context.Context) (Plan, error)
}

// With returns a request to the kind.
func (k Kind[R]) With(r R) Request {
	request := Request{Kind: k.Name, Plan: func(ctx context.Context, caller Caller) (Plan, error) { return k.Plan(ctx, caller, r) }}
	if k.Inputs != nil {
		request.inputs = func(ctx context.Context) ([]string, error) { return k.Inputs(ctx, r) }
	}
	if k.Outline != nil {
		request.outline = func(ctx context.Context) (Plan, error) { return k.Outline(ctx, r) }
	}
	return request
}

// Declaration is a [Kind] of any request type.
type Declaration interface {
	declare() declared
}

// declared is what the service needs of a kind once a request is planned.
type declared struct {
	Rules
	plans     bool
	effect    func(context.Context, contract.OperatorAction) (Effect, error)
	price     func(context.Context, contract.OperatorAction, *Effect) error
	run       RunFunc
	submitted func(context.Context, contract.OperatorAction) error
}

func (k Kind[R]) declare() declared {
	return declared{Rules: k.Rules, plans: k.Plan != nil, effect: k.Effect, price: k.Price, run: k.Run, submitted: k.Submitted}
}

// check returns an error for each required field that the kind lacks.
func (k declared) check() error {
	var missing []error
	require := func(field string, present bool) {
		if !present {
			missing = append(missing, fmt.Errorf("the action kind %q has no %s", k.Name, field))
		}
	}
	require("Name", k.Name != "")
	require("Needs", k.Needs != "")
	require("Approval", k.Approval != "")
	require("Restore", k.Restore != "")
	require("Moves", k.Moves != "")
	require("Plan", k.plans)
	require("Effect", k.effect != nil)
	require("Run", k.run != nil)
	return errors.Join(missing...)
}

// Succeeded is the result of a target that is done.
func Succeeded(format string, args ...any) contract.ActionItem {
	return contract.ActionItem{Done: true, Detail: fmt.Sprintf(format, args...), Fact: contract.Fact{Code: "done"}}
}

// Failed is the result of a target that could not be done.
func Failed(format string, args ...any) contract.ActionItem {
	return contract.ActionItem{Detail: fmt.Sprintf(format, args...), Fact: contract.Fact{Code: "failed"}}
}

// Gone marks the result of a target that the engine does not know, or no longer knows.
func Gone(item contract.ActionItem) contract.ActionItem {
	item.Gone = true
	return item
}
