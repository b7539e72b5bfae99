package action

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment"
)

// Effect is what an action would do: as data, which an approval is bound to, and as a sentence for the approver.
type Effect struct {
	contract.ActionEffect
	// Sentence may have further lines for a preview. The action stores the first.
	Sentence string
	// Obstacle says why the action would fail. A preview can still be shown, but no approver is asked.
	Obstacle string
}

// Describe returns an effect that has only a sentence so far.
func Describe(format string, args ...any) Effect {
	return Effect{Sentence: fmt.Sprintf(format, args...)}
}

// Fixed is the Effect of a kind that moves no money, and always does the same to its targets.
func Fixed(sentence string) func(context.Context, contract.OperatorAction) (Effect, error) {
	return func(context.Context, contract.OperatorAction) (Effect, error) { return Effect{Sentence: sentence}, nil }
}

// Move adds a movement.
func (e *Effect) Move(from, to contract.EffectParty, amount money.Amount) {
	e.Movements = append(e.Movements, contract.EffectMovement{From: from, To: to, Amount: payment.Wire(amount)})
}

// Warn adds a warning, and the words that continue the sentence with it.
func (e *Effect) Warn(w contract.EffectWarning, format string, args ...any) {
	e.Warnings = append(e.Warnings, w)
	e.Sentence += fmt.Sprintf(format, args...)
}

// Note adds a fact that the movements do not show.
func (e *Effect) Note(fact contract.Fact) { e.Notes = append(e.Notes, fact) }

// Charge adds a fee that a party pays on top of the movements.
func (e *Effect) Charge(from, to contract.EffectParty, fee money.Amount) {
	e.Fees = append(e.Fees, contract.EffectMovement{From: from, To: to, Amount: payment.Wire(fee)})
}

// PartyOf returns the party of a payment's leg, which may be nil.
func PartyOf(leg *payment.Leg) contract.EffectParty {
	if leg == nil {
		return contract.EffectParty{}
	}
	return contract.EffectParty{Role: string(leg.Role), Tenant: leg.Tenant, Rail: leg.Rail, Account: leg.PartyAccount(), Holder: leg.Name}
}

// difference names the part in which an effect is not the one that was shown, or returns "".
func difference(shown, now contract.ActionEffect) string {
	// A stored request may have this warning of an earlier release. Its risk is gone, because such a report is held.
	shown.Warnings = slices.DeleteFunc(slices.Clone(shown.Warnings), func(w contract.EffectWarning) bool { return w.Code == "late-report" })
	switch {
	case !slices.Equal(shown.Movements, now.Movements):
		return "accounts or amounts"
	case !slices.Equal(shown.Attempts, now.Attempts):
		return "attempts"
	case !slices.Equal(shown.Warnings, now.Warnings):
		return "warnings"
	case shown.Priced && !slices.Equal(shown.Fees, now.Fees):
		return "fees"
	}
	return ""
}
