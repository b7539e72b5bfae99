package payments

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// decideByHand marks an action whose debit staff have posted in the account system.
const decideByHand contract.Decision = "by-hand"

// describeByHand is [Kinds.describeSide] for such a debit. It rejects one that the hub could post, because nothing checks it.
func (k *Kinds) describeByHand(ctx context.Context, l *payment.Leg, amount money.Amount) (side, error) {
	takesNoDebit, err := k.takesNoDebit(ctx, l, amount)
	if err != nil {
		return side{}, err
	}
	if !takesNoDebit {
		return side{}, action.Conflict("leave byHand out", "only a loan or an account of a credit-only system is debited by hand").
			Coded("by-hand-misused")
	}
	party := contract.EffectParty{Role: string(payment.RoleByHand), Tenant: l.Tenant, Account: l.Account}
	return side{party: party, words: "the account " + l.Account}, nil
}

func (k *Kinds) takesNoDebit(ctx context.Context, l *payment.Leg, amount money.Amount) (bool, error) {
	system, known := k.Systems(l.Tenant)
	if !known || l.InJournal() {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	request := ams.ValidateRequest{Account: ams.Account(l.Account), Direction: ams.DirectionDebit, Amount: amount}
	outcome := system.Validate(ctx, request)
	rejection, rejected := outcome.Rejection()
	if _, valid := outcome.Value(); !valid && !rejected {
		return false, errSystemSilent()
	}
	return rejected && (rejection.Code == ams.CodeUnsupported || amscall.IsLoan(l) && rejection.Code != ams.CodeAccountNotFound), nil
}
