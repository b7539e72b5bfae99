package intake

import (
	"context"

	"github.com/payhub/payhub/internal/payment"
)

// checkSettings rejects a payment while the node's fees, hooks and routes may be outdated. It exempts money that a rail has already
// moved, because the provider may not repeat its report.
func (s *Starter) checkSettings(ctx context.Context, t payment.Terms) error {
	moved := t.Received != "" || t.ReturnOf != "" || t.PaidOut != ""
	if s.AwaitSettings == nil || moved {
		return nil
	}
	if err := s.AwaitSettings(ctx); err != nil {
		return &UnavailableError{Cause: err}
	}
	return nil
}
