package inbox

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/inboxkey"
)

// variables are what the jobs of an inbound message read.
type variables struct {
	Message  contract.Inbound       `json:"message"`
	Inbound  contract.InboundStatus `json:"inbound"`
	Decision contract.InboxDecision `json:"decision"`
	Receiver int64                  `json:"processInstanceKey"` // of a receipt
}

// answer is what they write.
type answer struct {
	Inbound  contract.InboundStatus  `json:"inbound"`
	Decision *contract.InboxDecision `json:"decision,omitempty"`
	Message  *contract.Inbound       `json:"message,omitempty"`
}

// work is one job of an inbound message in hand.
type work struct {
	*Inbox
	m    contract.Inbound
	s    contract.InboundStatus
	self int64 // the inbound-message instance
	// amended is the message, if the job has added to its facts.
	amended *contract.Inbound
}

func (b *Inbox) work(job sdk.Job[variables]) *work {
	w := &work{Inbox: b, m: job.Variables.Message, s: job.Variables.Inbound, self: job.ProcessInstanceKey}
	w.s.Steps = slices.Clone(w.s.Steps) // jobs share nothing
	return w
}

// maxSteps bounds what is written down of a message that is tried again and again: the first and the latest steps stay.
const maxSteps = 40

// note writes down what was tried and what came of it.
func (w *work) note(what, got string) { w.record(contract.InboxEvent{What: what, Got: got}) }

func (w *work) record(e contract.InboxEvent) {
	e.At = w.now().UTC()
	if len(w.s.Steps) == maxSteps {
		w.s.Steps = slices.Delete(w.s.Steps, maxSteps/2, maxSteps/2+1)
	}
	w.s.Steps = append(w.s.Steps, e)
}

// done ends a job.
func (w *work) done() sdk.Outcome[answer] { return sdk.Done(answer{Inbound: w.s, Message: w.amended}) }

// again has a job done once more: nothing of it is lost by that.
func again(err error) sdk.Outcome[answer] { return sdk.Retryable[answer](err, 0) }

// settle ends the message with an outcome.
func (w *work) settle(outcome contract.InboxOutcome, reason string) sdk.Outcome[answer] {
	w.s.Outcome, w.s.Next, w.s.Reason = outcome, contract.InboxEnd, reason
	w.metrics.settled(outcome, w.m.Channel)
	return w.done()
}

// wait has the flow wait before it looks again.
func (w *work) wait(d time.Duration, reason string) sdk.Outcome[answer] {
	w.s.Outcome, w.s.Next, w.s.Reason = contract.InboxBuffered, contract.InboxWait, reason
	w.s.Pause = fmt.Sprintf("PT%dS", max(1, int64((d+time.Second-1)/time.Second)))
	return w.done()
}

// left is how long somebody may still come.
func (w *work) left() time.Duration { return w.s.Until.Sub(w.now()) }

// key is the correlation key; empty while it is not known.
func (w *work) key() string {
	if w.m.Key != "" {
		return w.m.Key
	}
	return w.s.Found
}

// find makes sure that the correlation key is known: a message that carries none has that of the payment which its aliases lead to.
func (w *work) find(ctx context.Context) error {
	if w.key() != "" {
		return nil
	}
	owner, err := w.whose(ctx)
	if owner == nil || err != nil {
		return err
	}
	payment, err := w.paymentOf(ctx, owner.key)
	if w.s.Found = payment.TransactionID; err == nil && w.s.Found != "" {
		w.note("looked for its payment", "found by an alias")
	}
	return err
}

// published is the message as the engine gets it, in its present attempt.
func (w *work) published() sdk.Message {
	return sdk.Message{Name: w.m.Name, CorrelationKey: w.key(), ID: w.s.Key + "#" + strconv.Itoa(w.s.Attempt)}
}

// publish gives the message to whoever waits for it, and keeps it for keep at least. settled is false when it is buffered.
func (w *work) publish(ctx context.Context, keep time.Duration) (settled bool, err error) {
	if err := w.find(ctx); err != nil || w.key() == "" {
		w.s.Unpublished = err == nil
		return false, err
	}
	w.s.Unpublished = false
	m := w.published()
	m.TimeToLive, m.Variables = max(keep, 0)+margin, w.m.Variables
	o, err := w.engine.PublishRemembered(ctx, m, memory)
	if err != nil {
		return false, err
	}
	switch other, err := w.otherContent(ctx, o); {
	case err != nil:
		return false, err
	case other: // Receive would have chosen this key, and may have delivered a copy under it
		w.s.Key = keyWithContent(w.s.Key, w.m)
		return w.publish(ctx, keep)
	}
	w.note("published", o.Outcome.String())
	return w.taken(ctx, o)
}

// withdraw takes the message back, or finds out who got it. onItsWay says that an instance has not yet said whether it takes it.
func (w *work) withdraw(ctx context.Context) (settled, onItsWay bool, err error) {
	if w.s.Unpublished {
		return false, false, nil
	}
	o, err := w.engine.Withdraw(ctx, w.published())
	if err != nil || o.Outcome == sdk.Buffered {
		return false, err == nil, err
	}
	w.note("withdrawn", o.Outcome.String())
	settled, err = w.taken(ctx, o)
	return settled, false, err
}

// withdrawAll is withdraw for a job that publishes the next attempt itself: when it is done again, after its worker was killed, that
// attempt may be with the engine already.
func (w *work) withdrawAll(ctx context.Context) (settled, onItsWay bool, err error) {
	if err = w.find(ctx); err == nil {
		settled, onItsWay, err = w.withdraw(ctx)
	}
	for err == nil && !settled && !onItsWay && w.key() != "" {
		w.s.Attempt++
		o, failed := w.engine.Withdraw(ctx, w.published())
		if failed != nil {
			return false, false, failed
		}
		if o.MessageKey == 0 { // it never was
			w.s.Attempt--
			return false, false, nil
		}
		if onItsWay = o.Outcome == sdk.Buffered; !onItsWay {
			settled, err = w.taken(ctx, o)
		}
	}
	return settled, onItsWay, err
}

// taken notes who got the message, if somebody did.
func (w *work) taken(ctx context.Context, o sdk.PublishOutcome) (settled bool, err error) {
	if len(o.Instances) == 0 {
		return false, nil
	}
	w.s.Instance = o.Instances[0]
	if err := errors.Join(w.remember(ctx), w.journal(ctx)); err != nil {
		return false, err
	}
	w.s.Outcome = contract.InboxCorrelated
	if o.Outcome == sdk.Started {
		w.s.Outcome = contract.InboxStarted
	}
	return true, nil
}

// question is the key under which the answer to the same question is remembered.
func (w *work) question() sdk.OnceKey {
	return sdk.OnceKey{Tenant: w.m.Tenant, API: apiAnswer, Key: hex.EncodeToString(inboxkey.Hash(w.m.Channel, w.m.Name, w.key()))}
}

// remember makes this message the answer to its question, so that a later one is known to repeat or contradict it. Answers to
// reads, which have no id, may differ from each other.
func (w *work) remember(ctx context.Context) error {
	if w.m.ID == "" {
		return nil
	}
	err := w.engine.Bind(ctx, w.question(), w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		_, err = w.answered(ctx)
	}
	return err
}

// answered says whether the message's question was answered before by a message with the same content. One with another
// content is noted as contradicted.
func (w *work) answered(ctx context.Context) (same bool, err error) {
	if w.m.ID == "" || w.key() == "" {
		return false, nil
	}
	first, err := w.firstResponse(ctx)
	if errors.Is(err, sdk.ErrNotFound) || err == nil && first.Key == w.self {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	before, err := read(first.Variables)
	if err != nil {
		return false, err
	}
	if before.Inbound.Hash == w.s.Hash {
		w.s.Of = first.Key
		return true, nil
	}
	if w.s.Contradicts == 0 {
		w.s.Contradicts = first.Key
		w.note("compared with an earlier response", "it contradicts that response")
		w.metrics.contradicted(w.m.Channel)
		w.log.Warn("two inbound messages contradict each other", "name", w.m.Name, "tenant", w.m.Tenant, "first", first.Key, "second", w.self)
	}
	return false, nil
}

// owner is an instance whose business the message is.
type owner struct {
	key     int64
	running bool
}

// whose finds the instance that the message belongs to by its aliases: one that runs before one that has ended. nil: none is
// known here.
func (w *work) whose(ctx context.Context) (*owner, error) { return w.owner(ctx, w.m) }

func (b *Inbox) owner(ctx context.Context, m contract.Inbound) (*owner, error) {
	var ended *owner
	for _, alias := range m.Aliases {
		v, err := b.engine.Lookup(ctx, sdk.OnceKey{Tenant: m.Tenant, API: alias.API, Key: alias.Key})
		switch {
		case errors.Is(err, sdk.ErrNotFound):
			continue
		case err != nil:
			return nil, err
		case !v.Ended:
			return &owner{v.Key, true}, nil
		case ended == nil:
			ended = &owner{v.Key, false}
		}
	}
	return ended, nil
}
