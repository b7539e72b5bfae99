package backoffice

import (
	"context"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/callback"
	"github.com/payhub/payhub/internal/legacy"
	"github.com/payhub/payhub/internal/legacy/current"
)

// endedEffect says what a decision about a payment whose flow has ended does.
var endedEffect = map[contract.Decision]string{
	contract.DecideDone:     "the payee counts as paid, unless its account system or the scheme reports otherwise; an open hold is booked",
	contract.DecideRejected: "the payee counts as not paid, unless its account system or the scheme reports otherwise; an open hold is released",
	contract.DecideRetry:    "the hold check queries the account systems again now",
}

// decideEnded writes a decision into the journal of a payment whose flow has ended, and wakes the check of its hold if one waits.
func (a *transferActions) decideEnded(
	ctx context.Context, action contract.OperatorAction, view sdk.InstanceView,
) (contract.ActionItem, error) {
	journals, ok := a.engine.(current.Journals)
	if !ok {
		return failed("this engine keeps no journals"), nil
	}
	p := legacy.Of(view)
	if fact := p.Contradiction(action.Decision); fact != "" { // the flow may have gone on while the action waited for approval
		return failed("the decision cannot be %s: %s", action.Decision, fact), nil
	}
	terms := p.Terms
	decision := contract.OperatorDecision{Decision: action.Decision, Reference: action.Reference, Reason: action.Reason, By: action.By}
	if decision.Decision != contract.DecideRetry {
		_, _, err := journals.AppendJournal(ctx,
			sdk.Append{Instance: view.Key, Name: legacy.EntryDecision + action.ID, Variables: decision, Unique: true})
		if err == nil {
			err = current.Record(ctx, journals, view.Key)
		}
		ended := contract.EndedPayment{TransactionID: terms.TransactionID, Tenant: terms.Tenant, PayeeTenant: terms.PayeeTenant, CorrelationID: terms.CorrelationID}
		if err == nil {
			err = batch.RecordChange(ctx, a.engine, ended)
		}
		if err == nil {
			err = callback.Again(ctx, a.engine, ended, contract.ChangeDecision)
		}
		if err != nil {
			return contract.ActionItem{}, err
		}
	}
	decision.Decision = contract.DecideRetry // the check reads the decision from the journal
	_, err := a.engine.PublishRemembered(ctx, sdk.Message{
		Name: contract.MessageOperatorDecision, CorrelationKey: contract.Key(terms.TransactionID, contract.OpRelease), ID: action.ID,
		Variables: contract.OperatorMessage{Operator: decision},
	}, decisionMemory)
	return succeeded("%s", endedEffect[action.Decision]), err
}

// contradictionOf returns the recorded fact that rules a decision out, or "".
func contradictionOf(view sdk.InstanceView, d contract.Decision) string {
	return legacy.Of(view).Contradiction(d)
}
