package places

import (
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/ledger"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
)

// BlockAccount makes an account of a built-in ledger reject new payments.
func (k *Kinds) BlockAccount() action.Kind[AccountChange] {
	return action.Kind[AccountChange]{
		Rules: action.Rules{
			Name: contract.ActionBlockAccount, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Unaffected, Moves: action.NoMoney,
		},
		Plan:   k.planAccountChange,
		Effect: action.Fixed("the account rejects new payments; open holds can still be booked or released"),
		Run:    k.onLedger(setStanding(ams.StandingFrozen, "the account is blocked")),
	}
}

// UnblockAccount undoes [Kinds.BlockAccount].
func (k *Kinds) UnblockAccount() action.Kind[AccountChange] {
	return action.Kind[AccountChange]{
		Rules: action.Rules{
			Name: contract.ActionUnblockAccount, Needs: auth.Repair, Approval: action.IfListed, Restore: action.Unaffected, Moves: action.NoMoney,
		},
		Plan:   k.planAccountChange,
		Effect: action.Fixed("the account accepts payments again"),
		Run:    k.onLedger(setStanding(ams.StandingOpen, "the account is unblocked")),
	}
}

func setStanding(standing ams.Standing, done string) ledgerWrite {
	return func(ctx context.Context, books *ledger.Ledger, _ contract.OperatorAction, account ams.Account) (string, error) {
		return done, books.SetStanding(ctx, account, standing)
	}
}
