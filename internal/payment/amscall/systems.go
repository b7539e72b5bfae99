package amscall

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// FindPartyAt is [FindParty] at one of a tenant's account systems, in the hub's ids of accounts. id is empty for the default system.
func FindPartyAt(ctx context.Context, system ams.System, id string, party contract.Party) ams.Outcome[ams.Party] {
	return qualified(id, FindParty(ctx, system, localParty(id, party)))
}

func localParty(system string, party contract.Party) contract.Party {
	if party.Type == "ACCOUNT_ID" {
		party.ID, _ = payment.LocalAccount(system, party.ID)
	}
	return party
}

func qualified(system string, outcome ams.Outcome[ams.Party]) ams.Outcome[ams.Party] {
	party, found := outcome.Value()
	if !found {
		return outcome
	}
	party.Account = ams.Account(payment.QualifiedAccount(system, string(party.Account)))
	return ams.Done(party)
}

// Reads sends the reads of a tenant to the account system that has the party or the account. All other calls go to the default one.
type Reads struct {
	ams.System
	Further map[string]ams.System
	// SystemOf returns the key in Further of a party's system, or "".
	SystemOf func(contract.Party) string
}

// LookupParty implements ams.System.
func (r Reads) LookupParty(ctx context.Context, id ams.PartyID) ams.Outcome[ams.Party] {
	party := contract.Party{Type: id.Type, ID: id.Identifier, SubID: id.SubID}
	further := r.SystemOf(party)
	if further == "" {
		return r.System.LookupParty(ctx, id)
	}
	return FindPartyAt(ctx, r.Further[further], further, party)
}

// holder returns the system that has an account, its id, and its own id of the account.
func (r Reads) holder(account ams.Account) (system ams.System, id string, local ams.Account) {
	for id, system := range r.Further {
		if local, isThere := payment.LocalAccount(id, string(account)); isThere {
			return system, id, ams.Account(local)
		}
	}
	return r.System, "", account
}

// Validate implements ams.System.
func (r Reads) Validate(ctx context.Context, request ams.ValidateRequest) ams.Outcome[ams.Party] {
	system, id, local := r.holder(request.Account)
	request.Account = local
	return qualified(id, system.Validate(ctx, request))
}

// Quote implements ams.System.
func (r Reads) Quote(ctx context.Context, request ams.QuoteRequest) ams.Outcome[ams.Quote] {
	system, _, local := r.holder(request.Account)
	request.Account = local
	return system.Quote(ctx, request)
}

// Balance implements ams.System.
func (r Reads) Balance(ctx context.Context, account ams.Account) ams.Outcome[ams.Balance] {
	system, _, local := r.holder(account)
	return system.Balance(ctx, local)
}

// IsLoan reports whether the account of a leg is a loan.
func IsLoan(l *payment.Leg) bool {
	local, _ := payment.LocalAccount(l.System, l.Account)
	_, isLoan := ams.Account(local).Loan()
	return isLoan
}
