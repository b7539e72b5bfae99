package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// watch polls a running payment while a result for it is buffered, so that the result becomes late when the payment ends and not only
// after its TTL. Between the end and the next poll, status reads find a success by its pending key. It returns nil if there is
// nothing to watch.
func (w *work) watch(ctx context.Context) sdk.Outcome[answer] {
	if !IsSuccess(w.m.Facts.State) && !ReportsAbort(w.m) || w.s.Unpublished || w.left() <= 0 {
		return nil
	}
	owner, err := w.whose(ctx)
	if err != nil {
		return again(err)
	}
	if owner == nil || !owner.running {
		return nil
	}
	w.s.Instance = owner.key
	if err := w.markPending(ctx); err != nil {
		return again(err)
	}
	pause := min(max(w.now().Sub(w.s.Since), time.Second), 30*time.Second) // doubles with each poll
	return w.wait(min(pause, w.left()), "its instance does not wait for it yet")
}

// markPending links a buffered success to its payment.
func (w *work) markPending(ctx context.Context) error {
	if !IsSuccess(w.m.Facts.State) {
		return nil
	}
	payment, err := w.paymentOf(ctx, w.s.Instance)
	if err != nil || payment.TransactionID == "" {
		return err
	}
	err = w.engine.Bind(ctx, sdk.OnceKey{Tenant: w.m.Tenant, API: contract.APIPending, Key: payment.TransactionID}, w.self)
	if errors.Is(err, sdk.ErrKeyReused) {
		return nil
	}
	return err
}

// ReportsAbort reports whether a message is a Mojaloop scheme's final word that a transfer did not take place.
func ReportsAbort(m contract.Inbound) bool {
	key, final := m.UnclaimedKey()
	return final && key == contract.AbortedKey(m.Aliases[0].Key)
}
