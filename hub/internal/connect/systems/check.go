package systems

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/fineract"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/platform/failure"
)

// Finding is one result of CheckAccountSystem.
type Finding = fineract.Finding

// CheckAccountSystem reads a tenant's account systems and reports what would make payments fail. Of a kind other than fineract it checks
// only that it responds.
func CheckAccountSystem(ctx context.Context, loaded *config.Loaded, id string) (findings []Finding, err error) {
	ids := tenant.IDs(loaded.Hub.Tenants)
	i := slices.Index(ids, id)
	if i < 0 {
		return nil, failure.Usage("ams check", fmt.Sprintf("the configuration has no tenant %q", id),
			"hub.tenants has: "+cmp.Or(strings.Join(ids, ", "), "none"))
	}
	t := loaded.Hub.Tenants[i]
	isLedger := cmp.Or(t.AccountSystem.Kind, "ledger") == "ledger"
	if isLedger && len(t.AccountSystems) == 0 {
		return nil, failure.Usage("ams check", "tenant "+id+" has the built-in ledger, which needs no setup",
			"payhub health shows whether it is open")
	}
	h := newHost(newProcess(Options{Config: loaded, Log: io.Discard}), nil)
	defer func() { _ = h.stop(time.Second) }() // it only closes what the check opened
	if !isLedger {
		if findings, err = checkSystem(ctx, h.node, t); err != nil {
			return nil, failure.Usage("configuration", "hub.tenants: "+id+": accountSystem: "+err.Error(), "")
		}
	}
	for _, s := range t.AccountSystems {
		// The fee and suspense accounts are at the default system, so they are left out.
		found, err := checkSystem(ctx, h.node, tenant.Tenant{ID: t.ID, Rails: t.Rails}.With(s))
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

func checkSystem(ctx context.Context, n *node, t tenant.Tenant) ([]Finding, error) {
	if t.AccountSystem.Kind == "fineract" {
		return checkFineract(ctx, n, t)
	}
	return checkHealth(ctx, n, t)
}

func checkHealth(ctx context.Context, n *node, t tenant.Tenant) ([]Finding, error) {
	system, err := openAccountSystem(n, t, guard.NewMemory(), nil)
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

func checkFineract(ctx context.Context, n *node, t tenant.Tenant) ([]Finding, error) {
	settings, err := accountSystemSettings(n, t)
	if err != nil {
		return nil, err
	}
	a, err := decode[tenant.AccountSystem](settings)
	if err != nil {
		return nil, err
	}
	options, err := fineractOptions(Tenant{ID: t.ID, node: n}, a)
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
