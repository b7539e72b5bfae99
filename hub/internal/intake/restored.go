package intake

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/hub/internal/payments/restored"
	"github.com/payhub/payhub/internal/payment"
)

// checkRecovered rejects a payment from an account while a restore awaits its recovery. The engine cannot tell a new request from the
// repeat of one that was cancelled after the backup, and it may lack the latest flows and screening tables.
func checkRecovered(ctx context.Context, barrier *restored.Barrier, t payment.Terms) error {
	movedByRail := t.PayerRail != "" || t.PaidOut != ""
	if barrier == nil || movedByRail {
		return nil
	}
	err := barrier.Check(ctx, time.Time{})
	if errors.Is(err, restored.ErrAwaitsRecovery) {
		return &UnavailableError{Cause: err}
	}
	return err
}
