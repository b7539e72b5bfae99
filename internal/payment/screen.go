package payment

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
)

// Screening is the verdict of the screening hooks on the customers that the flow's own run of the hooks has not seen.
type Screening struct {
	// Allowed has the [Fingerprint] of each leg that has passed, by the leg's id.
	Allowed   map[string]string `json:"allowed,omitempty"`
	Rejection Rejection         `json:"rejection,omitzero"`
}

// Fingerprint identifies what a screening hook learns about a credit from the lookups. A verdict counts only for its fingerprint.
func Fingerprint(p *Payment, l *Leg) string {
	payer := p.Leg(PayerLeg)
	seen := []string{p.Terms.TransactionID, l.ID, l.Tenant, l.Party.ID, l.Account, l.Name, payer.Account, payer.Name}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", seen))
	return base64.RawURLEncoding.EncodeToString(sum[:12])
}

// unscreened lists the credits to customers that screening has not allowed in their present form.
func unscreened(p *Payment) []*Leg {
	if !p.Terms.Ruleset().ScreensEveryCredit || p.started() {
		return nil
	}
	var legs []*Leg
	for _, l := range p.side(Credit) {
		customer := l.ID == PayeeLeg || l.Role == RoleSplit || l.MayBeCustomer
		mayHaveHooks := MayBeScreened(p) || AtFurtherTenant(p, l)
		if customer && mayHaveHooks && l.Screened != Fingerprint(p, l) {
			legs = append(legs, l)
		}
	}
	return legs
}

// MayBeScreened reports whether a screening hook may see the payee.
func MayBeScreened(p *Payment) bool { return len(p.Terms.Screenings) > 0 }

// AtFurtherTenant reports whether a credit is at another tenant than the payee's. The terms do not have that tenant's payee hooks.
func AtFurtherTenant(p *Payment, l *Leg) bool {
	payee := p.Leg(PayeeLeg)
	return l.Tenant != payee.Tenant || l.Rail != payee.Rail
}

// notePayeeScreened follows the flow's run of the hooks, which has seen the ordered payee.
func notePayeeScreened(p *Payment) {
	payee := p.Leg(PayeeLeg)
	if p.Terms.Ruleset().ScreensEveryCredit && len(p.Terms.Screenings) > 0 && !payee.ReplacesPayee() {
		payee.Screened = Fingerprint(p, payee)
	}
}

func applyScreening(p *Payment, s Screening) {
	if s.Rejection.Code != "" {
		p.Failure = cmp.Or(p.Failure, new(s.Rejection))
	}
	for i := range p.Legs {
		l := &p.Legs[i]
		if allowed, ok := s.Allowed[l.ID]; ok && allowed == Fingerprint(p, l) {
			l.Screened = allowed
		}
	}
}
