package server

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/payroll"
)

// schemeFlows are the default payment flows, by scheme.
var schemeFlows = map[string]string{
	tenant.SchemeLocal:    flows.LocalTransfer,
	tenant.SchemeMojaloop: "mojaloop-transfer",
}

// tenantsOf applies the defaults and returns the directory. Two tenants of the local scheme, if they are the only ones, are each other's
// default payee.
func tenantsOf(n *node, configured []config.Tenant) (*tenant.Directory, error) {
	if !slices.Contains([]string{"", "legs", "released"}, n.Hub.DefaultFlows) {
		return nil, fmt.Errorf("hub.defaultFlows is %q: use legs or released", n.Hub.DefaultFlows)
	}
	dev, legsAtScheme := n.dev, legsByDefault(n, configured)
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
		named, bindsTransfer := own[tenant.PurposeTransfer]
		delete(own, tenant.PurposeTransfer)
		scheme := cmp.Or(t.Scheme, tenant.SchemeLocal)
		legs := legsAtScheme[scheme] && (scheme == tenant.SchemeLocal || !usesPheeFlows(t))
		list[i] = tenant.Tenant{
			ID: t.ID, Clients: t.Clients, Scheme: scheme, Flow: schemeFlows[scheme], Flows: own, DefaultPayee: t.DefaultPayee,
			AccountSystem: cmp.Or(t.AccountSystem.Kind, "ledger"), ConflictStatus: t.ConflictStatus, LatePolicy: contract.LatePolicy(t.LatePolicy),
			SignatureMode: t.Signature.Mode, SignatureKey: t.Signature.Key, SignKey: t.Signature.SignKey,
			CallbackHosts: t.Callbacks.Hosts, CallbackPrivate: t.Callbacks.Private || dev,
			CallbackMethod: t.Callbacks.Method, Times: timesOf(t), HoldDuplicateBatches: t.DuplicateBatches == "hold",
			PartialRefunds: t.PartialRefunds, Rails: railIDs(t), Routes: routesOf(t), Limited: len(t.PayerLimits) > 0, Hooks: bound, Pins: pins,
			Fees: feesOf(t.Fees), Checks: checksOf(t), Country: t.Country, Systems: systemsOf(t), CollectionKeys: t.CollectionKeys,
			CollectionRepeats: t.CollectionRepeats,
		}
		if err := checkCodes(t); err != nil {
			return nil, fmt.Errorf("tenant %q: %w", t.ID, err)
		}
		list[i].Flows = withStandard(own, tenant.PurposeAccountValidation, flows.AccountValidation)
		list[i].Flows = withStandard(list[i].Flows, tenant.PurposeRefund, flows.Refund)
		list[i].Flows = withMobileFlows(list[i].Flows, t, dev)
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
			if legs {
				list[i].Flows = withStandard(list[i].Flows, tenant.PurposeIncomingTransfer, contract.PaymentCollection)
			}
		}
		if bindsTransfer {
			list[i].Flow = tenant.Expand(named, t.ID)
		} else if legs && scheme == tenant.SchemeLocal {
			list[i].Flow, list[i].FallbackFlow = contract.PaymentBetweenAccounts, flows.LocalTransfer
		} else if legs {
			list[i].Flow, list[i].FallbackFlow = contract.PaymentPayout, flows.MojaloopTransfer
		} else if n.Hub.DefaultFlows == "" && !usesPheeFlows(t) {
			list[i].FallbackFlow = list[i].Flow // it binds no flow, so its stored model decides
		}
	}
	if len(list) == 2 && list[0].Scheme == tenant.SchemeLocal && list[1].Scheme == tenant.SchemeLocal {
		list[0].DefaultPayee, list[1].DefaultPayee = cmp.Or(list[0].DefaultPayee, list[1].ID), cmp.Or(list[1].DefaultPayee, list[0].ID)
	}
	return tenant.New(list...)
}

func withMobileFlows(own map[string]string, t config.Tenant, dev bool) map[string]string {
	if dev || t.GSMA.URL != "" {
		own = withStandard(own, tenant.PurposeGSMATransfer, flows.GSMATransfer)
	}
	if dev || t.MPESA.URL != "" {
		own = withStandard(own, tenant.PurposeCollection, "mobile-{scheme}-collection")
	}
	return own
}

// legsByDefault reports, for each scheme, whether a tenant that binds no flow gets those with legs. Without the setting it keeps the
// released flows where the change would break its installation.
func legsByDefault(n *node, configured []config.Tenant) map[string]bool {
	if n.Hub.DefaultFlows != "" {
		legs := n.Hub.DefaultFlows == "legs"
		return map[string]bool{tenant.SchemeLocal: legs, tenant.SchemeMojaloop: legs}
	}
	executes := n.dev || n.HasRole("connectors")
	unserved := func(t config.Tenant) bool { return t.AccountSystem.Kind == "" && t.AccountSystem.URL == "" }
	if !executes && slices.ContainsFunc(configured, unserved) { // outside workers may serve the released flows' jobs
		return nil
	}
	models, err := startupFlows(n)
	replaced := func(processID string) bool {
		released, _ := flows.Find(processID)
		return err == nil && !slices.ContainsFunc(models, func(r sdk.Resource) bool { return bytes.Equal(r.Content, released.BPMN()) })
	}
	return map[string]bool{
		tenant.SchemeLocal: !slices.ContainsFunc(supersededFlows[tenant.SchemeLocal], replaced),
		// With the released flows only the role hub calls the switch, so separate connectors may lack the scheme's keys.
		tenant.SchemeMojaloop: executes && !slices.ContainsFunc(supersededFlows[tenant.SchemeMojaloop], replaced),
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

// perTenant opens a client for each tenant and returns their lookup. T is an interface, and open returns nil for a tenant without one.
func perTenant[T any](tenants []config.Tenant, open func(config.Tenant) (T, error)) (func(tenant string) (T, bool), error) {
	clients := map[string]T{}
	for _, t := range tenants {
		client, err := open(t)
		if err != nil {
			return nil, tenantFailure(t.ID, err)
		}
		clients[t.ID] = client
	}
	return func(tenant string) (T, bool) { return clients[tenant], any(clients[tenant]) != nil }, nil
}

func tenantFailure(id string, err error) error {
	return failed("start", "hub.tenants: "+id+": "+err.Error(), "")
}

func feesOf(f config.Fees) tenant.Fees {
	return tenant.Fees{
		Accounts: f.Accounts, Rounding: money.Rounding(f.Rounding), Refundable: f.Refundable, MaxPercent: f.MaxPercent, MaxFlat: f.MaxFlat,
		RefundableByLimitedKeys: f.RefundableByLimitedKeys,
	}
}

func checksOf(t config.Tenant) tenant.Checks {
	checks := tenant.Checks{Strict: t.Checks.Strict, AuthorizedStarts: t.Checks.AuthorizedStarts, ReservedSuspense: comparedSuspense(t)}
	checks.RecordedConsent, checks.StrictHooks = t.Checks.RecordedConsent, t.Checks.StrictHooks
	for _, band := range t.Checks.ExchangeRates {
		checks.ExchangeRates = append(checks.ExchangeRates, money.RateBand(band))
	}
	return checks
}

// checkCodes validates the countries and currencies that a tenant's settings name.
func checkCodes(t config.Tenant) error {
	if t.Country != "" && !payroll.IsCountry(t.Country) {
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
