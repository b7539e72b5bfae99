//go:build integration || slow

package badday

import (
	"testing"

	"github.com/payhub/payhub/internal/testkit"
	"github.com/payhub/payhub/internal/testkit/hubtest"
)

func TestADeadWebhookReceiver(t *testing.T) {
	hubtest.Test(t, func(t *testing.T) {
		d, _ := begin(t, testkit.Seed(t))
		consumers := []*Consumer{d.Consume(Amber), d.Consume(Cobalt), d.Consume(Jade)}
		d.Traffic(39, 30*second)
		returnedPayout(d, 0, 40*second)
		d.End().Expect(t)
		for _, c := range consumers {
			c.Expect()
			c.pushed.mu.Lock()
			if hubtest.InProcess() && c.pushed.longest > 2*second {
				t.Errorf("beside a dead receiver, a webhook of %s took %s", c.tenant, c.pushed.longest)
			}
			c.pushed.mu.Unlock()
		}
	})
}
