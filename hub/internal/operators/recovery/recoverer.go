package recovery

import (
	"context"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/ops"
)

// Recoverer brings the record of one payment into the restored engine. Calls are concurrent, and must be idempotent.
type Recoverer interface {
	Recover(ctx context.Context, t ops.Transfer) (Result, error)
}

// Wrapper returns a Recoverer that recovers some payments itself, and passes the others on to next.
type Wrapper func(next Recoverer, s Session) Recoverer

// Session is what a [Recoverer] needs of a run.
type Session struct {
	Engine *sdk.Client
	// Old is the store from before the restore. The backup may lack what has changed there from Since on.
	Old   *ops.Store
	Since time.Time
	// Cancel ends an instance that still runs, and counts it.
	Cancel func(context.Context, sdk.InstanceView) error
}

// Result is what the [Report] gets about one payment.
type Result struct {
	Outcome Outcome
	// Unsettled is why an operator must settle the payment. It does not fail the recovery.
	Unsettled error
}

// Outcome names the count of a [Report] that a payment adds to. The zero value adds to none.
type Outcome int

// The outcomes. Stopped is Recreated, for a payment that will not be paid.
const (
	Unchanged Outcome = iota + 1
	Updated
	Recreated
	Stopped
)
