// Package tenant defines the settings of the institutions that a hub serves, the rules for them, and their directory.
package tenant

import (
	"cmp"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/phee"
)

// The schemes.
const (
	SchemeLocal    = "local"    // tenants pay each other inside this hub
	SchemeMojaloop = "mojaloop" // a Mojaloop switch stands between institutions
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
	// LatePolicy handles a success that arrives after its payment ended: book, reverse or operator (the default).
	LatePolicy contract.LatePolicy `koanf:"latePolicy" setting:"public"`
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
	Directory Beneficiaries `koanf:"directory"`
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

	phee.Settings `koanf:",squash"`

	// Signature configures the signing of requests and callbacks.
	Signature Signature `koanf:"signature"`
	// Callbacks restricts the callback URLs of the tenant's clients.
	Callbacks Callbacks `koanf:"callbacks" setting:"public"`
	// Reconciliation sets the time zone of its days and its daily run.
	Reconciliation Reconciliation `koanf:"reconciliation" setting:"public"`
}

// String returns the id alone, so that a message or a log never gets the tenant's secrets.
func (t Tenant) String() string { return t.ID }

// LogValue implements slog.LogValuer, for the same reason.
func (t Tenant) LogValue() slog.Value { return slog.StringValue(t.ID) }

// Zone returns the time zone of the tenant's business days.
func (t Tenant) Zone() (*time.Location, error) {
	return loadZone(cmp.Or(t.Reconciliation.TimeZone, t.AccountSystem.TimeZone))
}

var loadZone = cached(time.LoadLocation)

// cached remembers the successful results of a function that is too slow to call for each payment.
func cached[V any](load func(string) (V, error)) func(string) (V, error) {
	var results sync.Map
	return func(key string) (V, error) {
		if result, known := results.Load(key); known {
			return result.(V), nil
		}
		result, err := load(key)
		if err == nil {
			results.Store(key, result)
		}
		return result, err
	}
}

// ReadAttributes lists the attributes of accounts that the tenant's hooks, limits and grants read.
func (t Tenant) ReadAttributes() []string {
	names := slices.Clone(t.AccountAttributes)
	for _, g := range t.Grants {
		for _, end := range []GrantEnd{g.From, g.To} {
			if _, attribute, _ := strings.Cut(end.Party, "."); attribute != "" {
				names = append(names, attribute)
			}
		}
	}
	for _, limit := range t.PayerLimits {
		if limit.Attribute != "" {
			names = append(names, limit.Attribute)
		}
	}
	return names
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

// FlowTimes returns the timeouts as a flow gets them.
func (t Tenant) FlowTimes() contract.Times {
	return contract.Times{
		Answer: contract.Span(t.Times.AnswerTime), Consent: contract.Span(t.Times.ConsentTime), Repeat: contract.Span(t.Times.RepeatTime),
		Agree: contract.Span(t.Times.AgreeTime), Party: contract.Seconds(t.Times.PartyTimeout), Quote: contract.Seconds(t.Times.QuoteTimeout),
		Exchange: contract.Seconds(t.Times.ExchangeTimeout), Request: contract.Seconds(t.Times.RequestTimeout),
		Transfer: contract.Seconds(t.Times.TransferTimeout), Patch: contract.Seconds(t.Times.PatchTimeout),
		Expiry: contract.Seconds(t.Mojaloop.Expiry), Grace: contract.Seconds(t.Times.Grace),
		Authorization: contract.Seconds(t.Times.AuthorizationTimeout), Entry: contract.Seconds(t.Times.EntryTimeout),
	}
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
