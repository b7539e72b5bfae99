package systems

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/failure"
)

// Finding is one result of [Opener.Check].
type Finding = fineract.Finding

// Check reads a tenant's account systems and reports what would make payments fail. Of a kind other than fineract it checks
// only that it responds.
func (n Opener) Check(ctx context.Context, id string) (findings []Finding, err error) {
	ids := tenant.IDs(n.Hub.Tenants)
	i := slices.Index(ids, id)
	if i < 0 {
		return nil, failure.Usage("ams check", fmt.Sprintf("the configuration has no tenant %q", id),
			"hub.tenants has: "+cmp.Or(strings.Join(ids, ", "), "none"))
	}
	t := n.Hub.Tenants[i]
	isLedger := cmp.Or(t.AccountSystem.Kind, "ledger") == "ledger"
	if isLedger && len(t.AccountSystems) == 0 {
		return nil, failure.Usage("ams check", "tenant "+id+" has the built-in ledger, which needs no setup",
			"payhub health shows whether it is open")
	}
	if !isLedger {
		if findings, err = checkSystem(ctx, n, t); err != nil {
			return nil, failure.Usage("configuration", "hub.tenants: "+id+": accountSystem: "+err.Error(), "")
		}
	}
	for _, s := range t.AccountSystems {
		// The fee and suspense accounts are at the default system, so they are left out.
		found, err := checkSystem(ctx, n, tenant.Tenant{ID: t.ID, Rails: t.Rails}.With(s))
		if err != nil {
			return nil, failure.Usage("configuration", "hub.tenants: "+id+": accountSystems: "+s.ID+": "+err.Error(), "")
		}
		for _, f := range found {
			f.Subject = s.ID + ": " + f.Subject
			findings = append(findings, f)
		}
	}
	return findings, nil
}

func checkSystem(ctx context.Context, n Opener, t tenant.Tenant) ([]Finding, error) {
	if t.AccountSystem.Kind == "fineract" {
		return checkFineract(ctx, n, t)
	}
	return checkHealth(ctx, n, t)
}

func checkHealth(ctx context.Context, n Opener, t tenant.Tenant) ([]Finding, error) {
	system, err := n.Open(t, guard.NewMemory(), nil)
	if err != nil {
		return nil, err
	}
	if err := system.Health(ctx); err != nil {
		return []Finding{{
			Subject: "health", Severity: fineract.Failed, Found: err.Error(),
			Fix: "check accountSystem.url and the credentials",
		}}, nil
	}
	return []Finding{{Subject: "health", Severity: fineract.OK, Found: "the account system responds"}}, nil
}

func checkFineract(ctx context.Context, n Opener, t tenant.Tenant) ([]Finding, error) {
	settings, err := n.settingsOf(t)
	if err != nil {
		return nil, err
	}
	var a tenant.AccountSystem
	if err := config.Object(settings, &a); err != nil {
		return nil, err
	}
	options, err := fineractOptions(Tenant{ID: t.ID, Node: n.Node}, a)
	if err != nil {
		return nil, err
	}
	findings, err := fineract.Check(ctx, options)
	if err != nil {
		return nil, err
	}
	named := slices.Concat(t.FeeAccounts(), slices.Collect(maps.Values(t.SuspenseAccounts)))
	named = slices.AppendSeq(named, maps.Values(t.LoanCentsAccounts))
	var accounts []ams.Account
	for _, account := range named {
		accounts = append(accounts, ams.Account(account))
	}
	slices.Sort(accounts)
	ofAccounts, err := fineract.CheckLedgerAccounts(ctx, options, slices.Compact(accounts))
	findings = append(findings, ofAccounts...)
	known := append(tenant.IDs(n.Hub.Tenants), fineract.Default, fineract.Internal, string(tenant.SchemeMojaloop), "mpesa", "gsma")
	for _, r := range t.Rails {
		known = append(known, r.ID)
	}
	for _, key := range slices.Sorted(maps.Keys(a.PaymentTypes)) {
		if !slices.Contains(known, key) {
			findings = append(findings, Finding{
				Subject: "payment types", Severity: fineract.Warning,
				Found: key + " is neither a rail of the tenant nor a tenant, so no payment gets its type",
				Fix:   "correct the key in accountSystem.paymentTypes",
			})
		}
	}
	return findings, err
}
