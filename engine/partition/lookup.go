package partition

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/record"
)

// LookupRequest names an instance by its key or, where that is 0, by its idempotency key.
type LookupRequest = core.LookupRequest

// Lookup reads an instance between two decisions; see Query. Of one that runs it waits for the end, as long as it is told to,
// and then for the end of its settlement process. With a JournalLength it waits for the next entry instead.
func (p *Partition) Lookup(ctx context.Context, request LookupRequest, wait time.Duration) (found core.Lookup, err error) {
	var end *end
	var awaited milestone
	deadline := time.Now().Add(wait)
	q, err := p.read(ctx, func(m Machine) {
		l, ok := m.(interface {
			Lookup(core.LookupRequest) core.Lookup
		})
		if !ok {
			return
		}
		found = l.Lookup(request)
		if request.API == record.RestoreAPI {
			found = withOwnRestore(found, &p.config)
		}
		awaited = nextMilestone(request, &found)
		if wait > 0 && awaited.instance != 0 {
			end = p.ends.await(awaited)
		}
	})
	if end != nil {
		defer p.ends.leave(awaited, end)
	}
	if err != nil {
		return found, err
	}
	if end == nil { // A lookup that waits reads again, and only its last read needs the proof.
		return found, p.confirm(q)
	}
	late := time.NewTimer(wait)
	defer late.Stop()
	select {
	case <-end.came:
		return p.Lookup(ctx, request, time.Until(deadline))
	case <-late.C:
	case <-ctx.Done():
		return found, ctx.Err()
	case <-p.done:
		return found, ErrStopped
	}
	return p.Lookup(ctx, request, 0)
}

// nextMilestone returns what a lookup waits for; zero if it is complete.
func nextMilestone(request LookupRequest, found *core.Lookup) milestone {
	switch {
	case request.JournalLength > 0 && int(request.JournalLength) == len(found.Journal):
		return milestone{instance: found.ProcessInstanceKey, entry: true}
	case request.JournalLength > 0:
		return milestone{}
	case found.Found && found.State == record.InstanceActive:
		return milestone{instance: found.ProcessInstanceKey}
	}
	return milestone{instance: found.Settlement}
}

// withOwnRestore completes the last restore of the state, which lacks this node's until the first decision.
func withOwnRestore(last core.Lookup, c *Config) core.Lookup {
	last.CreatedAt, last.EndedAt = c.BackupAt, max(last.EndedAt, c.RestoredAt)
	byEarlierRelease := c.RestoredAt != 0 && c.BackupAt == 0 // its recovery has left no record
	last.Found = last.Found && last.EndedAt != 0 && !byEarlierRelease
	return last
}
