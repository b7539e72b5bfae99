package payments

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// FailedStart is the request of [Kinds.PayAgain].
type FailedStart struct {
	Reason  string `json:"reason"`
	Payment string `json:"-"`
}

// PayAgain repeats a failed payment that a flow, a hook or an agreement has started. Each can be repeated once.
func (k *Kinds) PayAgain() action.Kind[FailedStart] {
	return action.Kind[FailedStart]{
		Rules: action.Rules{
			Name: contract.ActionPayAgain, Needs: auth.Money, Approval: action.Always, Restore: action.WithItsPayment, Moves: action.Money,
		},
		Plan: func(ctx context.Context, _ action.Caller, r FailedStart) (action.Plan, error) {
			failed, err := k.Store.Transfer(ctx, r.Payment)
			if err != nil {
				return action.Plan{}, err
			}
			terms := failed.Payment.Terms
			target := contract.ActionTarget{TransactionID: terms.TransactionID, Tenant: terms.Owner(), Instance: failed.InstanceKey}
			return action.Plan{Reason: r.Reason, Targets: []contract.ActionTarget{target}}, nil
		},
		Effect: k.againEffect,
		Run:    k.payAgain,
	}
}

func (k *Kinds) againEffect(ctx context.Context, a contract.OperatorAction) (e action.Effect, _ error) {
	if k.Intake == nil {
		return e, errNoTenants
	}
	stored, err := k.Store.Transfer(ctx, a.Targets[0].TransactionID)
	if err != nil {
		return e, err
	}
	failed := stored.Payment
	if err := starts.CheckAgain(failed); err != nil {
		return e, action.Conflict("order a new payment if the money is owed", "%v", err)
	}
	tenant := failed.Terms.Owner()
	again := sdk.OnceKey{Tenant: tenant, API: journal.APITransfer, Key: starts.AgainID(tenant, failed.Terms.TransactionID)}
	if _, err = k.Store.Transfer(ctx, again.Key); errors.Is(err, ops.ErrNotFound) { // The store lags, and the engine forgets.
		_, err = k.Client.Lookup(ctx, again)
	}
	switch {
	case err == nil:
		return e, action.Conflict("see that payment", "the payment %s has repeated it already", again.Key)
	case !errors.Is(err, sdk.ErrNotFound):
		return e, err
	}
	amount, err := parseAmount(failed.Terms.Amount)
	e = action.Describe("%s has failed with %s, and is paid again as a separate payment, which takes at most %s with its fees",
		amount, failed.Status().Code, failed.Terms.Start.MaxDebit)
	e.Move(action.PartyOf(failed.Leg(payment.PayerLeg)), action.PartyOf(failed.Leg(payment.PayeeLeg)), amount)
	if !failed.Terms.IsGranted() { // The hub cannot tell whether a start with another name has made up for it.
		e.Warn(contract.EffectWarning{Code: "may-be-made-up"}, "; check that its process has not paid it under another name")
	}
	return e, err
}

func (k *Kinds) payAgain(ctx context.Context, _ contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	failed, err := k.Store.Transfer(ctx, t.TransactionID)
	if err != nil {
		return contract.ActionItem{}, err
	}
	service := starts.Service{Client: k.Client, Orders: k.Intake, Counter: starts.NewCounter(k.Client)}
	return awaitPayment(ctx, func(ctx context.Context) (string, contract.Status, error) {
		again, err := service.Again(ctx, failed.Payment)
		if rejected, isRejected := errors.AsType[*starts.RejectedError](err); isRejected {
			return "", contract.Status{State: contract.Aborted, Code: rejected.Code, Reason: rejected.Reason}, nil
		}
		if err != nil {
			return "", contract.Status{}, err
		}
		return again.Terms.TransactionID, again.Status(), nil
	})
}
