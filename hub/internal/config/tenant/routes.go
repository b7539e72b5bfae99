package tenant

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/partyid"
)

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

// MayReachStranger reports whether a payee needs its institution although the route matches it. Without a bank code, an identifier that is
// not global may be another party's on each rail. A Mojaloop scheme has a directory for all of them but the ids of accounts.
func (r Route) MayReachStranger(payee contract.Party, bankCode string) bool {
	hasDirectory := payee.Type != partyid.Account && r.Decision == "" && slices.Equal(r.Rails, []string{SchemeMojaloop})
	return !partyid.IsGlobal(payee) && bankCode == "" && !hasDirectory
}

// Dial returns a party whose phone number, if it has one, is read as it would be dialled in the tenant's country.
func (t Tenant) Dial(party contract.Party) (_ contract.Party, err error) {
	if party.Type == partyid.Phone {
		party.ID, err = partyid.InternationalPhone(t.Country, party.ID)
	}
	return party, err
}

// RouteFor returns the matching route with the longest prefix, and of those the first. It ignores the routes for collections.
func (t Tenant) RouteFor(payee contract.Party, currency string) (best Route, found bool) {
	return t.bestRoute(payee, currency, false)
}

// CollectionRouteFor is [Tenant.RouteFor] among the routes for collections.
func (t Tenant) CollectionRouteFor(payer contract.Party, currency string) (best Route, found bool) {
	return t.bestRoute(payer, currency, true)
}

func (t Tenant) bestRoute(party contract.Party, currency string, collections bool) (best Route, found bool) {
	party, _ = t.Dial(party) // The order's validation rejects an ambiguous number.
	for _, r := range t.Routes {
		begins := r.Prefix == "" || party.Type == partyid.Phone && strings.HasPrefix(partyid.Digits(party.ID), r.Prefix)
		inCurrency := r.Currency == "" || r.Currency == currency
		if r.Collections == collections && begins && inCurrency && (!found || len(r.Prefix) > len(best.Prefix)) {
			best, found = r, true
		}
	}
	return best, found
}

// maxRoute bounds the journal of a payout.
const maxRoute = 5

// CheckRoute returns an error unless a list names one to five of the tenant's rails, each once.
func (t Tenant) CheckRoute(rails []string) error {
	if len(rails) == 0 || len(rails) > maxRoute {
		return fmt.Errorf("a route has 1 to %d rails", maxRoute)
	}
	for i, id := range rails {
		if !t.MayRouteTo(id) || slices.Contains(rails[:i], id) {
			return fmt.Errorf("%.32q is no rail of tenant %s, or occurs twice", id, t.ID)
		}
	}
	return nil
}

func (t Tenant) checkRoutes() error {
	for i, r := range t.Routes {
		err := t.CheckRoute(r.Rails)
		if err == nil && r.Currency != "" {
			_, err = money.ParseCurrency(r.Currency)
		}
		if err == nil && strings.Trim(r.Prefix, "0123456789") != "" {
			err = fmt.Errorf("the prefix %q must be digits", r.Prefix)
		}
		if err == nil && r.Collections && (len(r.Rails) > 1 || r.Decision != "" || !t.HasRail(r.Rails[0])) {
			err = errors.New("a route for collections has one of the tenant's rails, and no decision")
		}
		if err != nil {
			return fmt.Errorf("route %d: %w", i+1, err)
		}
	}
	return nil
}
