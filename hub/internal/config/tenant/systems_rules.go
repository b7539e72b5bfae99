package tenant

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

var (
	systemID = regexp.MustCompile(`^[a-z][a-z0-9-]{0,31}$`)
	// keyName is also what may be put into the id of a flow.
	keyName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,32}$`)
)

// reservedIDs are no ids of further account systems. The last two begin the ids of Fineract's accounts.
var reservedIDs = []string{DefaultSystem, "mojaloop", "loan", "gl"}

// IsSystemID reports whether a further account system may have an id.
func IsSystemID(id string) bool { return systemID.MatchString(id) && !slices.Contains(reservedIDs, id) }

// validateAccountSystems checks the default account system, the further ones, and the settings that name them.
func (t Tenant) validateAccountSystems(reject rejecter) {
	t.AccountSystem.validate("accountSystem", reject)
	if t.AccountSystem.CreditOnly && len(t.SuspenseAccounts) > 0 {
		reject("it has suspenseAccounts at a credit-only accountSystem, which cannot pay that money out: move the system to accountSystems")
	}
	taken := slices.Concat(reservedIDs, t.RailIDs())
	names := []string{DefaultSystem}
	for _, s := range t.AccountSystems {
		if !systemID.MatchString(s.ID) || slices.Contains(taken, s.ID) {
			reject("it has the id %q in accountSystems: use lower-case letters, digits and hyphens, and none of %v", s.ID, taken)
		}
		taken, names = append(taken, s.ID), append(names, s.ID)
		t.validateFurther(s, reject)
	}
	for _, key := range slices.Sorted(maps.Keys(t.CollectionKeys)) {
		switch name := t.CollectionKeys[key]; {
		case !keyName.MatchString(key) || key != strings.ToUpper(key) || key == "MSISDN" || !keyName.MatchString(name):
			reject("it has %q: %q in collectionKeys: write a key other than MSISDN in capitals, and a name such as roster", key, name)
		case len(t.AccountSystems) > 0 && !slices.Contains(names, name):
			reject("collectionKeys.%s is %q: must be %s", key, name, strings.Join(names, ", "))
		}
	}
}

func (t Tenant) validateFurther(s FurtherSystem, reject rejecter) {
	name := "accountSystems[" + s.ID + "]"
	if s.Kind == "ledger" || !slices.Contains(BuiltInSystems, s.Kind) {
		reject("%s.kind is %q: must be http, fineract or blnk", name, s.Kind)
	}
	if _, err := compileMatch(s.Match); err != nil {
		reject("%s.match is no regular expression: %v", name, err)
	}
	s.validate(name, reject)
	own := slices.Concat(slices.Collect(maps.Values(t.SuspenseAccounts)), t.FeeAccounts())
	for _, account := range slices.AppendSeq(own, maps.Values(t.LoanCentsAccounts)) {
		if strings.HasPrefix(account, s.ID+":") {
			reject("it has the suspense or fee account %q: those accounts must be at accountSystem", account)
		}
	}
}

// validate checks the keys of one account system. name is its key in the tenant's settings.
func (a AccountSystem) validate(name string, reject rejecter) {
	if !slices.Contains([]string{"", "native", "debit"}, a.Holds) {
		reject("%s.holds is %q: must be native, debit", name, a.Holds)
	}
	if a.Limits.HasNegative() {
		reject("it has a negative number in %s.limits: 0 is no limit", name)
	}
	if a.Kind != "http" && (a.TLS.On() || a.Holds != "" || len(a.Scopes) > 0) {
		reject("it has %s.tls, holds or scopes, which only the kind http reads", name)
	}
	if a.Kind != "http" && (a.CreditOnly || a.Validate) {
		reject("it has %s.creditOnly or validate, which only the kind http reads", name)
	}
	if len(a.Attributes) > 0 && a.Kind != "http" && a.Kind != "fineract" {
		reject("it has %s.attributes, which only the kinds http and fineract read", name)
	}
	if a.Kind != "http" && a.SendCustomData {
		reject("it has %s.sendCustomData, which only the kind http reads", name)
	}
	if a.RequireReceipt && a.Kind != "http" && a.Kind != "fineract" {
		reject("it has %s.requireReceipt, which only the kinds http and fineract read", name)
	}
	if a.Stateless && (a.Kind != "http" || a.CreditOnly) {
		reject("it has %s.stateless, which only the kind http reads, and only without creditOnly", name)
	}
	if a.CreditOnly && a.Holds != "" {
		reject("it has %s.holds, and a credit-only system has none", name)
	}
	if a.Kind != "fineract" && len(a.PaymentTypes)+len(a.ClearingAccounts) > 0 {
		reject("it has %s.paymentTypes or clearingAccounts, which only the kind fineract reads", name)
	}
	if _, err := loadZone(a.TimeZone); err != nil && a.Kind == "fineract" {
		reject("%s.timeZone is %q: must be a time zone such as Africa/Nairobi", name, a.TimeZone)
	}
	if a.Kind != "fineract" && a.AttributesTable != "" {
		reject("it has %s.attributesTable, which only the kind fineract reads", name)
	}
	if a.Kind != "fineract" && a.DisburseLoans {
		reject("it has %s.disburseLoans, which only the kind fineract reads", name)
	}
	if a.Kind != "fineract" && a.BackdateRepayments {
		reject("it has %s.backdateRepayments, which only the kind fineract reads", name)
	}
	if a.Timeout != 0 && (a.Timeout < time.Millisecond || a.Kind == "" || a.Kind == "ledger") {
		reject("it has %s.timeout %s: it is a duration such as 20s, and not for a ledger", name, a.Timeout)
	}
	if a.Kind != "ledger" && slices.Contains(BuiltInSystems, a.Kind) && a.URL == "" {
		reject("%s is %s without a url: name its address", name, a.Kind)
	}
}
