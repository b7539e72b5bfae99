package server

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/phee"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/upgrade"
)

// retiredPurposes are those that a retired flow served by default.
var retiredPurposes = []string{tenant.PurposeTransfer, tenant.PurposeIncomingTransfer, tenant.PurposeGSMATransfer, tenant.PurposeCollection}

// requireBinding returns [intake.Starter.RequireBinding].
func requireBinding(h *Host) func(context.Context, tenant.Tenant, string) error {
	client := cmp.Or(h.workers.polling, h.Client)
	retired := &upgrade.RetiredFlows{
		Lookup: client.Lookup,
		Latest: func(ctx context.Context, ids ...string) ([]*enginepb.LatestProcess, error) {
			return sdk.LatestProcesses(ctx, client, ids...)
		},
	}
	h.poll(upgrade.RefreshInterval, func(ctx context.Context) {
		if err := retired.Refresh(ctx); err != nil {
			h.log.Debug("the deployed flows cannot be read", "error", err)
		}
	})
	isUnserved := func(t tenant.Tenant) bool { return t.AccountSystem.Kind == "" && t.AccountSystem.URL == "" }
	hasUnserved := slices.ContainsFunc(h.Hub.Tenants, isUnserved)
	check := func(ctx context.Context, t tenant.Tenant, purpose string) error {
		d := upgrade.FormerDefault{Tenant: t.ID, Scheme: t.Scheme, Purpose: purpose, ChoseLegs: h.Retired[upgrade.DefaultFlows] != ""}
		d.Flow, d.Instead = formerDefault(t, purpose)
		d.ByRoles = !hasAccountSystems(h) && (hasUnserved || t.Scheme == tenant.SchemeMojaloop)
		switch flow, _ := t.FlowFor(purpose); {
		case t.Binds(purpose), d.Flow == "":
			return nil
		case flow == d.Flow:
			return &upgrade.UnboundError{FormerDefault: d, Cause: "its settings need " + d.Flow + ", which is no longer built in"}
		case purpose == tenant.PurposeCollection:
			return nil
		}
		return retired.Check(ctx, d)
	}
	return func(ctx context.Context, t tenant.Tenant, purpose string) error {
		err := check(ctx, t, purpose)
		if unbound, is := errors.AsType[*upgrade.UnboundError](err); is {
			return &hooks.BindingError{Reason: unbound.Error()}
		}
		return err
	}
}

// formerDefault returns the retired flow of a tenant's purpose, and how to pay with legs instead. Both are empty if there was none.
func formerDefault(t tenant.Tenant, purpose string) (retired, instead string) {
	bind := func(flow string) string { return "bind " + flow + " there" }
	switch {
	case purpose == tenant.PurposeTransfer && t.Scheme == tenant.SchemeMojaloop:
		return flows.MojaloopTransfer, bind(contract.PaymentPayout)
	case purpose == tenant.PurposeTransfer:
		return flows.LocalTransfer, bind(contract.PaymentBetweenAccounts)
	case purpose == tenant.PurposeIncomingTransfer && t.Scheme == tenant.SchemeMojaloop && !t.UsesPheeFlows():
		return flows.MojaloopIncomingTransfer, bind(contract.PaymentCollection)
	case purpose == tenant.PurposeGSMATransfer:
		return flows.GSMATransfer, "add a rail of the kind gsma, and " + bind(contract.PaymentPayout)
	case purpose == tenant.PurposeCollection:
		return phee.MobileCollections, "replace the key mpesa with a rail of that kind"
	}
	return "", ""
}
