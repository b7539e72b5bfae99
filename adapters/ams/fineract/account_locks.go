package fineract

import (
	"context"
	"hash/crc32"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// accountLocks serialise this process's writes to an account. Of concurrent ones, all but one lose against Fineract's optimistic lock.
// Accounts share a slot by their hash, so there must be many more slots than writes under way to a slow Fineract.
type accountLocks []chan struct{}

func newAccountLocks() accountLocks {
	locks := make(accountLocks, 4096)
	for i := range locks {
		locks[i] = make(chan struct{}, 1)
	}
	return locks
}

// locked writes to accounts while no other write of this process does. If its payment can wait in the engine instead, it gives up early
// enough to leave the write some time. A queue for one account, as in a payroll, is then reported as busy: it must look neither like
// an outage nor like a lost response.
func (c *core) locked(ctx context.Context, accounts []ams.Account, write func() ams.Outcome[time.Time]) ams.Outcome[time.Time] {
	deadline, bounded := ctx.Deadline()
	if _, canWait := admitted.CallOf(ctx); !canWait || !bounded {
		unlock, err := c.locks.lock(ctx, accounts)
		if err != nil {
			return ams.NotSent[time.Time](err)
		}
		defer unlock()
		return write()
	}
	busy := ams.NotSent[time.Time](&sdk.Busy{Cause: amscall.ErrAccountBusy})
	queue, cancel := context.WithDeadline(ctx, deadline.Add(-c.options.Timeout/2))
	defer cancel()
	unlock, err := c.locks.lock(queue, accounts)
	if err != nil {
		return busy
	}
	defer unlock()
	// If the queue has left less than the time for one request, a timeout of the reads before the write says nothing about Fineract.
	shortened := time.Until(deadline) < c.options.Timeout
	outcome := write()
	timedOut := outcome.Kind() == ams.KindNotSent && time.Until(deadline) <= 0
	if shortened && timedOut {
		return busy
	}
	return outcome
}

// lock takes its slots in their order, so that two transfers in opposite directions cannot wait for each other.
func (l accountLocks) lock(ctx context.Context, accounts []ams.Account) (unlock func(), err error) {
	var slots, taken []uint32
	for _, account := range accounts {
		slots = append(slots, crc32.ChecksumIEEE([]byte(account))%uint32(len(l)))
	}
	unlock = func() {
		for _, slot := range taken {
			<-l[slot]
		}
	}
	slices.Sort(slots)
	for _, slot := range slices.Compact(slots) {
		select {
		case l[slot] <- struct{}{}: // a free slot is taken even if the time to wait is over
			taken = append(taken, slot)
			continue
		default:
		}
		select {
		case l[slot] <- struct{}{}:
			taken = append(taken, slot)
		case <-ctx.Done():
			unlock()
			return nil, ctx.Err()
		}
	}
	return unlock, nil
}
