package guard

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
)

// Postings implements ams.PostingLister if the core does.
func (g *Guard) Postings(ctx context.Context, from, to time.Time, visit func(ams.Posting) error) error {
	return ams.Postings(ctx, g.core, from, to, visit)
}
