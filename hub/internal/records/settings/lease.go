package settings

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

const (
	// LeaseTerm is how long a read of the log vouches for a version. So long after an append, no node starts a payment on an older one.
	LeaseTerm = 3 * PollInterval
	// failoverTime is how long payments wait for an expired lease. It is below the timeout of an API request.
	failoverTime = 8 * time.Second
	// minWait covers one poll, so that the first payment after a longer outage is not rejected.
	minWait       = 2 * PollInterval
	checkInterval = 50 * time.Millisecond
)

// ErrOutdated is why a node without a lease starts no payment.
var ErrOutdated = errors.New("this node cannot confirm that it has the latest settings")

// Lease records when a version of the settings was last known to be the latest. The zero Lease has expired.
type Lease struct {
	expiry atomic.Pointer[time.Time]
}

// Renew records that a read which began at a time found no later version. It never shortens the lease.
func (l *Lease) Renew(readAt time.Time) {
	expiry := readAt.Add(LeaseTerm)
	for {
		old := l.expiry.Load()
		if old != nil && old.After(expiry) {
			return
		}
		if l.expiry.CompareAndSwap(old, &expiry) {
			return
		}
	}
}

// Overdue reports whether a poll should have renewed the lease by now.
func (l *Lease) Overdue() bool { return time.Until(l.expiresAt()) <= LeaseTerm/2 }

func (l *Lease) expiresAt() time.Time {
	if expiry := l.expiry.Load(); expiry != nil {
		return *expiry
	}
	return time.Time{}
}

// Check returns [ErrOutdated] unless the version is recent enough for a payment that began at a time. An outage therefore does not
// affect earlier payments. The error is also an [sdk.Busy], so a job that waits loses no retry.
func (l *Lease) Check(began time.Time) error {
	expiry := l.expiresAt()
	if began.Before(expiry) || time.Now().Before(expiry) { // the engine's clock, which gave began, may be ahead
		return nil
	}
	return &sdk.Busy{After: PollInterval, Cause: ErrOutdated}
}

// Await is Check for a payment that begins now. It waits for a renewal for as long as a failover may take.
func (l *Lease) Await(ctx context.Context) error {
	began := time.Now()
	for {
		err := l.Check(began)
		timedOut := l.Lost() && time.Since(began) >= minWait
		if err == nil || timedOut {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(checkInterval):
		}
	}
}

// Lost reports whether the lease has been expired for longer than a failover takes.
func (l *Lease) Lost() bool { return time.Since(l.expiresAt()) >= failoverTime }
