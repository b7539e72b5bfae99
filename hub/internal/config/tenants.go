package config

import (
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Tenant is one institution that pays and is paid through this hub. Only its ID is needed: the rest of a tenant of the
// local scheme has defaults.
type Tenant struct {
	// ID is what callers send as Platform-TenantId.
	ID string `koanf:"id" setting:"public" identity:"true"`
	// Clients are the common names of certificates that have the role payment-client for this tenant.
	Clients []string `koanf:"clients" setting:"public"`
	// Scheme selects how payments reach other institutions: local (the default) or mojaloop.
	Scheme string `koanf:"scheme" setting:"public"`
	// Flows maps purposes to process ids, e.g. payment-transfer: PayerFundTransfer-{dfspid}. ID@3 or ID@TAG pins a version.
	// Other purposes use the scheme's built-in flows.
	Flows map[string]string `koanf:"flows" setting:"public"`
	// Hooks binds processes and decisions to its payments. Flows and Hooks are reloaded when the configuration file changes.
	Hooks Hooks `koanf:"hooks" setting:"public"`
	// Fees are the rules for the fees that hooks and flows add to its payments.
	Fees Fees `koanf:"fees" setting:"public"`
	// Checks guard against mistakes in its flows, hooks and orders.
	Checks Checks `koanf:"checks" setting:"public"`
	// SuspenseAccounts maps currencies to the accounts that get money which has arrived and cannot be credited, e.g. USD: suspense-usd.
	SuspenseAccounts map[string]string `koanf:"suspenseAccounts" setting:"public"`
	// EscrowAccounts hold money until its payment's flow passes it on or gives it back. No other payment may debit them.
	EscrowAccounts []string `koanf:"escrowAccounts" setting:"public"`
	// LoanCentsAccounts maps currencies to the accounts that get the cents of a loan's payout on a rail that pays only whole units.
	LoanCentsAccounts map[string]string `koanf:"loanCentsAccounts" setting:"public"`
	// DefaultPayee is the tenant that is paid when a caller names no institution. Another tenant is paid only by phone number, e-mail
	// address or IBAN.
	DefaultPayee string `koanf:"defaultPayee" setting:"public"`
	// ConflictStatus is the HTTP status for an idempotency key reused with a different request: 409 (the default) or 400.
	ConflictStatus int `koanf:"conflictStatus" setting:"public"`
	// ImportedPayments lets payhub phee import bring its payments from Payment Hub EE. Each new request is then compared with them, so
	// keep it for engine.idempotency.retention after the last import.
	ImportedPayments bool `koanf:"importedPayments" setting:"public"`
	// LatePolicy handles a success that arrives after its payment ended: book, reverse or operator (the default).
	LatePolicy string `koanf:"latePolicy" setting:"public"`
	// Country, such as KE, gives national phone numbers in all orders their calling code: 0712000112 is read as 254712000112.
	Country string `koanf:"country" setting:"public"`
	// Times overrides the flows' timeouts for all payments of the tenant.
	Times Times `koanf:"times"`
	// AccountSystem holds the accounts of the tenant's customers.
	AccountSystem AccountSystem `koanf:"accountSystem"`
	// AccountSystems are further ones. The ids of their accounts begin with theirs, as in roster:1042.
	AccountSystems []FurtherSystem `koanf:"accountSystems"`
	// CollectionKeys maps the keys of an account in POST /channel/collection to an id of accountSystems, or to default. Without
	// accountSystems the names are free, and replace {ams} in the flow's id. The default is ACCOUNTID: roster, FOUNDATIONALID: paygops.
	CollectionKeys map[string]string `koanf:"collectionKeys" setting:"public"`
	// Rails are the schemes and providers through which it pays and collects from parties outside the hub.
	Rails []Rail `koanf:"rails"`
	// Routes pick the rails of a payment whose caller names no institution.
	Routes []Route `koanf:"routes" setting:"public"`
	// Directory turns a programme into a payer, and a beneficiary's id into a payee.
	Directory Directory `koanf:"directory"`
	// PayerLimits bound the number and the sum of the payments from each of its accounts.
	PayerLimits []PayerLimit `koanf:"payerLimits" setting:"public"`
	// AccountAttributes names those of an account, such as tier, that its flows and hooks read.
	// Those of payerLimits and grants need not be listed.
	AccountAttributes []string `koanf:"accountAttributes" setting:"public"`
	// CollectionRepeats is how often a flow may try a collection again that has failed for lack of funds or by expiry. The default is 0.
	CollectionRepeats int `koanf:"collectionRepeats" setting:"public"`
	// Grants let flows and other processes start payments between its accounts.
	Grants []Grant `koanf:"grants" setting:"public"`
	// Mojaloop configures the tenant as a DFSP in a Mojaloop scheme.
	Mojaloop Mojaloop `koanf:"mojaloop"`
	// GSMA is the tenant's mobile money provider.
	GSMA GSMA `koanf:"gsma"`
	// MPESA is the tenant's M-PESA business account, for collections.
	MPESA MPESA `koanf:"mpesa"`
	// Jobs declares what the tenant's own job types do with money in flows without legs. An undeclared job may have moved money.
	Jobs []Job `koanf:"jobs" setting:"public"`
	// PaymentHubEE is for a tenant that keeps Payment Hub EE's connectors or callers.
	PaymentHubEE PaymentHubEE `koanf:"paymentHubEE"`
	// Signature configures the signing of requests and callbacks.
	Signature Signature `koanf:"signature"`
	// Callbacks restricts the callback URLs of the tenant's clients.
	Callbacks Callbacks `koanf:"callbacks" setting:"public"`
	// Reconciliation sets the time zone of its days and its daily run.
	Reconciliation Reconciliation `koanf:"reconciliation" setting:"public"`
}

// Times are how long a tenant's payments wait. Each becomes the variable of its name; 0 leaves the flow's own limit.
type Times struct {
	// AnswerTime is the timeout of one step, such as a request to an account system; usually 30 s.
	AnswerTime time.Duration `koanf:"answerTime"`
	// ConsentTime is how long a payer has to accept a request to pay (1 h) or to confirm a payment (5 min).
	ConsentTime time.Duration `koanf:"consentTime"`
	// RepeatTime is the delay before a rejected late posting or reversal is retried; 1 h.
	RepeatTime time.Duration `koanf:"repeatTime"`
	// AgreeTime is how long a payer has to accept an exchange rate; 5 min.
	AgreeTime time.Duration `koanf:"agreeTime"`
	// PartyTimeout is the timeout of one Mojaloop party lookup; 10 s.
	PartyTimeout time.Duration `koanf:"partyTimeout"`
	// QuoteTimeout is the timeout of one quote request; 10 s.
	QuoteTimeout time.Duration `koanf:"quoteTimeout"`
	// ExchangeTimeout is the timeout of one currency conversion request; 5 s.
	ExchangeTimeout time.Duration `koanf:"exchangeTimeout"`
	// RequestTimeout is the delay before a request to pay is first polled; 10 s.
	RequestTimeout time.Duration `koanf:"requestTimeout"`
	// TransferTimeout is the delay before a sent transfer is first polled; 15 s.
	TransferTimeout time.Duration `koanf:"transferTimeout"`
	// PatchTimeout is how long to wait for the PATCH after responding RESERVED; 15 s.
	PatchTimeout time.Duration `koanf:"patchTimeout"`
	// Grace is how long after a transfer's expiry "not found" is trusted; 30 s.
	Grace time.Duration `koanf:"graceSeconds"`
	// AuthorizationTimeout is how long the payee's DFSP has to return a one-time password; 2 min.
	AuthorizationTimeout time.Duration `koanf:"authorizationTimeout"`
	// EntryTimeout is how long a payer has to enter a one-time password; 90 s.
	EntryTimeout time.Duration `koanf:"entryTimeout"`
}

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
	OAuth OAuth `koanf:"oauth"`
	// Scopes are requested with the OAuth token, for the kind http.
	Scopes []string `koanf:"scopes" setting:"public"`
	// TLS is the client certificate for the kind http, and the CA of the adapter and its token endpoint.
	TLS Certificates `koanf:"tls"`
	// Holds is for the kind http: native (the default), or debit for a core without holds, where a hold is a debit and a release credits it back.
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
	Limits Limits `koanf:"limits" setting:"public"`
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

// OAuth is a client's registration at an authorization server, for the client credentials grant.
type OAuth struct {
	TokenURL     string `koanf:"tokenUrl" setting:"url"`
	ClientID     string `koanf:"clientId" setting:"user"`
	ClientSecret string `koanf:"clientSecret" setting:"secret"`
}

// Signature says how the requests of a tenant's callers are signed.
type Signature struct {
	// Mode is off (the default), phee-v1 (as Payment Hub EE signs) or jws (a detached JWS).
	Mode string `koanf:"mode" setting:"public"`
	// Key is the file of the callers' certificate or public key (PEM).
	Key string `koanf:"key" setting:"file"`
	// SignKey is the file of the private key that callbacks to them are signed with.
	SignKey string `koanf:"signKey" setting:"file"`
}

// Callbacks says where a tenant's callers may be called back.
type Callbacks struct {
	// Hosts are the only hosts that are called, *.example.com for all below; empty is every public address.
	Hosts []string `koanf:"hosts"`
	// Private allows private and loopback addresses and plain HTTP, as dev does. It needs hosts.
	Private bool `koanf:"private"`
	// Method is POST (the default) or PUT.
	Method string `koanf:"method"`
}

// maxCollectionRepeats bounds the reads of each repeat, which looks at all earlier ones.
const maxCollectionRepeats = 100

// validateTenants refuses what no part could work with; whoever uses a setting checks the rest.
func (l *Loaded) validateTenants(refuse func(key, format string, args ...any)) {
	seen := map[string]bool{}
	for _, t := range l.Hub.Tenants {
		choice := func(name, have string, choices ...string) {
			if have != "" && !slices.Contains(choices, have) {
				refuse("hub.tenants", "has a tenant %q whose %s is %q: must be %s", t.ID, name, have, strings.Join(choices, ", "))
			}
		}
		if t.ID == "" || seen[t.ID] {
			refuse("hub.tenants", "has %q twice or an empty name", t.ID)
		}
		seen[t.ID] = true
		if len(t.Clients) > 0 && l.Gateway.Security.Mode == "none" {
			refuse("hub.tenants", "has a tenant %q with clients, and gateway.security.mode none requires no certificate: set it to mtls, or remove them", t.ID)
		}
		if t.CollectionRepeats < 0 || t.CollectionRepeats > maxCollectionRepeats {
			refuse("hub.tenants", "has a tenant %q whose collectionRepeats is %d: must be 0 to %d", t.ID, t.CollectionRepeats, maxCollectionRepeats)
		}
		for _, account := range t.SuspenseAccounts {
			if slices.Contains(t.EscrowAccounts, account) {
				refuse("hub.tenants", "has a tenant %q with %q in both escrowAccounts and suspenseAccounts: give each use its own", t.ID, account)
			}
		}
		choice("scheme", t.Scheme, "local", "mojaloop")
		choice("latePolicy", t.LatePolicy, "book", "reverse", "operator")
		choice("accountSystem.kind", t.AccountSystem.Kind, l.accountSystemKinds()...)
		choice("mojaloop.version", t.Mojaloop.Version, "1.0", "1.1", "2.0")
		choice("mojaloop.format", t.Mojaloop.Format, "fspiop", "iso20022")
		t.Mojaloop.validateFormat(t.ID, refuse)
		choice("mojaloop.flows", t.Mojaloop.Flows, "payhub", "phee")
		choice("mojaloop.ilp", t.Mojaloop.ILP, "v1", "v4")
		t.Mojaloop.validateProviders(t.ID, refuse)
		t.Mojaloop.validateRotation(t.ID, refuse)
		choice("callbacks.method", t.Callbacks.Method, "POST", "PUT")
		choice("signature.mode", t.Signature.Mode, "off", "phee-v1", "jws")
		t.Reconciliation.validate(t.ID, refuse)
		validateAccountCodes(t, refuse)
		if t.Scheme == "mojaloop" {
			simulated := l.simulators && t.Mojaloop.Hub == ""
			if u, err := url.Parse(t.Mojaloop.Hub); !simulated && (err != nil || u.Host == "") {
				refuse("hub.tenants", "has a tenant %q of the scheme mojaloop whose mojaloop.hub is %q: must be the scheme's address, such as https://hub.example", t.ID, t.Mojaloop.Hub)
			}
			if u, err := url.Parse(t.Mojaloop.Passwords); t.Mojaloop.Passwords != "" && (err != nil || u.Host == "") {
				refuse("hub.tenants", "has a tenant %q whose mojaloop.passwords is not an address such as https://bank.example/passwords", t.ID)
			}
			if t.Mojaloop.Passwords != "" && l.Connectors.Webhook.Key == "" {
				refuse("connectors.webhook.key", "is empty, and one-time passwords of tenant %q are posted to a webhook: set it (openssl rand -hex 32 makes one)", t.ID)
			}
			if simulated && l.Scheme.Security.CA != "" {
				refuse("scheme.security.ca", "is set, and the simulated scheme of tenant %q has no certificate: leave it out, or name mojaloop.hub", t.ID)
			}
			if !simulated && l.Scheme.Listen == "" {
				refuse("scheme.listen", "is empty, and tenant %q is reached by its scheme there: name an address", t.ID)
			}
		}
		for i, limits := range []Limits{t.GSMA.Limits, t.MPESA.Limits} {
			if min(limits.PerSecond, limits.Concurrent, limits.Failures) < 0 {
				refuse("hub.tenants", "has a tenant %q with a negative number in %s.limits: 0 is no limit", t.ID, []string{"gsma", "mpesa"}[i])
			}
		}
		t.validateAccountSystems(refuse)
		t.validatePaymentHubEE(refuse)
	}
}

// validateConnectors checks the settings of connectors that are not of one tenant.
func (l *Loaded) validateConnectors(refuse func(key, format string, args ...any)) {
	c := &l.Connectors
	for i, h := range c.HTTP.Certificates {
		switch {
		case h.Host == "" || strings.ContainsAny(h.Host, ":/*"):
			refuse("connectors.http.certificates", "has %q as the host of entry %d: must be a name such as api.example, without scheme and port", h.Host, i+1)
		case (h.Cert == "") != (h.Key == ""):
			refuse("connectors.http.certificates", "has only one of cert and key for %s: a certificate needs its key", h.Host)
		case h.Cert == "" && h.CA == "":
			refuse("connectors.http.certificates", "names no file for %s: give cert and key, ca, or all three", h.Host)
		}
	}
	for _, l := range []struct {
		key  string
		have int
	}{{"perSecond", c.HTTP.Limits.PerSecond}, {"concurrent", c.HTTP.Limits.Concurrent}, {"failures", c.HTTP.Limits.Failures}} {
		if l.have < 0 {
			refuse("connectors.http.limits."+l.key, "is %d: must not be negative", l.have)
		}
	}
	if c.Mail.Server != "" {
		host, port, err := net.SplitHostPort(c.Mail.Server)
		if n, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil || n == 0 || host == "" {
			refuse("connectors.mail.server", "is %q: must be host:port, such as mail.example:587", c.Mail.Server)
		}
		if c.Mail.From == "" {
			refuse("connectors.mail.from", "is empty: e-mails need a sender")
		}
	}
	if n := len(c.Webhook.Key); n > 0 && n < 32 {
		refuse("connectors.webhook.key", "has %d characters: must have at least 32 (openssl rand -hex 32 makes one)", n)
	}
}
