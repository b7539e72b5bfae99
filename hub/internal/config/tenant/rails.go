package tenant

import (
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/hub/internal/config/netconf"
)

// Rail is a scheme or provider through which a tenant pays and collects from parties outside the hub.
type Rail struct {
	// ID is what callers name the rail by. It must not be the id of a tenant.
	ID string `koanf:"id" setting:"public" identity:"true"`
	// Kind is http (an adapter of the rail contract), mpesa, mtn, gsma, iso20022, or one that a custom binary registers.
	// All but http define their own keys.
	Kind string `koanf:"kind" setting:"public"`
	// PollEvery is the time between the first queries of a pending operation; the default is 5 s.
	PollEvery time.Duration `koanf:"pollEvery"`
	// MaxPending is how long an operation may be pending before its payment is in doubt; the default is 24 h.
	MaxPending time.Duration `koanf:"maxPending"`
	// IncomingKeys are the bearer tokens, of at least 32 characters, with which the adapter reports incoming payments; empty accepts none.
	IncomingKeys []string `koanf:"incomingKeys" setting:"secret"`
	// References maps what the customer typed in an incoming payment to an account; empty takes it as the account's id.
	References References `koanf:"references" setting:"public"`
	// StatementRows says how the provider lists payments on its statements.
	StatementRows StatementRows `koanf:"statementRows"`
	// LowBalance is the float below which the rail raises an alert, such as "50000 KES".
	LowBalance string `koanf:"lowBalance" setting:"public"`
	// URL is the adapter's address. It and the following keys are for the kind http.
	URL string `koanf:"url" setting:"url"`
	// OAuth gets the bearer token for the adapter; empty sends none.
	OAuth netconf.OAuth `koanf:"oauth"`
	// Scopes are requested with the OAuth token.
	Scopes []string `koanf:"scopes" setting:"public"`
	// TLS is the client certificate for the adapter, and the CA of the adapter and its token endpoint.
	TLS netconf.Certificates `koanf:"tls"`
	// Limits apply to the adapter, like accountSystem.limits.
	Limits netconf.Limits `koanf:"limits" setting:"public"`
}

// StatementRows says how a provider lists payments on its statements.
type StatementRows struct {
	// WithinDays is how many banking days after its execution a payment's row may come, up to 10. Until then it is in transit.
	WithinDays int `koanf:"withinDays" setting:"public"`
	// ReferenceLength is how many characters of a submitted payout's reference the provider keeps, from 8 to 34; 0 is all.
	ReferenceLength int `koanf:"referenceLength" setting:"public"`
}

// References maps the reference of an incoming payment to an account. Money whose reference maps to none goes to suspense.
type References struct {
	// Rules are tried in order.
	Rules []ReferenceRule `koanf:"rules"`
	// Decision is the id of a DMN decision that returns the account's id. It is asked if no rule matches.
	Decision string `koanf:"decision"`
}

// ReferenceRule maps the references of one form.
type ReferenceRule struct {
	// Match is a regular expression for the whole reference, which is in upper case and without spaces.
	Match string `koanf:"match"`
	// Account is the account's id, in which $1 stands for the first group of match.
	Account string `koanf:"account"`
	// PartyIDType, such as MSISDN, makes account an alias of that type, which the account system looks up.
	PartyIDType string `koanf:"partyIdType"`
}

// HasRail reports whether the tenant has a rail with this id.
func (t Tenant) HasRail(id string) bool {
	return slices.ContainsFunc(t.Rails, func(r Rail) bool { return r.ID == id })
}

// RailIDs lists the ids of the tenant's rails.
func (t Tenant) RailIDs() (ids []string) {
	for _, r := range t.Rails {
		ids = append(ids, r.ID)
	}
	return ids
}

// MayRouteTo reports whether a route can name a rail. A tenant's Mojaloop scheme is one, under the scheme's name.
func (t Tenant) MayRouteTo(id string) bool {
	return t.HasRail(id) || t.Scheme == SchemeMojaloop && id == SchemeMojaloop
}

// checkRails makes sure that an fspId names either a rail or a tenant.
func (t Tenant) checkRails(tenants []string) error {
	ids := t.RailIDs()
	for i, id := range ids {
		switch {
		case !idForm.MatchString(id) || id == "." || id == "..":
			return fmt.Errorf("rail %q: an id has 1 to 31 letters, digits, '_', '.' or '-'", id)
		case slices.Contains(tenants, id):
			return fmt.Errorf("rail %q has the id of a tenant (rename the rail)", id)
		case id == SchemeMojaloop && t.Scheme == SchemeMojaloop:
			return fmt.Errorf("rail %q has the name of the tenant's scheme (rename the rail)", id)
		case slices.Contains(ids[:i], id):
			return fmt.Errorf("rail %q occurs twice (remove one)", id)
		}
	}
	return t.checkRoutes()
}

// validate checks the keys that every kind has.
func (r Rail) validate(reject rejecter) {
	if r.Kind == "" {
		reject("rail %q has no kind: use http, mpesa, mtn, gsma, iso20022 or a kind of your own binary", r.ID)
	}
	if r.Kind == "http" && r.URL == "" {
		reject("rail %q has no url: name its adapter's address, such as https://bank.example/payhub", r.ID)
	}
	if r.PollEvery != 0 && r.PollEvery < time.Millisecond || r.MaxPending != 0 && r.MaxPending < time.Millisecond {
		reject("rail %q has an invalid pollEvery or maxPending: write it as 5s", r.ID)
	}
	if r.Limits.HasNegative() {
		reject("rail %q has a negative number in limits: 0 is no limit", r.ID)
	}
}
