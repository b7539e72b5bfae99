package places

import (
	"context"
	"time"

	"github.com/payhub/payhub/internal/platform/periodic"
)

// AwaitTopUp is the job [periodic.RailTopUp]. It reads the balance of a rail whose payouts wait or fail, because they may lack float.
func (c *Configured) AwaitTopUp(ctx context.Context, _ time.Time) error {
	status := c.Gate.Status()
	isTroubled := status.Backlog > 0 || c.Now().Sub(status.LastErrorAt) < 2*periodic.RailTopUp.Interval
	if isTroubled && !c.Gate.Down() {
		c.ReadBalance(ctx)
	}
	return nil
}
