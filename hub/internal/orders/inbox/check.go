package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/journal"
)

// check serves contract.JobInboxCheck: the message's time is over. Either somebody got it in the meantime, or nobody will from
// now on, and it is late or an orphan.
func (b *Inbox) check(ctx context.Context, job sdk.Job[variables]) sdk.Outcome[answer] {
	w := b.work(job)
	if watching := w.watch(ctx); watching != nil {
		return watching
	}
	settled, onItsWay, err := w.withdraw(ctx)
	if err == nil && !settled {
		settled, err = offerToRecipient(ctx, w)
	}
	switch {
	case err != nil:
		return again(err)
	case onItsWay:
		return w.wait(0, "it is on its way to an instance")
	case settled:
		return w.settle(w.s.Outcome, "")
	}
	same, err := w.answered(ctx)
	if err != nil {
		return again(err)
	}
	if same {
		return w.settle(contract.InboxDuplicate, "it duplicates an earlier message")
	}
	if len(w.s.Silent) > 0 || w.s.Asks > 0 && len(w.peers) > 0 && w.s.From == "" && w.left() > 0 {
		w.s.Next = contract.InboxHandOver
		return w.done()
	}
	if w.s.Unpublished && w.left() > 0 {
		return w.keep(ctx, w.left(), "no payment at this hub matches it")
	}
	return w.unwanted(ctx)
}

// unwanted says that a message is late or an orphan, and who decides about it. The engine does not have it any more.
func (w *work) unwanted(ctx context.Context) sdk.Outcome[answer] {
	owner, err := w.whose(ctx)
	if err != nil {
		return again(err)
	}
	agrees, err := w.confirms(ctx, owner)
	if err != nil {
		return again(err)
	}
	if agrees {
		w.s.Instance = owner.key
		return w.settle(contract.InboxDuplicate, "it confirms a payment that is COMMITTED")
	}
	reason, err := harmless(ctx, w, owner)
	if err != nil {
		return again(err)
	}
	if reason != "" {
		w.note("closed without an operator", reason)
		if owner == nil {
			return w.settle(contract.InboxOrphaned, reason)
		}
		w.s.Instance = owner.key
		return w.settle(contract.InboxLate, reason)
	}
	w.s.Next, w.s.Desk = contract.InboxDesk, w.now().UTC()
	if owner == nil {
		w.s.Outcome, w.s.Reason = contract.InboxOrphaned, "no hub has a payment that matches it"
		if len(w.s.Silent) > 0 {
			w.s.Reason += "; no response came from " + strings.Join(w.s.Silent, ", ")
		}
		w.note("moved to the exception queue", string(w.s.Outcome))
		w.metrics.settled(w.s.Outcome, w.m.Channel)
		return w.done()
	}
	w.s.Instance, w.s.Outcome, w.s.Reason = owner.key, contract.InboxLate, "its instance has ended"
	if owner.running {
		w.s.Reason = "its instance did not wait for it in time"
	}
	if err := w.describe(ctx); err != nil {
		return again(err)
	}
	if err := w.remember(ctx); err != nil { // another one that says the same adds nothing
		return again(err)
	}
	if err := errors.Join(w.markInDoubt(ctx, owner), w.journal(ctx)); err != nil {
		return again(err)
	}
	w.note("moved to the exception queue", string(w.s.Outcome))
	w.metrics.settled(w.s.Outcome, w.m.Channel)
	return w.byPolicy(ctx, owner)
}

// describe adds what an operator needs to judge a late message: what it reports, about which payment, and for how much.
func (w *work) describe(ctx context.Context) error {
	view, err := w.engine.LookupInstance(ctx, w.s.Instance)
	if errors.Is(err, sdk.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	terms := journal.Read(view).Terms
	if w.m.Facts.State == "" || terms.TransactionID == "" || terms.Amount.Value == "" {
		return nil
	}
	w.s.Reason += fmt.Sprintf("; the message reports %s for payment %s", w.m.Facts.State, terms.TransactionID)
	if w.m.Name == contract.MessageTransfers && w.m.Facts.Amount.Value == "" { // these callbacks never state an amount
		w.m.Facts.Amount = terms.Amount
		w.amended = &w.m
	}
	return nil
}

// lead has the status of a payment, from its end on, follow this message, and its caller hear of it, unless it follows an earlier message.
func (w *work) lead(ctx context.Context, payment contract.EndedPayment) (first bool, err error) {
	err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APILate, Key: payment.TransactionID}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	w.s.After = w.s.Instance
	return true, w.changed(ctx, payment, contract.ChangeLateSuccess)
}

// byPolicy has a late success dealt with as its payment says. A message that contradicts another one is for a person.
func (w *work) byPolicy(ctx context.Context, owner *owner) sdk.Outcome[answer] {
	if owner.running || w.s.Contradicts != 0 || !IsSuccess(w.m.Facts.State) {
		return w.done()
	}
	_, payment, err := w.payment(ctx)
	if err != nil {
		return again(err)
	}
	action, known := map[contract.LatePolicy]contract.InboxAction{
		contract.LateBook: contract.InboxCompensate, contract.LateReverse: contract.InboxRefund,
	}[payment.LatePolicy]
	if !known || w.actions[action] == "" {
		return w.done()
	}
	if why := payment.unproven(w.m); why != "" {
		w.s.Reason += ", and " + why
		return w.done()
	}
	w.s.Next = contract.InboxDecide
	return sdk.Done(answer{Inbound: w.s, Message: w.amended, Decision: &contract.InboxDecision{
		Action: action, By: "policy:" + string(payment.LatePolicy), Note: "late success",
	}})
}

// IsSuccess reports whether a channel's word for a state means that money has moved.
func IsSuccess(state string) bool {
	return slices.Contains([]string{"committed", "completed", "success", "successful", "done"}, strings.ToLower(state))
}

// read takes the variables of an inbound-message instance, or of a receipt.
func read(text []byte) (v variables, err error) {
	err = json.Unmarshal(text, &v)
	v.Inbound.Instance = cmp.Or(v.Inbound.Instance, v.Receiver)
	return v, err
}
