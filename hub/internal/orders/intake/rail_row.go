package intake

import (
	"context"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/internal/payment"
)

// CreditRow starts the incoming payment of a statement row, as its rail's report would have. references are all that a report of the
// row may have. If another payment has the money, the error is a places.ErrConflict that names it.
func (s *Service) CreditRow(ctx context.Context, on *places.Configured, row rail.Incoming, references []string) error {
	receipt := receipts.Receipt{On: on, Reference: row.ProviderReference, Amount: row.Amount}
	canonical, err := receipt.Canonical(ctx)
	if err != nil {
		return err
	}
	if canonical != receipt {
		return fmt.Errorf("%w: the row that was credited as %s has this reference and amount too", places.ErrConflict, canonical.Reference)
	}
	mentions := slices.DeleteFunc(slices.Clone(references), func(r string) bool { return r == receipt.Reference })
	rival, err := receipt.FindRival(ctx, row, mentions)
	if err != nil {
		return err
	}
	if rival != "" {
		return fmt.Errorf("%w: the row names the payment %s, so match it to that", places.ErrConflict, rival)
	}
	return s.receiveIncoming(ctx, on, row, payment.Evidence{Row: true, Mentions: mentions})
}
