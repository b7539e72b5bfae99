// Package grant validates the tenants' grants, and finds the accounts that the ends of a named grant stand for in a payment. No variable
// of a flow takes part in that. See docs/adr/0066-grants.md.
package grant

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"time"

	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

// Grant lets the flow or a committed hook of a payment move money for one of its parties, or an agreement for its holder.
type Grant struct {
	Name     string
	From, To End
	// Most bounds the starts of one payment, or each start of an agreement.
	Most  money.Amount
	Limit payment.GrantLimit
}

// Party returns the id of the leg whose party the grant serves.
func (g Grant) Party() string { return g.To.Party }

// IsOverdraft reports whether the grant credits the payer from another account of the payer, which it may do before the hold.
func (g Grant) IsOverdraft() bool { return g.To == End{Party: payment.PayerLeg} && !g.From.IsFixed() }

// PassesOnCredit reports whether the grant pays from the payee's own account, and so only from this payment's credit.
func (g Grant) PassesOnCredit() bool { return g.From == End{Party: payment.PayeeLeg} }

// Set has the grants of all tenants. The zero value has none.
type Set struct {
	grants map[key]Grant
	// unnamed are by process id.
	unnamed    map[string][]Unnamed
	agreements map[process][]Grant
	// pooled says for each suspense and escrow account which of the two it is.
	pooled map[account]string
}

type (
	key     struct{ tenant, process, name string }
	account struct{ tenant, id string }
)

// IsNamed reports whether a grant has any key of the named form.
func IsNamed(g tenant.Grant) bool {
	return g.Name != "" || g.Most != "" || g.From != tenant.GrantEnd{} || g.To != tenant.GrantEnd{}
}

// NewSet validates the tenants' grants. retention is the engine's, which must outlast a limit's period. checkPayee validates an
// identifier as a payment's entrance would.
func NewSet(tenants []tenant.Tenant, retention time.Duration, checkPayee func(tenant.GrantedPayee) error) (Set, error) {
	set := Set{grants: map[key]Grant{}, unnamed: map[string][]Unnamed{}, pooled: map[account]string{}, agreements: map[process][]Grant{}}
	for _, t := range tenants {
		for _, id := range t.SuspenseAccounts {
			set.pooled[account{t.ID, id}] = "a suspense account"
		}
		for _, id := range t.EscrowAccounts {
			set.pooled[account{t.ID, id}] = "an escrow account"
		}
		for i, written := range t.Grants {
			var err error
			if IsNamed(written) {
				err = set.addNamed(t, written, retention)
			} else {
				err = set.addUnnamed(t, written, retention, checkPayee)
			}
			if err != nil {
				return Set{}, fmt.Errorf("%s: grants: grant %d: %w", t.ID, i+1, err)
			}
		}
	}
	return set, nil
}

var errSameName = errors.New("an earlier grant has the same name and process")

var validName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,31}$`)

func (s Set) addNamed(t tenant.Tenant, written tenant.Grant, retention time.Duration) (err error) {
	g, at := Grant{Name: written.Name}, key{t.ID, written.Process, written.Name}
	_, isTaken := s.grants[at]
	switch {
	case !validName.MatchString(g.Name):
		return errors.New("name must have 1 to 32 letters, digits, hyphens and underscores")
	case written.Process == "":
		return errors.New("set process to the id of the payment's flow, the committed hook or the agreement")
	case written.Version != "", written.Payer != "", len(written.Payees) > 0:
		return errors.New("a grant with a name has from and to, and no version, payer or payees")
	case isTaken:
		return errSameName
	}
	if g.Limit, err = limitOf(t, written, retention); err != nil {
		return err
	}
	if g.Most, err = money.Parse(written.Most, written.Limit.Currency); err != nil {
		return fmt.Errorf("most: %w", err)
	}
	if written.IsOfAgreement() {
		return s.addOfAgreement(t, written, g)
	}
	if g.From, err = s.endOf(t, written.From); err != nil {
		return fmt.Errorf("from: %w", err)
	}
	if g.To, err = s.endOf(t, written.To); err != nil {
		return fmt.Errorf("to: %w", err)
	}
	s.grants[at] = g
	return cmp.Or(g.checkEnds(), g.checkSide(t.Hooks, written.Process))
}

// checkSide rejects a grant that its committed hook could never use.
func (g Grant) checkSide(hooks tenant.Hooks, process string) error {
	own, other := hooks.Payer, hooks.Payee
	if g.Party() == payment.PayeeLeg {
		own, other = other, own
	}
	if other.Commits(process) && !own.Commits(process) {
		return fmt.Errorf("it serves the %s, and a hook acts only for its own side: bind %q in hooks.%[1]s.committed", g.Party(), process)
	}
	return nil
}

// checkEnds keeps one party's order from moving the money of another.
func (g Grant) checkEnds() error {
	switch from, to := g.From, g.To; {
	case to.IsFixed():
		return errors.New("to must be an end of the payer or the payee: charge a fee to pay a fixed account")
	case from.IsFixed():
		return nil
	case from.Party != to.Party:
		return errors.New("a grant serves one party, so from and to cannot name both the payer and the payee")
	case (from.Attribute == "") == (to.Attribute == ""):
		return errors.New("exactly one of from and to must name an attribute, such as payer.savings")
	case from.Party == payment.PayeeLeg && from.Attribute != "":
		return errors.New("the payee's side pays only from the payment's credit, so from must be payee")
	}
	return nil
}

// maxCountEver bounds a register that never expires.
const maxCountEver = 1000

// limitOf validates the limit of a grant, with or without a name.
func limitOf(t tenant.Tenant, written tenant.Grant, retention time.Duration) (limit payment.GrantLimit, err error) {
	limit = payment.GrantLimit{
		Process: written.Process, Period: written.Limit.Period, Count: written.Limit.Count,
		TimeZone: cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone),
	}
	length, known := velocity.Periods[velocity.Period(limit.Period)]
	isEver := velocity.Period(limit.Period) == velocity.Ever && IsNamed(written)
	switch {
	case isEver && (limit.Count < 1 || limit.Count > maxCountEver):
		return limit, fmt.Errorf("limit.period ever needs a limit.count of 1 to %d", maxCountEver)
	case !known && !isEver:
		return limit, errors.New("limit.period must be hour, day, week or month, or ever in a grant with a name")
	case retention < length:
		return limit, fmt.Errorf("limit.period needs an engine.idempotency.retention of at least %s", length)
	case limit.Count < 0:
		return limit, errors.New("limit.count must not be negative")
	case IsNamed(written) && written.Limit.Attribute+written.Limit.Value != "":
		return limit, errors.New("the limit of a grant has no attribute or value")
	}
	if isEver && written.Limit.Amount == "" { // The count and most bound it.
		limit.Amount.Currency, err = money.ParseCurrency(written.Limit.Currency)
	} else {
		limit.Amount, err = money.Parse(written.Limit.Amount, written.Limit.Currency)
	}
	if err != nil {
		return limit, fmt.Errorf("limit.amount and limit.currency: %w", err)
	}
	_, err = time.LoadLocation(limit.TimeZone)
	return limit, err
}

// Find returns the grant with a name that a tenant has given to a process.
func (s Set) Find(tenant, process, name string) (Grant, bool) {
	g, isGranted := s.grants[key{tenant, process, name}]
	return g, isGranted
}
