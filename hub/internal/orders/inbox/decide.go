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
)

// decide serves contract.JobInboxDecide: what a person or a policy decided about a message is carried out. What cannot be done
// goes back to the desk, with the reason; either way it is written down who decided what.
func (b *Inbox) decide(ctx context.Context, job sdk.Job[variables]) sdk.Outcome[answer] {
	w := b.work(job)
	d := job.Variables.Decision
	if w.s.Desk.IsZero() { // decided while it still waited
		settled, onItsWay, err := w.withdraw(ctx)
		switch {
		case err != nil:
			return again(err)
		case onItsWay:
			return again(errors.New("the message is on its way to an instance"))
		case settled:
			w.decided(d, "nothing was done: a flow had already received it")
			return w.settle(w.s.Outcome, "")
		}
		w.s.Desk = w.now().UTC()
	}
	var got string
	var err error
	switch d.Action {
	case contract.InboxDismiss:
		got = "dismissed"
	case contract.InboxAttach:
		got, err = w.attach(ctx, d)
	case contract.InboxCompensate, contract.InboxRefund:
		got, err = w.act(ctx, d)
	default:
		err = fmt.Errorf("%w: there is no action %q", ErrNotDone, d.Action)
	}
	switch {
	case errors.Is(err, ErrNotDone):
		w.decided(d, err.Error())
		w.s.Next, w.s.Reason = contract.InboxDesk, err.Error()
		if w.s.Outcome == contract.InboxBuffered {
			w.s.Outcome = contract.InboxOrphaned
		}
		return w.done()
	case err != nil:
		return again(err)
	}
	w.decided(d, got)
	w.s.Next, w.s.Resolved, w.s.Reason = contract.InboxEnd, w.now().UTC(), got
	if w.s.Outcome == contract.InboxBuffered {
		w.s.Outcome = contract.InboxOrphaned
	}
	return w.done()
}

// ErrNotDone means that a decision could not be carried out as it stands: another one is needed.
var ErrNotDone = errors.New("not done")

func (w *work) decided(d contract.InboxDecision, got string) {
	w.record(contract.InboxEvent{What: string(d.Action), Got: got, By: d.By, Note: d.Note, ActionID: d.ActionID})
}

// attach gives the message to somebody who waits: named by the correlation key, or by an instance's key or its payment's id, whose
// aliases lead there.
func (w *work) attach(ctx context.Context, d contract.InboxDecision) (string, error) {
	name, key := d.Name, d.Target
	if name == "" {
		name = w.m.Name
	}
	if instance, err := strconv.ParseInt(d.Target, 10, 64); err == nil {
		found, err := w.paymentOf(ctx, instance)
		if err != nil {
			return "", err
		}
		key = cmp.Or(found.TransactionID, key)
	}
	o, err := w.engine.PublishRemembered(ctx, sdk.Message{
		Name: name, CorrelationKey: key, ID: w.s.Key + "#attach", Variables: w.m.Variables,
	}, memory)
	if err != nil {
		return "", err
	}
	if len(o.Instances) == 0 {
		return "", fmt.Errorf("%w: no subscription matches %q with correlation key %q", ErrNotDone, name, key)
	}
	w.s.Outcome, w.s.Instance = contract.InboxCorrelated, o.Instances[0]
	w.metrics.settled(w.s.Outcome, w.m.Channel)
	return fmt.Sprintf("flow %d got it", o.Instances[0]), w.remember(ctx)
}

// paymentOf names an instance's payment; without a transaction id it has none, or there is no such instance.
func (w *work) paymentOf(ctx context.Context, instance int64) (p contract.EndedPayment, err error) {
	v, err := w.engine.LookupInstance(ctx, instance)
	if errors.Is(err, sdk.ErrNotFound) {
		return p, nil
	}
	if err == nil {
		err = json.Unmarshal(v.Variables, &p)
	}
	return p, err
}

// act starts the process of an action, once per payment, with the payment's variables.
func (w *work) act(ctx context.Context, d contract.InboxDecision) (string, error) {
	process := w.actions[d.Action]
	if d.Action == contract.InboxCompensate && w.m.Facts.Collected {
		process = w.collect
	}
	if process == "" {
		return "", fmt.Errorf("%w: this hub has no process to %s", ErrNotDone, d.Action)
	}
	payment, now, err := w.payment(ctx)
	if err != nil {
		return "", err
	}
	var transaction string
	if err := json.Unmarshal(payment[contract.VarTransactionID], &transaction); err != nil {
		return "", fmt.Errorf("%w: the message belongs to no payment that is known; attach it to one, or settle it outside and dismiss it",
			ErrNotDone)
	}
	if why := now.obstacle(d.Action, w.m); why != "" {
		return "", fmt.Errorf("%w: %s", ErrNotDone, why)
	}
	if err := w.verifyWithScheme(ctx, d.Action, now, transaction); err != nil {
		return "", err
	}
	if d.Action == contract.InboxRefund {
		if err := w.excludeRefunds(ctx, payment, transaction); err != nil {
			return "", err
		}
	}
	if d.Action == contract.InboxCompensate {
		if err := w.late.Reserve(ctx, payment); err != nil {
			return "", err
		}
	}
	input := map[string]any{contract.VarLate: payment, contract.VarMessage: w.m, contract.VarDecision: d}
	started, created, err := w.engine.CreateOnce(ctx, sdk.Once{
		OnceKey:  sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILateSettled, Key: transaction},
		BodyHash: contract.SettlementHash(d.Action), ProcessID: process, Variables: input,
	})
	if errors.Is(err, sdk.ErrKeyReused) {
		return "", fmt.Errorf("%w: this payment is already being settled because of another message", ErrNotDone)
	}
	if err == nil {
		err = w.followed(ctx)
	}
	if err != nil {
		return "", err
	}
	if !created {
		return fmt.Sprintf("instance %d of %s was started before", started.Key, process), nil
	}
	return fmt.Sprintf("instance %d of %s was started", started.Key, process), nil
}

// excludeRefunds is reversible for good. A transfer that a scheme brought is COMMITTED, so that its refund may start at any moment: it is put in
// doubt, which a refund reads after its start, and then refunds are looked for once more.
func (w *work) excludeRefunds(ctx context.Context, payment map[string]json.RawMessage, transaction string) error {
	if err := w.reversible(ctx, payment, transaction); err != nil || payment[contract.VarTenant] != nil {
		return err
	}
	err := w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILate, Key: transaction}, w.self)
	if err != nil && !errors.Is(err, sdk.ErrKeyReused) {
		return err
	}
	return w.reversible(ctx, payment, transaction)
}

// reversible says why the payee's credit of a payment cannot be reversed here, if it cannot: ErrNotDone.
func (w *work) reversible(ctx context.Context, payment map[string]json.RawMessage, transaction string) error {
	var payee string
	if err := json.Unmarshal(payment[contract.VarPayeeTenant], &payee); err != nil || payee == "" || !w.serves(payee) {
		return fmt.Errorf("%w: the payee is at another institution, and its credit cannot be reversed here", ErrNotDone)
	}
	refund, now, err := w.refunds(ctx, payee, transaction)
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return nil
	case err != nil:
		return err
	case now.State != contract.Aborted:
		return fmt.Errorf("%w: the payee's institution is already refunding the payment: refund %s is %s; try again if that fails",
			ErrNotDone, refund, now.State)
	}
	return nil
}

// followed makes sure that what is done about a payment shows in its status, and that its caller hears of it, also when the status does
// not follow this message.
func (w *work) followed(ctx context.Context) error {
	if w.s.After != 0 {
		return nil
	}
	payment, err := w.paymentOf(ctx, w.s.Instance)
	if err != nil {
		return err
	}
	if payment.TransactionID == "" { // a scheme brought it: only operators ask what became of it
		w.s.After = w.s.Instance
		return nil
	}
	first, err := w.lead(ctx, payment)
	if err != nil || first {
		return err
	}
	return w.changed(ctx, payment, contract.ChangeSettlement)
}
