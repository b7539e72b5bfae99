package grant

import (
	"errors"
	"fmt"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// End is a fixed account, the account of a payment's party, or the one that an attribute of that account names.
type End struct {
	// Party is the id of the party's leg. In an agreement it is holder or counterparty. It is empty for a fixed account.
	Party     string
	Attribute string
	// account and system are those of a fixed account.
	account, system string
}

// IsFixed reports whether the settings name the account.
func (e End) IsFixed() bool { return e.Party == "" }

// String writes a party's end as [ParseEnd] reads it. It names no account, because callers read the reasons that have it.
func (e End) String() string {
	if e.IsFixed() {
		return "the grant's own account"
	}
	return strings.TrimSuffix(e.Party+"."+e.Attribute, ".")
}

// ParseEnd reads the end of a party, such as payer or payer.savings.
func ParseEnd(text string) (End, error) {
	party, attribute, hasDot := strings.Cut(text, ".")
	isParty := party == payment.PayerLeg || party == payment.PayeeLeg
	if !isParty || hasDot && attribute == "" {
		return End{}, fmt.Errorf("%.40q is not payer, payee, or an attribute of one such as payer.savings", text)
	}
	return End{Party: party, Attribute: attribute}, nil
}

func (s Set) endOf(t tenant.Tenant, written tenant.GrantEnd) (End, error) {
	if written.Account == "" {
		end, err := ParseEnd(written.Party)
		if err != nil {
			return end, fmt.Errorf("%w; write a fixed account as {account: ID}", err)
		}
		return end, nil
	}
	if written.Party != "" {
		return End{}, errors.New("set either an account or a party")
	}
	end := End{account: written.Account, system: t.SystemOfAccount(written.Account)}
	if kind := s.unfitKind(end.fixedAt(t.ID)); kind != "" {
		return end, errors.New("the account is " + kind)
	}
	return end, nil
}

func (e End) fixedAt(tenant string) payment.Leg {
	return payment.AccountLeg(payment.Place{Tenant: tenant, System: e.system}, payment.RolePayer, e.account)
}

// unfitKind names the kind of an account that cannot be an end, or is empty. Only its adapter knows whether a system takes debits, so the
// executor checks that.
func (s Set) unfitKind(l payment.Leg) string {
	if amscall.IsLoan(&l) {
		return "a loan"
	}
	return s.pooled[account{l.Tenant, l.Account}]
}

// Account returns a tenant's account of an end in a payment, as a leg without an id, a side or an amount. It uses what the payment's
// lookups have recorded, because an alias may be another customer's by now.
func (s Set) Account(p *payment.Payment, tenant string, e End) (payment.Leg, *payment.Rejection) {
	reject := func(format string, args ...any) (payment.Leg, *payment.Rejection) {
		return payment.Leg{}, &payment.Rejection{Code: contract.CodeNotAdmitted, Reason: fmt.Sprintf(format, args...), Step: payment.StepFlow}
	}
	if e.IsFixed() {
		return e.fixedAt(tenant), nil
	}
	party := p.Leg(e.Party)
	switch {
	case party.OnRail(), party.Tenant != tenant:
		return reject("the %s has no account at the tenant %s", e.Party, tenant)
	case party.InJournal(), party.Role == payment.RoleSuspense, party.ReplacesPayee():
		return reject("the %s's leg is not at its own account", e.Party)
	case party.Account == "":
		return reject("the %s's account is not known: complete %s first", e.Party, contract.StepPrepare)
	}
	found := payment.AccountLeg(party.Place, party.Role, party.Account)
	found.Name = party.Name
	if e.Attribute != "" {
		// The attribute has an id of the system that has reported it. At another system, that id may be a stranger's.
		local := p.Lookups.AccountAttributes[party.ID][e.Attribute]
		if local == "" {
			return reject("the %s's account has no attribute %s", e.Party, e.Attribute)
		}
		found = payment.AccountLeg(party.Place, party.Role, payment.QualifiedAccount(party.System, local))
	}
	if kind := s.unfitKind(found); kind != "" {
		return reject("%s is %s", e, kind)
	}
	return found, nil
}

// AccountAt is [Set.Account] for the end that a flow has written, which can only be a party's.
func (s Set) AccountAt(p *payment.Payment, tenant, text string) (payment.Leg, *payment.Rejection) {
	end, err := ParseEnd(text)
	if err != nil {
		return payment.Leg{}, &payment.Rejection{Code: contract.CodeInvalidRequest, Reason: err.Error()}
	}
	return s.Account(p, tenant, end)
}
