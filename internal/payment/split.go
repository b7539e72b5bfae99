package payment

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/payhub/payhub/flows/contract"
)

// Replacement is a split of everything. It keeps the id of the payee's leg, because that leg decides whether the payment completes.
type Replacement struct {
	// Split is the id that the request has given, and Minor its amount. A later fee or split lowers only the leg's amount.
	Split string `json:"split"`
	Minor int64  `json:"minor"`
}

// ReplacesPayee reports whether a split has put its party in the place of the ordered payee.
func (l *Leg) ReplacesPayee() bool { return l.Replacement.Split != "" }

// Holder returns the party of a leg, or else its account as a party.
func (l *Leg) Holder() contract.Party {
	return cmp.Or(l.Party, contract.Party{Type: "ACCOUNT_ID", ID: l.Account})
}

func (p *Payment) addSplit(in editInput) error {
	var r contract.SplitRequest
	if err := DecodeRequest(in.Request, &r); err != nil {
		return err
	}
	payee := p.Leg(PayeeLeg)
	amount, err := p.round(r.Amount, string(payee.Amount.Currency))
	if err != nil {
		return fmt.Errorf("request.amount: %w", err)
	}
	split := Leg{
		ID: cmp.Or(r.ID, "split"), Side: Credit, Role: RoleSplit, Amount: amount, Provenance: in.provenance(p.Terms, r.ID),
		Place: Place{Tenant: cmp.Or(r.Tenant, r.Party.FSP, payee.Tenant)}, Party: r.Party, Account: r.Account,
	}
	isOpen := p.Terms.Ruleset().OpenSplits
	if isOpen {
		split.Unplaced = true
		p.Lookups.noteOtherPayee(split)
	}
	switch known := p.Leg(split.ID); {
	case amount.Minor == 0:
		return nil
	case !isOpen:
	case known != nil:
		split.System = known.System
	case payee.Replacement.Split == split.ID:
		first := *payee
		first.ID, first.Amount.Minor = split.ID, payee.Replacement.Minor
		split.Party, split.System = split.Holder(), payee.System
		return first.sameAs(split)
	case amount == payee.Amount:
		return p.replacePayee(split)
	}
	return p.add(payee, split)
}

// replacePayee gives a split the payee's leg. The terms name the payee's tenant and rail, so neither can change.
func (p *Payment) replacePayee(split Leg) error {
	payee := p.Leg(PayeeLeg)
	switch err := split.validate(); {
	case err != nil:
		return fmt.Errorf("leg %q: %w", split.ID, err)
	case payee.OnRail(), split.Tenant != payee.Tenant:
		return errors.New("a split of everything must stay at the account systems of the payee's tenant")
	case payee.ReplacesPayee():
		return fmt.Errorf("the split %q has already taken everything", payee.Replacement.Split)
	case payee.Role != RolePayee, p.Terms.ReturnOf != "":
		return errors.New("a split cannot take everything from a return, or from money for suspense")
	case p.Terms.Promised.IsPositive():
		return fmt.Errorf("the quote has promised the payee %s", p.Terms.Promised)
	}
	p.Lookups.noteOtherPayee(*payee)
	p.Lookups.ByParty = slices.DeleteFunc(slices.Clone(p.Lookups.ByParty), func(id string) bool { return id == PayeeLeg })
	p.Lookups.Attributes = maps.Clone(p.Lookups.Attributes)
	delete(p.Lookups.Attributes, PayeeLeg)
	split.Replacement = Replacement{Split: split.ID, Minor: split.Amount.Minor}
	split.ID, split.Role, split.Party = PayeeLeg, RolePayee, split.Holder()
	*payee = split
	return nil
}

// OtherPayee has the fields of a [Leg] that say whom it credits.
type OtherPayee struct {
	Place
	Party    contract.Party `json:"party,omitzero"`
	Account  string         `json:"account,omitempty"`
	Unplaced bool           `json:"unplaced,omitempty"`
}

func (l *Lookups) noteOtherPayee(leg Leg) {
	other := OtherPayee{Place: leg.Place, Party: leg.Party, Account: leg.Account, Unplaced: leg.Unplaced}
	if leg.Holder().ID != "" && !slices.Contains(l.OtherPayees, other) {
		l.OtherPayees = append(slices.Clip(l.OtherPayees), other)
	}
}

// BlockedByOtherPayee begins the reason why a payment waits that may have credited another account in its payee's place.
const BlockedByOtherPayee = "the hub was restored from a backup, and a split may have sent the money to another account before that. " +
	"Run payhub backup recover. If that does not have the payment, reverse any credits with its id in the books, and decide retry"

// MayHavePaidOtherPayee reports whether an audit must look beyond the payee's leg. A flow computes its splits again after a restore,
// and may get another result: the payment itself lowers the amount that is due on a loan.
func MayHavePaidOtherPayee(p *Payment) bool {
	payee := p.Leg(PayeeLeg)
	return p.Restore != nil && p.Restore.MaySplit && !payee.OnRail() && p.covered() && p.first(payee) == nil
}

// PayeeCredit returns the first credit of the payee's leg, as it would be admitted now.
func PayeeCredit(p *Payment) *Operation { return p.propose(p.Leg(PayeeLeg), Post, nil) }
