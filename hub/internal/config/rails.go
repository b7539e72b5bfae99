package config

import (
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"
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
	OAuth OAuth `koanf:"oauth"`
	// Scopes are requested with the OAuth token.
	Scopes []string `koanf:"scopes" setting:"public"`
	// TLS is the client certificate for the adapter, and the CA of the adapter and its token endpoint.
	TLS Certificates `koanf:"tls"`
	// Limits apply to the adapter, like accountSystem.limits.
	Limits Limits `koanf:"limits" setting:"public"`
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

// Route sends the payments whose caller names no institution to rails. The one with the longest matching prefix applies.
type Route struct {
	// Prefix begins the payee's phone number, such as "2547"; empty matches every payee.
	Prefix string `koanf:"prefix"`
	// Currency is that of the payment; empty matches all.
	Currency string `koanf:"currency"`
	// Rails are tried in order. The next one is tried only if the payout was not sent, or was rejected by the rail.
	Rails []string `koanf:"rails"`
	// Decision is the id of a DMN decision that may return other rails for a payment.
	Decision string `koanf:"decision"`
	// Collections makes it a route for collections only, by the payer's number. It has one rail, and precedes the default scheme mpesa.
	Collections bool `koanf:"collections"`
}

// PayerLimit bounds the payments from one account in a calendar period of reconciliation.timeZone.
type PayerLimit struct {
	// Period is hour, day, week or month. A named grant may also have ever, with a count of at most 1000.
	Period string `koanf:"period"`
	// Count is the most payments; 0 is no bound.
	Count int `koanf:"count"`
	// Amount is the most that they add up to, without fees; empty is no bound.
	Amount string `koanf:"amount"`
	// Currency is required with amount. The limit then applies only to payments in it.
	Currency string `koanf:"currency"`
	// Attribute, such as tier, restricts the limit to the accounts in which it has Value. An account whose value is missing, or is that
	// of no limit, gets all limits on the attribute.
	Attribute string `koanf:"attribute"`
	// Value is required with attribute.
	Value string `koanf:"value"`
}

// isCommonRailKey reports whether the hub reads a key for every kind of rail.
func isCommonRailKey(key string) bool {
	common := []string{"id", "kind", "pollevery", "maxpending", "incomingkeys", "references", "lowbalance", "statementrows"}
	return slices.Contains(common, strings.ToLower(key))
}

// customRail is a decode hook that keeps only the common keys of a rail whose kind is not built in. The kind validates the rest.
func customRail(_, to reflect.Type, data any) (any, error) {
	settings, _ := data.(map[string]any)
	kind, _ := settings["kind"].(string)
	if to != reflect.TypeFor[Rail]() || kind == "" || kind == "http" {
		return data, nil
	}
	common := maps.Clone(settings)
	maps.DeleteFunc(common, func(key string, _ any) bool { return !isCommonRailKey(key) })
	return common, nil
}

// RailSettings returns the keys of a rail that belong to its kind. tenant and rail are indexes into hub.tenants and its rails.
func (l *Loaded) RailSettings(tenant, rail int) map[string]any {
	tenants, _ := l.values["hub.tenants"].([]any)
	entry, _ := tenants[tenant].(map[string]any)
	for key, value := range entry {
		rails, _ := value.([]any)
		if !strings.EqualFold(key, "rails") || rail >= len(rails) {
			continue
		}
		settings, _ := rails[rail].(map[string]any)
		settings = maps.Clone(settings)
		maps.DeleteFunc(settings, func(key string, _ any) bool { return isCommonRailKey(key) || isRetiredInTenant("rails."+key) })
		return settings
	}
	return nil
}

// validateRails checks the keys that every kind has. Package tenant checks the ids.
func (l *Loaded) validateRails(refuse func(key, format string, args ...any)) {
	if address := l.Callbacks.URL; address != "" {
		u, err := url.Parse(address)
		isWeb := err == nil && u.Host != "" && (u.Scheme == "http" || u.Scheme == "https")
		if !isWeb || strings.ContainsAny(address, "?#") {
			refuse("callbacks.url", "is not an address such as https://hub.bank.example, without a query") // it may hold a password
		}
	}
	for _, t := range l.Hub.Tenants {
		for _, r := range t.Rails {
			if r.Kind == "" {
				refuse("hub.tenants", "has a tenant %q whose rail %q has no kind: use http, mpesa, mtn, gsma, iso20022 or a kind of your own binary",
					t.ID, r.ID)
			}
			if r.PollEvery != 0 && r.PollEvery < time.Millisecond || r.MaxPending != 0 && r.MaxPending < time.Millisecond {
				refuse("hub.tenants", "has a tenant %q whose rail %q has an invalid pollEvery or maxPending: write it as 5s", t.ID, r.ID)
			}
			if min(r.Limits.PerSecond, r.Limits.Concurrent, r.Limits.Failures) < 0 {
				refuse("hub.tenants", "has a tenant %q whose rail %q has a negative number in limits: 0 is no limit", t.ID, r.ID)
			}
		}
	}
}
