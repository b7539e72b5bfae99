package sdk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// ErrAnnounced means that another delivery of the job has sent its request or still may. Report it as Unknown.
var ErrAnnounced = errors.New("another delivery of the job may have sent the request")

// apiSendings is the namespace of the keys that AnnounceOnce claims.
const apiSendings = "job.sendings"

// AnnounceOnce is [JobInfo.Announce] for a request that must not be sent twice. Of all workers that hold the job, only one may send. The
// others get ErrAnnounced until that one's Do has returned a known outcome or an operator has followed [JobInfo.ResendHint]. The resolver
// must therefore never return NotSent, except for [Busy].
//
// The right to send is a key claimed in the engine's log. Zeebe has no such keys: there the announcement counts if it was stored before the
// job's first lease ended, by this worker's clock.
func (j JobInfo) AnnounceOnce(ctx context.Context) error {
	if j.announcement == nil { // a job made up by a test
		return nil
	}
	return j.announcement.makeOnce(ctx)
}

// ResendHint tells an operator how to allow another request after finding that the last one was not executed.
func (j JobInfo) ResendHint() string {
	value := "null"
	if j.announcement != nil && j.announcement.before.Cleared > 0 {
		value = fmt.Sprintf(`{"cleared":%d}`, j.announcement.before.Cleared+1)
	}
	return "set the task's variable " + markerVariable + " to " + value + " and resolve the incident"
}

func (a *announcement) makeOnce(ctx context.Context) error {
	key := OnceKey{Tenant: a.job.TenantId, API: apiSendings, Key: fmt.Sprintf("%d#%d", a.job.Key, a.before.Cleared+1)}
	first, err := (&Client{engine: a.engine}).Claim(ctx, key, a.job.ProcessInstanceKey)
	switch {
	case errors.Is(err, ErrNotSupported):
		return a.makeWithinLease(ctx)
	case transient(status.Code(err)), status.Code(err) == codes.Canceled:
		return &Busy{Cause: fmt.Errorf("claim the right to send the request: %w", err)}
	case err != nil:
		return fmt.Errorf("claim the right to send the request: %w", err)
	case !first:
		return ErrAnnounced
	}
	a.claimed = true
	return a.make(ctx)
}

// makeWithinLease relies on every later delivery seeing a marker that was stored during this one's lease.
func (a *announcement) makeWithinLease(ctx context.Context) error {
	err := a.make(ctx)
	if !time.Now().Before(time.UnixMilli(a.job.Deadline)) {
		return ErrAnnounced
	}
	return err
}

// cleared is the marker's count once the outcome of this run of Do is known.
func (a *announcement) cleared() int {
	if a.claimed {
		return a.before.Cleared + 1
	}
	return a.before.Cleared
}
