package config

import (
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-viper/mapstructure/v2"
)

// builtInAccountSystems are the kinds whose keys are the fields of AccountSystem.
var builtInAccountSystems = []string{"ledger", "fineract", "blnk", "http"}

// customAccountSystem is a decode hook that keeps only the kind of an account system that is not built in. The kind validates the rest.
func (l *Loaded) customAccountSystem(_, to reflect.Type, data any) (any, error) {
	settings, _ := data.(map[string]any)
	kind, _ := settings["kind"].(string)
	if to != reflect.TypeFor[AccountSystem]() || kind == "" || slices.Contains(builtInAccountSystems, kind) {
		return data, nil
	}
	return map[string]any{"kind": kind}, nil
}

// AccountSystemSettings returns the keys of a tenant's accountSystem other than kind. Those of a built-in kind come from the decoded
// struct, because the configuration accepts them in any letter case.
func (l *Loaded) AccountSystemSettings(t Tenant) (settings map[string]any, err error) {
	var source any = t.AccountSystem
	if kind := t.AccountSystem.Kind; kind != "" && !slices.Contains(builtInAccountSystems, kind) {
		entries, _ := l.values["hub.tenants"].([]any)
		entry, _ := entries[slices.IndexFunc(l.Hub.Tenants, func(other Tenant) bool { return other.ID == t.ID })].(map[string]any)
		for key, value := range entry {
			if strings.EqualFold(key, "accountSystem") {
				source = value
			}
		}
	}
	decoder, err := mapstructure.NewDecoder(&mapstructure.DecoderConfig{Result: &settings, TagName: "koanf"})
	if err == nil {
		err = decoder.Decode(source)
	}
	delete(settings, "kind")
	return settings, err
}

// accountSystemKinds returns the built-in kinds, then those of a custom binary.
func (l *Loaded) accountSystemKinds() []string {
	kinds := slices.Clone(builtInAccountSystems)
	for _, kind := range l.accountSystems {
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// With returns the tenant with a further account system in the place of its default one.
func (t Tenant) With(s FurtherSystem) Tenant {
	t.AccountSystem = s.AccountSystem
	return t
}

// Pattern compiles Match. It returns nil without one.
func (s FurtherSystem) Pattern() (*regexp.Regexp, error) {
	if s.Match == "" {
		return nil, nil
	}
	return regexp.Compile("^(?:" + s.Match + ")$")
}

// DefaultSystem names a tenant's accountSystem in collectionKeys.
const DefaultSystem = "default"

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
func (t Tenant) validateAccountSystems(refuse func(key, format string, args ...any)) {
	reject := func(format string, args ...any) {
		refuse("hub.tenants", "has a tenant %q "+format, append([]any{t.ID}, args...)...)
	}
	t.AccountSystem.validate("accountSystem", reject)
	if t.AccountSystem.CreditOnly && len(t.SuspenseAccounts) > 0 {
		reject("with suspenseAccounts at a credit-only accountSystem, which cannot pay that money out: move the system to accountSystems")
	}
	taken := slices.Clone(reservedIDs)
	for _, r := range t.Rails {
		taken = append(taken, r.ID)
	}
	names := []string{DefaultSystem}
	for _, s := range t.AccountSystems {
		if !systemID.MatchString(s.ID) || slices.Contains(taken, s.ID) {
			reject("with the id %q in accountSystems: use lower-case letters, digits and hyphens, and none of %v", s.ID, taken)
		}
		taken, names = append(taken, s.ID), append(names, s.ID)
		t.validateFurther(s, reject)
	}
	for _, key := range slices.Sorted(maps.Keys(t.CollectionKeys)) {
		switch name := t.CollectionKeys[key]; {
		case !keyName.MatchString(key) || key != strings.ToUpper(key) || key == "MSISDN" || !keyName.MatchString(name):
			reject("with %q: %q in collectionKeys: write a key other than MSISDN in capitals, and a name such as roster", key, name)
		case len(t.AccountSystems) > 0 && !slices.Contains(names, name):
			reject("whose collectionKeys.%s is %q: must be %s", key, name, strings.Join(names, ", "))
		}
	}
}

func (t Tenant) validateFurther(s FurtherSystem, reject func(format string, args ...any)) {
	name := "accountSystems[" + s.ID + "]"
	if s.Kind == "ledger" || !slices.Contains(builtInAccountSystems, s.Kind) {
		reject("whose %s.kind is %q: must be http, fineract or blnk", name, s.Kind)
	}
	if _, err := s.Pattern(); err != nil {
		reject("whose %s.match is no regular expression: %v", name, err)
	}
	s.validate(name, reject)
	own := slices.Concat(slices.Collect(maps.Values(t.SuspenseAccounts)), t.FeeAccounts())
	for _, account := range slices.AppendSeq(own, maps.Values(t.LoanCentsAccounts)) {
		if strings.HasPrefix(account, s.ID+":") {
			reject("with the suspense or fee account %q: those accounts must be at accountSystem", account)
		}
	}
}

// validate checks the keys of one account system. name is its key in the tenant's settings.
func (a AccountSystem) validate(name string, reject func(format string, args ...any)) {
	if !slices.Contains([]string{"", "native", "debit"}, a.Holds) {
		reject("whose %s.holds is %q: must be native, debit", name, a.Holds)
	}
	if min(a.Limits.PerSecond, a.Limits.Concurrent, a.Limits.Failures) < 0 {
		reject("with a negative number in %s.limits: 0 is no limit", name)
	}
	if a.Kind != "http" && (a.TLS.On() || a.Holds != "" || len(a.Scopes) > 0) {
		reject("with %s.tls, holds or scopes, which only the kind http reads", name)
	}
	if a.Kind != "http" && (a.CreditOnly || a.Validate) {
		reject("with %s.creditOnly or validate, which only the kind http reads", name)
	}
	if len(a.Attributes) > 0 && a.Kind != "http" && a.Kind != "fineract" {
		reject("with %s.attributes, which only the kinds http and fineract read", name)
	}
	if a.Kind != "http" && a.SendCustomData {
		reject("with %s.sendCustomData, which only the kind http reads", name)
	}
	if a.RequireReceipt && a.Kind != "http" && a.Kind != "fineract" {
		reject("with %s.requireReceipt, which only the kinds http and fineract read", name)
	}
	if a.Stateless && (a.Kind != "http" || a.CreditOnly) {
		reject("with %s.stateless, which only the kind http reads, and only without creditOnly", name)
	}
	if a.CreditOnly && a.Holds != "" {
		reject("with %s.holds, and a credit-only system has none", name)
	}
	if a.Kind != "fineract" && len(a.PaymentTypes)+len(a.ClearingAccounts) > 0 {
		reject("with %s.paymentTypes or clearingAccounts, which only the kind fineract reads", name)
	}
	if a.Kind != "fineract" && a.AttributesTable != "" {
		reject("with %s.attributesTable, which only the kind fineract reads", name)
	}
	if a.Kind != "fineract" && a.DisburseLoans {
		reject("with %s.disburseLoans, which only the kind fineract reads", name)
	}
	if a.Kind != "fineract" && a.BackdateRepayments {
		reject("with %s.backdateRepayments, which only the kind fineract reads", name)
	}
	if a.Timeout != 0 && (a.Timeout < time.Millisecond || a.Kind == "" || a.Kind == "ledger") {
		reject("with %s.timeout %s: it is a duration such as 20s, and not for a ledger", name, a.Timeout)
	}
	if a.Kind != "ledger" && slices.Contains(builtInAccountSystems, a.Kind) && a.URL == "" {
		reject("whose %s is %s without a url: name its address", name, a.Kind)
	}
}
