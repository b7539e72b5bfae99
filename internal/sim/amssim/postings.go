package amssim

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Postings implements ams.PostingLister without faults, so that reconciliation sees what faults have left.
func (f *Faulty) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	return ams.Postings(ctx, f.System, from, to, visit)
}
