package refund

import (
	"context"
	"time"

	"github.com/payhub/payhub/internal/payment/journal"
)

// hasLostUnnamedStarter is [Service.hasLostStarter] for a reservation of data format 6 or earlier. That names no starter, but its
// id derives from the id of its action.
func (s *Service) hasLostUnnamedStarter(ctx context.Context, b *Book, r reservation) (bool, error) {
	if s.now().Sub(r.at) <= cancelGrace {
		return false, nil
	}
	terms := b.Original.Terms
	failed, err := s.archive.FailedActions(ctx, terms.TransactionID)
	for _, a := range failed {
		switch key := a.Action.ID; r.TransactionID {
		case journal.TransactionID(terms.Owner(), "correct", key), journal.TransactionID(r.Tenant, "assign", key):
			return s.now().Sub(time.UnixMilli(a.ChangedAt)) > cancelGrace, nil
		}
	}
	return false, err
}
