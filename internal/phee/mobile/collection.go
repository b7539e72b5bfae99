package mobile

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/phee/sendings"
)

// MPESA is M-PESA for one business; *mpesa.Client is one.
type MPESA interface {
	Push(ctx context.Context, r mpesa.PushRequest) (mpesa.Answer, error)
	Query(ctx context.Context, checkoutRequestID string) mpesa.Answer
	Told(transactionID, code string) bool
	Health(ctx context.Context) error
}

// APICheckout is the namespace of M-PESA's ids of pushes in the engine's keys.
const APICheckout = "mpesa.checkout"

// ReceiptNumber is the kind of the payment's reference that customers quote.
const ReceiptNumber = "mpesaReceiptNumber"

// entryCallback is the journal entry of a callback that M-PESA did not confirm at once. M-PESA does not repeat a callback, and nothing
// else carries the receipt number, or the id of a push whose response was lost.
const entryCallback = "mpesa callback"

type callback struct {
	CheckoutRequestID string `json:"checkoutRequestId"`
	Receipt           string `json:"receipt,omitempty"`
}

// Collection is one payment from a customer's phone.
type Collection struct {
	Provider              MPESA
	Engine                sendings.Engine
	Inbox                 Inbox
	Tenant, TransactionID string
}

var pushRejectedEarlier = mpesa.Answer{Result: rejected(contract.CodeOther, "M-PESA rejected the push")}

// Log records the pushes. They are not repeatable: M-PESA has no idempotency key.
func (c Collection) Log() sendings.Log {
	return sendings.Log{Engine: c.Engine, Channel: contract.ChannelMPESA, Tenant: c.Tenant, Payment: c.TransactionID}
}

// Push prompts the customer, unless an earlier push may have. After an error this push was not sent.
func (c Collection) Push(ctx context.Context, instance int64, r mpesa.PushRequest, log *slog.Logger) (mpesa.Answer, error) {
	pushes := c.Log()
	number, err := pushes.Announce(ctx, instance)
	switch {
	case errors.Is(err, sendings.ErrOpen): // its callback may still come, and names the payment
		return mpesa.Answer{Result: unknown(err.Error())}, nil
	case errors.Is(err, sendings.ErrClosed):
		return pushRejectedEarlier, nil
	case err != nil:
		return mpesa.Answer{}, err
	}
	if _, err := c.Engine.Claim(ctx, c.pushedKey(r.Amount.Value), instance); err != nil {
		log.Warn("the push's amount was not recorded; its callback is compared with the payment's", "error", err)
	}
	answer, err := c.Provider.Push(ctx, r)
	if err != nil {
		return mpesa.Answer{}, errors.Join(err, pushes.Void(ctx, number, instance))
	}
	if answer.Outcome == contract.Rejected {
		if err := pushes.Refused(ctx, number, instance); err != nil {
			log.Warn("the push's rejection was not recorded; it is not sent again either way", "error", err)
		}
	}
	if answer.CheckoutRequestID != "" { // bound before the job ends: a callback may come at once, to any node
		if err := c.bind(ctx, answer.CheckoutRequestID, instance); err != nil {
			log.Warn("the push's CheckoutRequestID was not recorded; its callback brings it again", "error", err)
		}
	}
	return answer, nil
}

func (c Collection) bind(ctx context.Context, checkoutRequestID string, instance int64) error {
	_, err := c.Engine.Claim(ctx, sdk.OnceKey{Tenant: c.Tenant, API: APICheckout, Key: checkoutRequestID}, instance)
	return err
}

// Query returns what is known of the push. checkoutRequestID is empty if the push's response was lost. The outcome is empty if
// there is nothing to query by.
func (c Collection) Query(ctx context.Context, checkoutRequestID string) (mpesa.Answer, error) {
	sender, err := c.Engine.Lookup(ctx, c.Log().Sender())
	if err != nil && !errors.Is(err, sdk.ErrNotFound) {
		return mpesa.Answer{}, err
	}
	known := callback{CheckoutRequestID: checkoutRequestID}
	for _, e := range sender.Journal {
		var kept callback
		if e.Name == entryCallback && json.Unmarshal(e.Variables, &kept) == nil && cmp.Or(checkoutRequestID, kept.CheckoutRequestID) == kept.CheckoutRequestID {
			known = kept
		}
	}
	if known.CheckoutRequestID != "" {
		known.Receipt = cmp.Or(observer.Of(sender).References[ReceiptNumber], known.Receipt)
		return c.resolve(ctx, sender.Key, known)
	}
	if closed, err := c.Log().Closed(ctx); !closed {
		return mpesa.Answer{}, err
	}
	if void, err := c.Log().AllVoid(ctx); !void {
		return mpesa.Answer{}, err
	}
	return pushRejectedEarlier, nil
}

// Confirm checks that a callback is about this payment's push, and queries M-PESA: what the callback claims is not believed. known is
// true if the payment has the success already, so that the callback only adds the receipt number, or if the callback is an exception.
func (c Collection) Confirm(ctx context.Context, n mpesa.Notification) (answer mpesa.Answer, known bool, err error) {
	if !c.Provider.Told(n.TransactionID, n.Code) {
		return answer, false, mpesa.ErrForeign
	}
	sender, err := c.Engine.Lookup(ctx, c.Log().Sender())
	if errors.Is(err, sdk.ErrNotFound) {
		return answer, false, fmt.Errorf("%w: nothing was sent for it", mpesa.ErrForeign)
	}
	if err == nil {
		err = c.bind(ctx, n.CheckoutRequestID, sender.Key)
	}
	if errors.Is(err, sdk.ErrKeyReused) {
		err = fmt.Errorf("%w: it is another payment's", mpesa.ErrForeign)
	}
	if err != nil {
		return answer, false, err
	}
	if differs, err := c.checkAmount(ctx, sender, n); differs || err != nil {
		return answer, differs, err
	}
	received := callback{n.CheckoutRequestID, n.Receipt}
	if answer, err = c.resolve(ctx, sender.Key, received); err == nil && !Final(answer.Result) {
		err = c.record(ctx, sender.Key, entryCallback, received)
	}
	return answer, answer.Outcome == contract.Done && observer.Of(sender).Reported.Hold.Outcome == contract.Done, err
}

// resolve queries a push, and keeps the receipt number of a paid one with the payment.
func (c Collection) resolve(ctx context.Context, instance int64, push callback) (mpesa.Answer, error) {
	answer := c.Provider.Query(ctx, push.CheckoutRequestID)
	if answer.Outcome == contract.Done {
		if doubt, differs, err := c.amountInDoubt(ctx, push); differs || err != nil {
			return doubt, err
		}
	}
	if answer.Outcome != contract.Done || push.Receipt == "" {
		return answer, nil
	}
	answer.Receipt = push.Receipt
	return answer, c.record(ctx, instance, observer.EntryReference+ReceiptNumber, observer.ProviderReference{Value: push.Receipt})
}

// record appends an entry once, if the payment has a journal. It outlasts a context that a slow query has used up.
func (c Collection) record(ctx context.Context, instance int64, name string, variables any) error {
	journals, ok := c.Engine.(observer.Appender)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	_, _, err := journals.AppendJournal(ctx, sdk.Append{Instance: instance, Name: name, Variables: variables, Unique: true})
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return nil
	}
	return err
}
