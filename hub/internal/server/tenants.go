package server

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// schemeFlows are the default payment flows, by scheme.
var schemeFlows = map[string]string{
	tenant.SchemeLocal:    contract.PaymentBetweenAccounts,
	tenant.SchemeMojaloop: contract.PaymentPayout,
}

// tenantsOf applies the defaults and returns the directory.
func tenantsOf(n *node, configured []config.Tenant) (*tenant.Directory, error) {
	list := make([]tenant.Tenant, len(configured))
	for i, t := range configured {
		bound, err := hooksOf(t)
		if err != nil {
			return nil, fmt.Errorf("tenant %q: %w", t.ID, err)
		}
		own, pins, err := t.BoundFlows()
		if err != nil {
			return nil, fmt.Errorf("tenant %q: %w", t.ID, err)
		}
		purposes := slices.Sorted(maps.Keys(own))
		named, bindsTransfer := own[tenant.PurposeTransfer]
		delete(own, tenant.PurposeTransfer)
		scheme := cmp.Or(t.Scheme, tenant.SchemeLocal)
		list[i] = tenant.Tenant{
			ID: t.ID, Scheme: scheme, Flow: schemeFlows[scheme], Flows: own, DefaultPayee: t.DefaultPayee,
			AccountSystem: cmp.Or(t.AccountSystem.Kind, "ledger"), ConflictStatus: t.ConflictStatus, LatePolicy: contract.LatePolicy(t.LatePolicy),
			SignatureMode: t.Signature.Mode, SignatureKey: t.Signature.Key, SignKey: t.Signature.SignKey,
			CallbackHosts: t.Callbacks.Hosts, CallbackPrivate: t.Callbacks.Private || n.IsSandbox(),
			CallbackMethod: t.Callbacks.Method, Times: timesOf(t),
			Rails: railIDs(t), Routes: routesOf(t), Limited: len(t.PayerLimits) > 0, Hooks: bound, Pins: pins,
			Fees: feesOf(t.Fees), Checks: checksOf(t), Country: t.Country, Systems: systemsOf(t), CollectionKeys: t.CollectionKeys,
			CollectionRepeats: t.CollectionRepeats, Bound: purposes, Jobs: t.Declarations(), PaymentHubEE: dialectOf(t),
		}
		if err := checkCodes(t); err != nil {
			return nil, fmt.Errorf("tenant %q: %w", t.ID, err)
		}
		list[i].Flows = withStandard(own, tenant.PurposeAccountValidation, flows.AccountValidation)
		list[i].Flows = withStandard(list[i].Flows, tenant.PurposeRefund, flows.Refund)
		if scheme == tenant.SchemeLocal {
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposeTransactionRequest, flows.RequestToPay)
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposePartyRegistration, flows.PartyRegistration)
		}
		if scheme == tenant.SchemeMojaloop {
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposeTransactionRequest, flows.MojaloopRequestToPay)
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposePartyRegistration, flows.MojaloopRegistration)
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposeBulkRegistration, flows.MojaloopRegistrations)
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposePartyRemoval, flows.MojaloopRemoval)
			list[i].Flows = withStandard(list[i].Flows, tenant.PurposePartyHolder, flows.MojaloopHolder)
			if !usesPheeFlows(t) {
				list[i].Flows = withStandard(list[i].Flows, tenant.PurposeIncomingTransfer, contract.PaymentCollection)
			}
		}
		if bindsTransfer {
			list[i].Flow = tenant.Expand(named, t.ID)
		}
		withoutSuccessor(&list[i], t)
	}
	if n.dev || n.options.mocks != nil {
		pairSamples(list)
	}
	return tenant.New(list...)
}

// pairSamples states the default payees of the two sample tenants of payhub dev and of scenarios, whose customers pay each other.
func pairSamples(list []tenant.Tenant) {
	other := map[string]string{"greenbank": "bluebank", "bluebank": "greenbank"}
	isOwn := func(t tenant.Tenant) bool { return other[t.ID] == "" || t.Scheme != tenant.SchemeLocal }
	if len(list) != len(other) || slices.ContainsFunc(list, isOwn) {
		return
	}
	for i, t := range list {
		list[i].DefaultPayee = cmp.Or(t.DefaultPayee, other[t.ID])
	}
}

// timesOf returns a tenant's timeouts.
func timesOf(t config.Tenant) contract.Times {
	return contract.Times{
		Answer: contract.Span(t.Times.AnswerTime), Consent: contract.Span(t.Times.ConsentTime), Repeat: contract.Span(t.Times.RepeatTime),
		Agree: contract.Span(t.Times.AgreeTime), Party: contract.Seconds(t.Times.PartyTimeout), Quote: contract.Seconds(t.Times.QuoteTimeout),
		Exchange: contract.Seconds(t.Times.ExchangeTimeout), Request: contract.Seconds(t.Times.RequestTimeout),
		Transfer: contract.Seconds(t.Times.TransferTimeout), Patch: contract.Seconds(t.Times.PatchTimeout),
		Expiry: contract.Seconds(t.Mojaloop.Expiry), Grace: contract.Seconds(t.Times.Grace),
		Authorization: contract.Seconds(t.Times.AuthorizationTimeout), Entry: contract.Seconds(t.Times.EntryTimeout),
	}
}

// withStandard adds the built-in flow of a purpose, unless the tenant binds its own.
func withStandard(own map[string]string, purpose, flow string) map[string]string {
	all := map[string]string{purpose: flow}
	maps.Copy(all, own)
	return all
}

func tenantIDs(tenants []config.Tenant) (ids []string) {
	for _, t := range tenants {
		ids = append(ids, t.ID)
	}
	return ids
}

func feesOf(f config.Fees) tenant.Fees {
	return tenant.Fees{
		Accounts: f.Accounts, Rounding: money.Rounding(f.Rounding), Refundable: f.Refundable, MaxPercent: f.MaxPercent, MaxFlat: f.MaxFlat,
		RefundableByLimitedKeys: f.RefundableByLimitedKeys,
	}
}

func checksOf(t config.Tenant) tenant.Checks {
	checks := tenant.Checks{ReservedSuspense: t.SuspenseAccounts, AccountAttributes: AccountAttributes(t)}
	for _, band := range t.Checks.ExchangeRates {
		checks.ExchangeRates = append(checks.ExchangeRates, money.RateBand(band))
	}
	return checks
}

// checkCodes validates the countries and currencies that a tenant's settings name.
func checkCodes(t config.Tenant) error {
	if t.Country != "" && !partyid.IsCountry(t.Country) {
		return fmt.Errorf("country is %q: must be two capital letters of ISO 3166-1, such as KE", t.Country)
	}
	return cmp.Or(checkCurrencies("suspenseAccounts", t.SuspenseAccounts), checkCurrencies("loanCentsAccounts", t.LoanCentsAccounts))
}

// checkCurrencies rejects a setting of accounts with a key that is no currency.
func checkCurrencies(setting string, accounts map[string]string) error {
	for currency := range accounts {
		if _, err := money.ParseCurrency(currency); err != nil {
			return fmt.Errorf("%s: %w", setting, err)
		}
	}
	return nil
}
