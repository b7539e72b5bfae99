package refund

import (
	"context"

	"github.com/payhub/payhub/internal/payment"
)

// freeLegacyRecovery ends the reservation of a recovery from its own payment, as the release with data format 6 made it. That has only
// the credit, so its payment could never start. Its action then fails, and can be requested again.
func (b *Book) freeLegacyRecovery(ctx context.Context, id string) error {
	if own := b.find(id); own == nil || own.Leg != payment.PayeeLeg {
		return nil
	}
	return b.Free(ctx, id)
}
