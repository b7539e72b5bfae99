package tenant

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// AccountSystem says which account system a tenant has, and how to reach it.
type AccountSystem struct {
	// Kind is ledger (the default: payhub's own books), fineract, blnk, http (an adapter of the REST contract), or a kind that a custom
	// binary registers, which defines its own keys.
	Kind string `koanf:"kind" setting:"public"`
	// URL is the system's address. For a ledger it is postgres://…, or empty for a file in engine.data.
	URL string `koanf:"url" setting:"url"`
	// SingleNode is for a ledger in a file, on a member of a cluster. It declares that no other process has the role connectors.
	SingleNode bool `koanf:"singleNode"`
	// LedgerOwner is the tenant that a ledger on PostgreSQL belongs to; the default is this one. Tenants that share a ledger, and so
	// each other's accounts, name the same owner.
	LedgerOwner string `koanf:"ledgerOwner" setting:"public"`
	// Connections bounds each node's connections to a ledger on PostgreSQL. It is at least 2; the default is 5.
	Connections int `koanf:"connections" setting:"public"`
	// Tenant is the tenant's id at Fineract (Fineract-Platform-TenantId).
	Tenant string `koanf:"tenant" setting:"public"`
	// TimeZone is the Fineract tenant's time zone, such as Africa/Nairobi, in which its days begin; the default is UTC.
	TimeZone string `koanf:"timeZone" setting:"public"`
	// PaymentTypes are the ids of Fineract's payment types by the id of a rail or of another tenant, internal, or default, which is
	// required. With them, a payment inside the bank is one atomic posting, and each rail reaches its own clearing account.
	PaymentTypes map[string]int64 `koanf:"paymentTypes" setting:"public"`
	// ClearingAccounts are the ids of the ledger accounts that those payment types are mapped to. A fee account gl:ID needs them.
	ClearingAccounts map[string]int64 `koanf:"clearingAccounts" setting:"public"`
	// DisburseLoans is for the kind fineract: an approved loan can be the payer of a payment, which then disburses it.
	DisburseLoans bool `koanf:"disburseLoans"`
	// BackdateRepayments is for the kind fineract: a loan's repayment gets the day on which the borrower paid, if Fineract accepts it.
	BackdateRepayments bool `koanf:"backdateRepayments"`
	// Timeout bounds one request to the kinds fineract, blnk and http; 8 s.
	Timeout time.Duration `koanf:"timeout"`
	// Precision is for the kind blnk: that of all its balances, such as 10000. 0 is each currency's minor unit.
	Precision int `koanf:"precision" setting:"public"`
	// User and Password are for basic authentication.
	User     string `koanf:"user" setting:"user"`
	Password string `koanf:"password" setting:"secret"`
	// OAuth replaces basic authentication with the client credentials grant.
	OAuth netconf.OAuth `koanf:"oauth"`
	// Scopes are requested with the OAuth token, for the kind http.
	Scopes []string `koanf:"scopes" setting:"public"`
	// TLS is the client certificate for the kind http, and the CA of the adapter and its token endpoint.
	TLS netconf.Certificates `koanf:"tls"`
	// Holds is for the kind http: native (the default), or debit for a core without holds, where a hold is a debit and a release
	// credits it back.
	Holds string `koanf:"holds" setting:"public"`
	// SendInstruction is for the kind http: each write also has the payment's parties and description.
	SendInstruction bool `koanf:"sendInstruction"`
	// SendCustomData is for the kind http: each validation and credit also has the customData of the tenant's own caller.
	SendCustomData bool `koanf:"sendCustomData"`
	// CreditOnly is for the kind http: the system takes only credits, has no status query, and may post a repeated request again.
	// Each credit is sent once, and an operator settles a lost response.
	CreditOnly bool `koanf:"creditOnly"`
	// Stateless is for the kind http: the adapter stores no references, and finds each posting in its core. Each operation is sent once
	// and queried, and an operator settles one that the core has no trace of.
	Stateless bool `koanf:"stateless"`
	// Validate is for the kind http: the adapter checks each credit by its amount and its payer, before the money is taken.
	Validate bool `koanf:"validate"`
	// Attributes names those of an account that a party lookup shows to callers, schemes and flows. It is for the kind http, and
	// for fineract, whose loans have amountDue and dueDate.
	Attributes []string `koanf:"attributes" setting:"public"`
	// AttributesTable is for the kind fineract: the data table on savings accounts whose columns its limits, grants and flows read.
	AttributesTable string `koanf:"attributesTable" setting:"public"`
	// RequireReceipt is for the kinds http and fineract: the credit of a collection waits for the provider's receipt.
	RequireReceipt bool `koanf:"requireReceipt"`
	// Limits are each node's rate limit, bulkhead and circuit breaker (10 s pause) for the account system. 0 is off.
	Limits netconf.Limits `koanf:"limits" setting:"public"`
}

// FurtherSystem is an account system beside a tenant's default one.
type FurtherSystem struct {
	// ID has lower-case letters, digits and hyphens. Each entry also takes the keys of accountSystem, with the kind http, fineract or blnk.
	ID string `koanf:"id" setting:"public" identity:"true"`
	// PartyIDTypes, such as BUSINESS, are those of the parties that are looked up here.
	PartyIDTypes []string `koanf:"partyIdTypes" setting:"public"`
	// Match is a regular expression for the whole id of those parties. With partyIdTypes, a party needs both. The first system
	// that fits applies.
	Match string `koanf:"match" setting:"public"`

	AccountSystem `koanf:",squash"`
}

// BuiltInSystems are the kinds whose keys are the fields of AccountSystem.
var BuiltInSystems = []string{"ledger", "fineract", "blnk", "http"}

// DefaultSystem names a tenant's accountSystem in collectionKeys.
const DefaultSystem = "default"

// With returns the tenant with a further account system in the place of its default one.
func (t Tenant) With(s FurtherSystem) Tenant {
	t.AccountSystem = s.AccountSystem
	return t
}

// SystemKind returns the kind of the tenant's default account system.
func (t Tenant) SystemKind() string { return cmp.Or(t.AccountSystem.Kind, "ledger") }

// compileMatch compiles a [FurtherSystem.Match].
var compileMatch = cached(func(match string) (*regexp.Regexp, error) { return regexp.Compile("^(?:" + match + ")$") })

// has reports whether a party is looked up here. Without PartyIDTypes and Match, only the id of an account leads here.
func (s FurtherSystem) has(party contract.Party) bool {
	if len(s.PartyIDTypes) > 0 && !slices.Contains(s.PartyIDTypes, party.Type) {
		return false
	}
	if s.Match == "" {
		return len(s.PartyIDTypes) > 0
	}
	pattern, err := compileMatch(s.Match) // The validation rejects one that fails.
	return err == nil && pattern.MatchString(partyid.Canonical(party).ID)
}

// SystemOfAccount returns the id of the further account system that has an account; "" for the default one.
func (t Tenant) SystemOfAccount(account string) string {
	id, _, qualified := strings.Cut(account, ":")
	if qualified && slices.ContainsFunc(t.AccountSystems, func(s FurtherSystem) bool { return s.ID == id }) {
		return id
	}
	return ""
}

// SystemOf returns the id of the further account system at which a party is looked up; "" for the default one.
func (t Tenant) SystemOf(party contract.Party) string {
	if id := t.SystemOfAccount(party.ID); id != "" && party.Type == "ACCOUNT_ID" {
		return id
	}
	for _, s := range t.AccountSystems {
		if s.has(party) {
			return s.ID
		}
	}
	return ""
}
