package starts

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/internal/payment"
)

// Grants are those of all tenants, by process id. One process has the grants of one tenant only.
type Grants map[string][]Grant

// Grant lets one version of a process pay from one account.
type Grant struct {
	Tenant string
	// Version is a number or a version tag.
	Version string
	Payer   string
	Payees  []config.GrantedPayee
	Limit   payment.GrantLimit
}

// NewGrants validates the tenants' grants without names. retention is the engine's, which must outlast a limit's period.
func NewGrants(tenants []config.Tenant, retention time.Duration) (Grants, error) {
	grants := Grants{}
	for _, t := range tenants {
		for i, written := range t.Grants {
			if grant.IsNamed(written) {
				continue
			}
			g, err := grantOf(t, written, retention)
			if err == nil {
				err = g.checkBeside(grants[written.Process])
			}
			if err != nil {
				return nil, fmt.Errorf("%s: grants: grant %d: %w", t.ID, i+1, err)
			}
			grants[written.Process] = append(grants[written.Process], g)
		}
	}
	return grants, nil
}

func grantOf(t config.Tenant, written config.Grant, retention time.Duration) (g Grant, err error) {
	if written.Process == "" || written.Version == "" || written.Payer == "" || len(written.Payees) == 0 {
		return g, errors.New("set process, version, payer and payees")
	}
	limit, err := grant.LimitOf(t, written, retention)
	if err != nil {
		return g, err
	}
	for _, payee := range written.Payees {
		if err := intake.CheckIdentifier("payees.type", payee.Type, "payees.id", payee.ID).Err(); err != nil {
			return g, err
		}
	}
	return Grant{Tenant: t.ID, Version: written.Version, Payer: written.Payer, Payees: written.Payees, Limit: limit}, nil
}

func (g Grant) checkBeside(earlier []Grant) error {
	for _, other := range earlier {
		if other.Tenant != g.Tenant {
			return fmt.Errorf("the tenant %s grants this process too, so its tenant would be unknown: deploy it under two ids", other.Tenant)
		}
		if other.Version == g.Version && other.Payer == g.Payer {
			return errors.New("an earlier grant has the same process, version and payer")
		}
	}
	return nil
}

// Tenant returns the tenant that grants a process.
func (all Grants) Tenant(process string) (string, error) {
	if len(all[process]) == 0 {
		return "", incident("the process %s is no payment's flow, and no tenant grants it payments: add it to a tenant's grants", process)
	}
	return all[process][0].Tenant, nil
}

// Plan plans a start by a process. runs reports whether the instance runs the version that a grant names.
func (all Grants) Plan(process string, runs func(version string) (bool, error), r Request) (Plan, error) {
	var current []Grant
	for _, g := range all[process] {
		isCurrent, err := runs(g.Version)
		if err != nil {
			return Plan{}, err
		}
		if isCurrent {
			current = append(current, g)
		}
	}
	if len(current) == 0 {
		return Plan{}, incident("this version of the process %s has no grant: add it to the tenant's grants", process)
	}
	i := slices.IndexFunc(current, func(g Grant) bool { return g.Payer == r.Payer || r.Payer == "" && len(current) == 1 })
	switch {
	case r.Leg != "":
		return Plan{}, reject(contract.CodeNotAdmitted, "request.leg needs a payment's flow")
	case i < 0:
		return Plan{}, reject(contract.CodeNotAdmitted, "request.payer must be an account that the process is granted")
	case !slices.ContainsFunc(current[i].Payees, r.pays):
		return Plan{}, reject(contract.CodeNotAdmitted, "the grant does not list this payee, with its institution and bank code")
	}
	g := current[i]
	amount, maxDebit, err := r.amounts(g.Limit.Amount.Currency)
	return Plan{
		Payer:  payment.AccountLeg(payment.Place{Tenant: g.Tenant}, payment.RolePayer, g.Payer),
		Amount: amount, Start: payment.Start{Name: r.Name, MaxDebit: maxDebit, Grant: g.Limit},
	}, err
}

func (r Request) pays(granted config.GrantedPayee) bool {
	party := contract.Party{Type: granted.Type, ID: granted.ID, SubID: granted.SubID}
	return intake.SameParty(party, r.Payee) && granted.Institution == r.Payee.FSP && granted.BankCode == r.BankCode
}
