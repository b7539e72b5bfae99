package tenant

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// rejecter reports one invalid setting of a tenant.
type rejecter = func(format string, args ...any)

// idForm is that of Zeebe's tenant ids.
var idForm = regexp.MustCompile(`^[A-Za-z0-9_.-]{1,31}$`)

// maxCollectionRepeats bounds the reads of each repeat, which looks at all earlier ones.
const maxCollectionRepeats = 100

// validate applies the rules that need only the tenants' own settings. The error has a line for each finding.
func validate(tenants []Tenant) error {
	var wrong []error
	ids := IDs(tenants)
	for i, t := range tenants {
		reject := func(format string, args ...any) {
			wrong = append(wrong, fmt.Errorf("tenant %q: %s", t.ID, fmt.Sprintf(format, args...)))
		}
		if slices.Contains(ids[:i], t.ID) {
			reject("it occurs twice (remove one)")
		}
		if err := t.check(ids); err != nil {
			reject("%v", err)
		}
		t.validateKeys(reject)
	}
	return errors.Join(wrong...)
}

func (t Tenant) check(ids []string) error {
	switch {
	case !idForm.MatchString(t.ID):
		return errors.New("an id has 1 to 31 letters, digits, '_', '.' or '-'")
	case !slices.Contains([]int{0, http.StatusConflict, http.StatusBadRequest}, t.ConflictStatus):
		return fmt.Errorf("conflict status %d is neither 409 nor 400", t.ConflictStatus)
	case t.DefaultPayee != "" && !slices.Contains(ids, t.DefaultPayee):
		return fmt.Errorf("its default payee %q is not a tenant (use one of %v)", t.DefaultPayee, ids)
	case t.Country != "" && !partyid.IsCountry(t.Country):
		return fmt.Errorf("country is %q: must be two capital letters of ISO 3166-1, such as KE", t.Country)
	case t.UsesPheeFlows() && len(t.BoundHooks(contract.RolePayee)) > 0:
		return errors.New("hooks.payee needs the built-in Mojaloop flows, but Payment Hub EE's flows receive its transfers (see mojaloop.flows)")
	}
	return cmp.Or(t.checkFlows(), t.FlowTimes().Check(), t.checkHooks(), t.Fees.check(), t.Checks.check(), t.checkRails(ids),
		checkCurrencies("suspenseAccounts", t.SuspenseAccounts), checkCurrencies("loanCentsAccounts", t.LoanCentsAccounts))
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

// validateKeys calls reject for each invalid value.
func (t Tenant) validateKeys(reject rejecter) {
	choice := func(name, have string, choices ...string) {
		if have != "" && !slices.Contains(choices, have) {
			reject("%s is %q: must be %s", name, have, strings.Join(choices, ", "))
		}
	}
	choice("scheme", t.Scheme, SchemeLocal, SchemeMojaloop)
	choice("latePolicy", string(t.LatePolicy), "book", "reverse", "operator")
	choice("mojaloop.version", t.Mojaloop.Version, "1.0", "1.1", "2.0")
	choice("mojaloop.format", t.Mojaloop.Format, "fspiop", FormatISO20022)
	choice("mojaloop.flows", t.Mojaloop.Flows, "payhub", "phee")
	choice("mojaloop.ilp", t.Mojaloop.ILP, "v1", "v4")
	choice("callbacks.method", t.Callbacks.Method, "POST", "PUT")
	choice("signature.mode", t.Signature.Mode, "off", "phee-v1", "jws")
	if t.CollectionRepeats < 0 || t.CollectionRepeats > maxCollectionRepeats {
		reject("collectionRepeats is %d: must be 0 to %d", t.CollectionRepeats, maxCollectionRepeats)
	}
	for _, account := range t.SuspenseAccounts {
		if slices.Contains(t.EscrowAccounts, account) {
			reject("it has %q in both escrowAccounts and suspenseAccounts: give each use its own", account)
		}
	}
	t.Mojaloop.validateFormat(reject)
	t.Mojaloop.validateProviders(reject)
	t.Mojaloop.validateRotation(reject)
	t.Reconciliation.validate(reject)
	validateAccountCodes(t, reject)
	t.validateAccountSystems(reject)
	t.Settings.Validate(reject)
	for _, r := range t.Rails {
		r.validate(reject)
	}
}
