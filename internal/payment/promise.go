package payment

import (
	"fmt"

	"github.com/payhub/payhub/flows/contract"
)

// CheckPromise rejects a lookup if fees and splits would leave the payee less than [Settings.Promised]. Every change of the legs is
// followed by a lookup, so this comes before the collection. Money that may have moved before a restore is not given up.
func CheckPromise(p *Payment, found *Lookup) *Rejection {
	promised := p.Terms.Promised
	if !promised.IsPositive() || !p.Terms.Ruleset().StrictEdits {
		return nil
	}
	if p.Restore != nil && p.History.AcceptedAt <= p.Restore.At {
		return nil
	}
	left, charge := p.Leg(PayerLeg).Amount, p.Leg(PayeeLeg).Quoted
	if payee, quoted := found.Legs[PayeeLeg]; quoted {
		charge = payee.Quoted
	}
	if charge.Currency == p.Leg(PayeeLeg).Amount.Currency {
		left.Minor -= beforeExchange(p, charge).Minor
	}
	for _, l := range p.Legs {
		if l.Bearer != "" || l.Role == RoleSplit {
			left.Minor -= beforeExchange(p, l.Amount).Minor
		}
	}
	if left.Minor >= promised.Minor {
		return nil
	}
	reason := fmt.Sprintf("the quote has promised the payee %s, and fees and splits would leave %s. "+
		"A quote has only the fees that the payee's hook and the account system had then", promised, left)
	return &Rejection{Code: contract.CodeInvalidLeg, Reason: reason, Step: StepFlow}
}
