package reconcile

import (
	"context"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/ops"
)

func (x bookings) isWrittenOffGain(row string) bool {
	return x.ofRows[row].Kind == contract.BookWriteOff && x.amounts[row] > 0
}

// writtenOffGains returns the keys of the rows whose money came in and was written off. A rail may still report it.
func (x bookings) writtenOffGains() (keys []string) {
	for row, b := range x.ofRows {
		if x.isWrittenOffGain(row) {
			keys = append(keys, b.Key)
		}
	}
	return keys
}

// notifiedSince returns the key of the payment that has credited the money of such a row, or "". The row may be stored under another of
// its references than the receipt, and no open break would bring the two together.
func (r *intake) notifiedSince(ctx context.Context, l line) (key string, err error) {
	if !r.bookings.isWrittenOffGain(l.ID) {
		return "", nil
	}
	err = r.lookUp(ctx, l.Names(), func(t *ops.PaymentRecord, p payment) {
		hasReceipt := t.Payment.Terms.Received != "" && slices.Contains(l.Names(), t.Payment.Terms.Received)
		if hasReceipt && p.concerns(r.tenant) && p.State == contract.Committed && p.isMovedBy(l) {
			r.addPayment(t, p, false)
			key = p.Key
		}
	})
	return key, err
}
