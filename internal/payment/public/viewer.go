package public

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Viewer is who reads a payment. The zero value sees nothing.
type Viewer struct {
	Tenant string `json:"tenant"`
	// Accounts limit the viewer to some of the tenant's customers, unless the list is empty. Each is written as [Account] does.
	Accounts []string `json:"accounts,omitempty"`

	// Caller names the key of a viewer with Accounts, as [payment.Instruction] names a payment's creator.
	Caller string `json:"caller,omitempty"`
	// UnresolvedAt is when an alias among Accounts was last found to have no account, if there is such an alias. It may have one since.
	UnresolvedAt time.Time `json:"-"`

	all bool
}

// Auditor sees every payment whole.
func Auditor() Viewer { return Viewer{all: true} }

// Account writes a party as TYPE/id, or as TYPE/id/subId.
func Account(party contract.Party) string {
	if party.Type == "MSISDN" {
		party.ID = strings.TrimPrefix(party.ID, "+")
	}
	name := party.Type + "/" + escapeSlash.Replace(party.ID)
	if party.SubID != "" {
		name += "/" + escapeSlash.Replace(party.SubID)
	}
	return name
}

// ParseAccount is the inverse of [Account].
func ParseAccount(name string) (party contract.Party) {
	for _, field := range []*string{&party.Type, &party.ID, &party.SubID} {
		*field, name, _ = strings.Cut(name, "/")
		if plain, err := url.PathUnescape(*field); err == nil {
			*field = plain
		}
	}
	return party
}

// AccountID is the type of a party that is named by the id of its account.
const AccountID = "ACCOUNT_ID"

var escapeSlash = strings.NewReplacer("%", "%25", "/", "%2F")

// Covers reports whether the viewer may act for a customer of its tenant.
func (v Viewer) Covers(party contract.Party) bool {
	return len(v.Accounts) == 0 || slices.Contains(v.Accounts, Account(party))
}

// Sees reports whether the viewer may know of a payment: it is on either side, or has another leg such as a split or a fee.
func (v Viewer) Sees(p *payment.Payment) bool { return v.SightOf(p).Visible }

// Tenants lists the tenants whose viewers may see a payment.
func Tenants(p *payment.Payment) []string {
	tenants := []string{p.Terms.Tenant, p.Terms.PayeeTenant}
	for _, l := range slices.Concat(p.Legs, p.Dropped) {
		if !slices.Contains(tenants, l.Tenant) {
			tenants = append(tenants, l.Tenant)
		}
	}
	return tenants
}

// IsParty reports whether the viewer is on either side of a payment.
func (v Viewer) IsParty(p *payment.Payment) bool { return v.Pays(p) || v.Receives(p) }

// Pays reports whether the viewer is on the payer's side.
func (v Viewer) Pays(p *payment.Payment) bool { return v.owns(legOf(p, payment.PayerLeg)) }

// Receives reports whether the viewer is on the payee's side. The ordered payee stays there if a split has replaced its leg.
func (v Viewer) Receives(p *payment.Payment) bool {
	payee := legOf(p, payment.PayeeLeg)
	return v.owns(payee) || payee.ReplacesPayee() && v.owns(payment.Leg{Place: payee.Place, Party: p.Terms.Payee})
}

// Ordered reports whether the viewer has ordered a payment.
func (v Viewer) Ordered(p *payment.Payment) bool { return v.SightOf(p).Order }

func (v Viewer) owns(l payment.Leg) bool {
	switch {
	case v.all:
		return true
	case v.Tenant == "" || v.Tenant != l.Tenant:
		return false
	case len(v.Accounts) == 0:
		return true
	case l.OnRail(): // the same number on a rail is another account
		return false
	}
	return v.Covers(l.Party) || v.Covers(contract.Party{Type: AccountID, ID: l.PartyAccount()})
}
