package scenario

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/authoring/phee/amsmock"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
)

// bareHub serves a case without settings. It has the executor and the hooks, and none of a hub's routes, limits and safeguards.
func (r *run) bareHub() Hub {
	systemAt := func(at payment.Place) (ams.System, bool) {
		_, known := r.Setup.Tenants[at.Tenant]
		return r.systemAt(at), known
	}
	// It needs no Journals, because the ledger writes no memos.
	e := executor.New(func(id string) (ams.System, bool) { return systemAt(payment.Place{Tenant: id}) }, nil, executor.Alone{})
	e.Further = executor.FurtherSystems{At: systemAt, ByTenant: map[string]executor.SystemChooser{}}
	for id, t := range r.Setup.Tenants {
		e.Further.ByTenant[id] = tenant.Tenant{AccountSystems: t.systems()}
	}
	e.Rails = func(payment.Place) (rail.Rail, bool) { return mockRail{r.places}, true }
	e.Suspense = func(tenant string, currency money.Currency) string {
		return r.Setup.Tenants[tenant].SuspenseAccounts[string(currency)]
	}
	unlisted := func(string) []string { return nil }
	e.Screen = hooks.Screener{Engine: r.client, Evaluate: hooks.EvaluateAt(r.client), Attributes: unlisted, Tenants: r.directory}.Screen
	e.Clock, e.AccountAt = r.engine.clock, grant.Set{}.AccountAt
	return Hub{Handlers: slices.Concat(e.Handlers(), hooks.Handlers(r.client, r.engine.clock, unlisted))}
}

func (t tenantSpec) systems() (all []tenant.FurtherSystem) {
	for _, id := range t.AccountSystems {
		all = append(all, tenant.FurtherSystem{ID: id, Kind: "http", URL: "https://mock.invalid"})
	}
	return all
}

func (r *run) directory() (*tenant.Directory, error) {
	var list []tenant.Tenant
	for _, id := range sortedKeys(r.Setup.Tenants) {
		t := r.Setup.Tenants[id]
		checks := cmp.Or(t.Checks, &checksSpec{})
		list = append(list, tenant.Tenant{
			ID: id, Scheme: t.Scheme, AccountSystems: t.systems(),
			Hooks:  *cmp.Or(t.Hooks, &tenant.Hooks{}),
			Checks: tenant.Checks{ExchangeRates: checks.ExchangeRates},
			Fees: tenant.Fees{
				Accounts: t.Fees.Accounts, Rounding: money.Rounding(t.Fees.Rounding), MaxPercent: t.Fees.MaxPercent, MaxFlat: t.Fees.MaxFlat,
			},
		})
	}
	return tenant.New(list...)
}

// flow returns the id of the process that the case tests.
func (r *run) flow() string { return cmp.Or(r.Setup.Flow, r.defaultFlow()) }

// defaultFlow returns the flow that a hub runs for the case's payment if the tenant binds none.
func (r *run) defaultFlow() string {
	switch p := r.Setup.Payment; {
	case p.Incoming:
		return contract.PaymentIncoming
	case p.PayeeRail != "" || r.paysOverScheme():
		return contract.PaymentPayout
	case p.PayerRail != "":
		return contract.PaymentCollection
	}
	return contract.PaymentBetweenAccounts
}

// paysOverScheme reports whether the payment leaves over the tenant's scheme, because the case names neither a flow nor a rail.
func (r *run) paysOverScheme() bool {
	p := r.Setup.Payment
	return r.Setup.Flow == "" && p.PayerRail == "" && p.PayeeRail == "" && r.Setup.Tenants[p.Tenant].Scheme == tenant.SchemeMojaloop
}

// describePayment turns the start of a flow into that of a payment, which passes no entrance.
func (r *run) describePayment(tenants *tenant.Directory, once sdk.Once) (sdk.Once, error) {
	p := r.Setup.Payment
	terms, err := p.terms()
	if err != nil {
		return once, err
	}
	terms.TransactionID = transactionID
	if r.suite.hasMoneyTasks(once.ProcessID) {
		return r.withLegs(tenants, once, terms)
	}
	if p.PayerRail != "" || p.PayeeRail != "" {
		return once, fmt.Errorf("the flow %q has no money tasks, so it cannot use a rail", once.ProcessID)
	}
	once, _, err = hooks.Attach(tenants, amsmock.Start(once, terms, p.Incoming, r.Setup.Variables, start))
	return once, err
}

func (r *run) withLegs(tenants *tenant.Directory, once sdk.Once, terms payment.Terms) (sdk.Once, error) {
	switch incoming := r.Setup.Payment.Incoming; {
	case incoming && terms.PayerRail == "":
		return once, errors.New("an incoming payment with legs needs payerRail")
	case incoming:
		terms.Tenant, terms.Received = "", "receipt-1"
	case terms.PayerRail != "":
		terms.Tenant = terms.PayeeTenant
	case terms.PayeeRail != "":
		terms.PayeeTenant = ""
	case r.paysOverScheme():
		terms.PayeeTenant, terms.PayeeRail = "", tenant.SchemeMojaloop
	}
	once.Tenant, terms.Rules = terms.Owner(), payment.CurrentRules
	intake.ChooseSystems(tenants, &terms)
	once, _, err := intake.Prepare(tenants, once, terms)
	if err != nil {
		return once, err
	}
	passed, err := document(once.Variables)
	for _, name := range sortedKeys(r.Setup.Variables) {
		if _, ok := passed.Get(name); !ok && err == nil {
			err = fmt.Errorf("the hub starts a flow with money tasks without the variable %s: a caller's data is in note and customData", name)
		}
	}
	return once, err
}
