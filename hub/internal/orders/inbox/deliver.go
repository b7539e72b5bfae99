package inbox

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// deliver serves contract.JobInboxDeliver: the message goes to whoever waits for it; if nobody does, it stays with the engine
// for those who come, and it is found out whose it is.
func (b *Inbox) deliver(ctx context.Context, job sdk.Job[variables]) sdk.Outcome[answer] {
	w := b.work(job)
	settled, err := offerToRecipient(ctx, w)
	if err == nil && !settled {
		settled, err = w.publish(ctx, w.left())
	}
	if err == nil && !settled && w.aboutParty() {
		settled, err = w.offerBriefly(ctx)
	}
	if err != nil {
		return again(err)
	}
	if settled {
		return w.settle(w.s.Outcome, "")
	}
	if err := w.keepUnclaimed(ctx); err != nil {
		return again(err)
	}
	switch consumed, err := w.respondToQuery(ctx); {
	case err != nil:
		return again(err)
	case consumed:
		return w.repeats(ctx)
	}
	same, err := w.answered(ctx)
	if err != nil {
		return again(err)
	}
	if same {
		return w.repeats(ctx)
	}
	if watching := w.watch(ctx); watching != nil {
		return watching
	}
	owner, err := w.whose(ctx)
	if err != nil {
		return again(err)
	}
	switch {
	case owner == nil && len(w.peers) > 0 && w.s.From == "":
		w.s.Outcome, w.s.Next, w.s.Reason = contract.InboxBuffered, contract.InboxHandOver, "no payment at this hub matches it"
		return w.done()
	case owner == nil:
		return w.later("no payment at this hub matches it")
	case owner.running:
		w.s.Instance = owner.key
		return w.later("its instance does not wait for it yet")
	}
	w.s.Instance = owner.key
	w.s.Outcome, w.s.Next, w.s.Reason = contract.InboxBuffered, contract.InboxToCheck, "its instance has ended"
	return w.done()
}

// keepUnclaimed makes a final response about a transfer available to the query that precedes a hold's release.
func (w *work) keepUnclaimed(ctx context.Context) error {
	key, final := w.m.UnclaimedKey()
	if !final {
		return nil
	}
	err := w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APIUnclaimed, Key: key}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	return err
}

// later has the flow wait for as long as somebody may still come. A message whose payment is not known yet, because its alias may
// be bound in a moment, is looked at again soon.
func (w *work) later(reason string) sdk.Outcome[answer] {
	pause := w.left()
	if pause <= 0 {
		w.s.Outcome, w.s.Next, w.s.Reason = contract.InboxBuffered, contract.InboxToCheck, reason
		return w.done()
	}
	if w.s.Unpublished {
		w.s.Asks++
		pause = min(pause, growing(w.s.Asks))
	}
	return w.wait(pause, reason)
}

// repeats ends a message that says what another one has said before it to the same question.
func (w *work) repeats(ctx context.Context) sdk.Outcome[answer] {
	settled, onItsWay, err := w.withdraw(ctx)
	switch {
	case err != nil:
		return again(err)
	case onItsWay:
		return w.wait(0, "it is on its way to an instance")
	case settled:
		return w.settle(w.s.Outcome, "")
	}
	return w.settle(contract.InboxDuplicate, "it duplicates an earlier message")
}
