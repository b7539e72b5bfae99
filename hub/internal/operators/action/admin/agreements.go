package admin

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/entry"
)

// activeAgreements returns one more of a creator's agreements than an action can stop, if there are that many.
func (k *Kinds) activeAgreements(ctx context.Context, tenant, creator string) (all []Leftover, _ error) {
	filter := ops.AgreementFilter{Tenant: tenant, CreatedBy: creator, OnlyActive: true}
	for page, more := (ops.Page{Limit: 200}), true; more && len(all) <= action.MaxTargets; more = page.After != "" {
		found, err := k.Actions.Store.Agreements(ctx, filter, page)
		if err != nil {
			return nil, err
		}
		for _, a := range found.Items {
			all = append(all, Leftover{
				Kind: "agreement", ID: a.Agreement.ID, Detail: a.Process + ", active", State: "active", Name: a.Process,
				target: contract.ActionTarget{Tenant: tenant, Instance: a.InstanceKey},
			})
		}
		page.After = found.Next
	}
	return all, nil
}

// cancelAgreement checks the instance again, because a restored cluster gives the keys of lost instances to others.
func (k *Kinds) cancelAgreement(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	view, err := k.Orders.Engine.LookupInstance(ctx, t.Instance)
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return contract.ActionItem{}, err
	}
	if s, found := entry.AgreementIn(view); !found || s.Tenant != t.Tenant || s.Agreement.CreatedBy != a.Reference {
		return action.Failed("the engine no longer has the agreement").Stating(contract.Fact{Code: "agreement-gone"}), nil
	}
	switch state, err := k.Orders.Agreements.Cancel(ctx, view); {
	case err != nil:
		return contract.ActionItem{}, err
	case state == contract.AgreementCompleted:
		return action.Failed("the agreement has been completed").Stating(contract.Fact{Code: "ended-before-stop"}), nil
	}
	const cancelled = "the agreement is cancelled; payments that it has started continue"
	return action.Succeeded(cancelled).Stating(contract.Fact{Code: "agreement-cancelled"}), nil
}
