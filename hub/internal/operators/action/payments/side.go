package payments

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// side is one account of a draw, as its approver sees it.
type side struct {
	party           contract.EffectParty
	words, obstacle string
	// balance has no code unless the account would accept the posting, and rejection none unless it would reject it.
	balance, rejection contract.Fact
}

func (s side) lacksFunds() bool { return s.rejection.Rejection == contract.CodeInsufficientFunds }

// addTo adds the account's facts to an effect. The first rejection is its failure.
func (s side) addTo(e *action.Effect) {
	if e.Failure = cmp.Or(e.Failure, s.rejection); s.balance.Code != "" {
		e.Note(s.balance)
	}
}

var journalAccounts = map[payment.Role]string{
	payment.RoleReceivable: "the receivables", payment.RoleWriteOff: "the write-offs", payment.RolePosition: "the position of the rail ",
	payment.RoleByHand: "the account that was debited by hand, where staff must take that debit back",
}

func errSystemSilent() error {
	return action.Unavailable("see payhub place list", "the account system does not respond, so its accounts cannot be shown").
		Coded("system-silent")
}

// describeRepayment is [Kinds.describeSide] for a debit that reverses the posting of a repayment.
func describeRepayment(l *payment.Leg) side {
	party := contract.EffectParty{Role: string(l.Role), Tenant: l.Tenant, Account: l.Account}
	return side{party: party, words: "the account " + l.Account + ", whose repayment is reversed,"}
}

// describeDebtor is [Kinds.describeSide] for a debit that is to be a receivable.
func describeDebtor(l *payment.Leg) side {
	party := contract.EffectParty{Role: string(payment.RoleReceivable), Tenant: l.Tenant, Account: l.Account}
	return side{party: party, words: "a receivable, which is collected from the account " + l.Account + " as it has money,"}
}

// describeSide fails if the account system does not respond, because an approver must see whose money moves.
func (k *Kinds) describeSide(ctx context.Context, l *payment.Leg, direction ams.Direction, amount money.Amount) (side, error) {
	s := side{party: contract.EffectParty{Role: string(l.Role), Tenant: l.Tenant}}
	if l.InJournal() {
		s.party.Rail = payment.PositionOf(l.Account)
		s.words = journalAccounts[l.Role] + s.party.Rail
		return s, nil
	}
	s.party.Account, s.words = l.Account, "the account "+l.Account
	system, known := k.Systems(l.Tenant)
	if !known {
		return s, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	account := ams.Account(l.Account)
	outcome := system.Validate(ctx, ams.ValidateRequest{Account: account, Direction: direction, Amount: amount})
	if rejection, rejected := outcome.Rejection(); rejected {
		s.obstacle = amscall.Reason(rejection)
		s.rejection = contract.Fact{Code: "account-rejects", Account: l.Account, Holder: l.Name, Rejection: contract.Code(rejection.Code)}
		if !s.lacksFunds() {
			return s, nil
		}
		s.rejection = contract.Fact{
			Code: "lacks-funds", Account: l.Account, Holder: l.Name, Rejection: s.rejection.Rejection, Amount: payment.Wire(amount),
		}
		if balance, known := system.Balance(ctx, account).Value(); known {
			s.rejection.Balance.Before = payment.Wire(balance.Available)
		}
		return s, nil
	}
	holder, valid := outcome.Value()
	if !valid {
		return s, errSystemSilent()
	}
	if s.party.Holder = holder.Name; holder.Name != "" {
		s.words += " of " + holder.Name
	}
	if balance, known := system.Balance(ctx, account).Value(); known && balance.Available.Currency == amount.Currency {
		if direction == ams.DirectionDebit {
			amount = amount.Neg()
		}
		if after, err := balance.Available.Add(amount); err == nil {
			s.words += " (available: " + balance.Available.Decimal() + " before, " + after.Decimal() + " after)"
			change := contract.FactBalance{Before: payment.Wire(balance.Available), After: payment.Wire(after)}
			s.balance = contract.Fact{Code: "balance", Account: l.Account, Holder: holder.Name, Balance: change}
		}
	}
	return s, nil
}
