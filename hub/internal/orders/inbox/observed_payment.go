package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/phee/observer"
)

// payment reads the instance that the message belongs to. It has no variables if it is not known; errNotDone while it runs.
func (w *work) payment(ctx context.Context) (variables map[string]json.RawMessage, s standing, err error) {
	if w.s.Instance == 0 { // an orphan's alias may have been bound since
		owner, err := w.whose(ctx)
		if owner == nil {
			return nil, s, err
		}
		w.s.Instance = owner.key
	}
	v, err := w.engine.LookupInstance(ctx, w.s.Instance)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil, s, nil
	}
	if err != nil {
		return nil, s, err
	}
	if !v.Ended {
		return nil, s, fmt.Errorf("%w: the payment still runs, and may move money itself; attach the message to it, or wait for its end", errNotDone)
	}
	if err = json.Unmarshal(v.Variables, &variables); err != nil {
		return nil, s, err
	}
	contract.NameIncoming(variables)
	variables[contract.VarInstance] = strconv.AppendInt(nil, v.Key, 10)
	return variables, standingOf(observer.Of(v), variables), nil
}

// Obstacle says why a message cannot be compensated or refunded, as far as the instance of its payment shows that; "" if it can.
func Obstacle(action contract.InboxAction, m contract.Inbound, payment sdk.InstanceView) string {
	var variables map[string]json.RawMessage
	if !payment.Ended || json.Unmarshal(payment.Variables, &variables) != nil || variables == nil {
		return "the payment still runs, or cannot be read"
	}
	contract.NameIncoming(variables)
	if action == contract.InboxRefund && variables[contract.VarPayeeTenant] == nil {
		return "the payee is at another institution, and its credit cannot be reversed here"
	}
	return standingOf(observer.Of(payment), variables).obstacle(action, m)
}

// standingOf reads a payment and its variables, named by contract.NameIncoming. What a flow keeps in another shape counts as not set.
func standingOf(p *observer.Payment, variables map[string]json.RawMessage) standing {
	p.RestoreTerms(variables)
	s := standing{Steps: p.Steps(), State: p.Status().State, Decision: p.Decision.Decision}
	text, _ := json.Marshal(variables)
	_ = json.Unmarshal(text, &s)
	return s
}

// confirmsOwnPayout reports whether a message is the provider's callback about a payout that a flow's own task has completed, and
// agrees with it. The task had the result already, so the flow never waits for the message. owner may be nil.
func (w *work) confirmsOwnPayout(ctx context.Context, owner *owner) (bool, error) {
	if owner == nil || owner.running || w.s.Contradicts != 0 || !success(w.m.Facts.State) {
		return false, nil
	}
	view, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	p := observer.Of(view)
	if stated := w.m.Facts.Amount; stated.Value != "" {
		got, unreadable := money.Parse(stated.Value, cmp.Or(stated.Currency, p.Terms.Amount.Currency))
		want, _ := money.Parse(p.Terms.Amount.Value, p.Terms.Amount.Currency) // an unreadable amount equals none
		if unreadable != nil || got != want {
			return false, nil
		}
	}
	return p.PaysByOwnTask() && p.Status().State == contract.Committed, nil
}

// doubted has the payment lead to a success that came when it had been given up: whoever asks for its status must hear of it. One that still
// runs with the payer's money held may be about to give it back, and nobody looks at the message again when it has.
func (w *work) doubted(ctx context.Context, owner *owner) error {
	if w.aborts() {
		return w.markTakenBack(ctx, owner)
	}
	if !success(w.m.Facts.State) {
		return nil
	}
	v, err := w.engine.LookupInstance(ctx, owner.key)
	if errors.Is(err, sdk.ErrNotFound) || err == nil && !mayHaveFailed(observer.Of(v)) {
		return nil
	}
	var payment contract.EndedPayment
	if err == nil {
		err = json.Unmarshal(v.Variables, &payment)
	}
	if err == nil && payment.TransactionID != "" {
		_, err = w.lead(ctx, payment)
	}
	return err
}

// mayHaveFailed reports whether a payment has ended without being committed, or runs and holds money at an account system of this hub.
func mayHaveFailed(p *observer.Payment) bool {
	hold := p.Steps().Hold
	return p.Status().State != contract.Committed && (p.Ended || hold.Outcome == contract.Done && hold.Source != contract.SourceScheme)
}
