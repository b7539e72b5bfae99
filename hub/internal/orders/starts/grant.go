package starts

import (
	"slices"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/grant"
	"github.com/payhub/payhub/internal/payment"
)

// Grants are those of all tenants.
type Grants struct{ grant.Set }

// NewGrants is [grant.NewSet] with the entrances' rules for identifiers.
func NewGrants(tenants []tenant.Tenant, retention time.Duration) (Grants, error) {
	set, err := grant.NewSet(tenants, retention, func(payee tenant.GrantedPayee) error {
		return intake.CheckIdentifier("payees.type", payee.Type, "payees.id", payee.ID).Err()
	})
	return Grants{set}, err
}

// Tenant returns the tenant that grants a process.
func (all Grants) Tenant(process string) (string, error) {
	if len(all.OfProcess(process)) == 0 {
		return "", incident("the process %s is no payment's flow, and no tenant grants it payments: add it to a tenant's grants", process)
	}
	return all.OfProcess(process)[0].Tenant, nil
}

// Plan plans a start by a process. runs reports whether the instance runs the version that a grant names.
func (all Grants) Plan(process string, runs func(version string) (bool, error), r Request) (Plan, error) {
	var current []grant.Unnamed
	for _, g := range all.OfProcess(process) {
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
	i := slices.IndexFunc(current, func(g grant.Unnamed) bool { return g.Payer == r.Payer || r.Payer == "" && len(current) == 1 })
	switch {
	case r.Leg != "":
		return Plan{}, malformed(contract.CodeNotAdmitted, "request.leg needs a payment's flow")
	case i < 0:
		return Plan{}, malformed(contract.CodeNotAdmitted, "request.payer must be an account that the process is granted")
	}
	g := current[i]
	amount, maxDebit, err := r.amounts(g.Limit.Amount.Currency)
	if err == nil && !slices.ContainsFunc(g.Payees, r.pays) {
		err = reject(contract.CodeNotAdmitted, "the grant does not list this payee, with its institution and bank code")
	}
	return Plan{
		Payer:  payment.AccountLeg(payment.Place{Tenant: g.Tenant}, payment.RolePayer, g.Payer),
		Amount: amount, Start: payment.Start{Name: r.Name, MaxDebit: maxDebit, Grant: g.Limit},
	}, err
}

func (r Request) pays(granted tenant.GrantedPayee) bool {
	party := contract.Party{Type: granted.Type, ID: granted.ID, SubID: granted.SubID}
	return intake.SameParty(party, r.Payee) && granted.Institution == r.Payee.FSP && granted.BankCode == r.BankCode
}
