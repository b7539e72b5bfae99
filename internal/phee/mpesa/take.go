package mpesa

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/mpesa"
)

// ErrNotOver means that a callback came about a push that M-PESA itself is not done with, or cannot be asked for.
var ErrNotOver = errors.New("M-PESA has not yet confirmed its callback")

// Take takes a callback of M-PESA: it must come by the URL that was given for the payment and be about its push; then M-PESA is asked
// what became of that, and this is told to the flow. What the callback claims is not believed. Nothing of it is in this
// process' memory, so any replica may take it, also after a restart.
func (c Connector) Take(ctx context.Context, n mpesa.Notification) error {
	p, ok := c.Providers(n.Tenant)
	if !ok {
		return mpesa.ErrForeign
	}
	answer, known, err := c.collection(p, n.Tenant, n.TransactionID).Confirm(ctx, n)
	if err != nil || known {
		return err
	}
	done, err := c.tell(ctx, n.Tenant, n.TransactionID, answer)
	if err == nil && !done {
		err = ErrNotOver
	}
	return err
}
