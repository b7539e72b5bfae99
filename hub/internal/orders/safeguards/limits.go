package safeguards

import (
	"context"

	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/payment"
)

// Limit makes an executor count each payment against its grant, and then against the limits of its payer. A return that the
// executor books frees those limits.
func (s Service) Limit(e *executor.Executor, ofPayers velocity.TenantLimits) {
	counter, book := starts.NewCounter(s.Engine), s.Returns(inbox.New(s.Engine)).Book
	e.Limits = func(ctx context.Context, p *payment.Payment, payer payment.Spender) (*payment.Rejection, error) {
		if rejection, err := counter.Claim(ctx, p); rejection != nil || err != nil || !p.Terms.Meets(payment.PayerLimits) {
			return rejection, err
		}
		return ofPayers.Claim(ctx, p, payer)
	}
	e.BookReturn = func(ctx context.Context, p *payment.Payment, r payment.Return) (_ payment.Booking, err error) {
		if r.Booking, err = book(ctx, p, r); err != nil || r.State != payment.ReturnBooked {
			return r.Booking, err
		}
		return r.Booking, ofPayers.Free(ctx, p, r)
	}
}
