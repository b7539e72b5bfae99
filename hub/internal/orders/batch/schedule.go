package batch

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// MaxDelay is how far ahead a batch can be scheduled.
const MaxDelay = 31 * 24 * time.Hour

// ErrNeedsFormat means that some node may still ignore a schedule, or start a draft without its approval.
var ErrNeedsFormat = errors.New("scheduled batches, drafts and retries need data format 4: run payhub cluster raise-format")

type formatReader interface {
	WritesFormat(ctx context.Context, format int) (bool, error)
}

var _ formatReader = (*sdk.Client)(nil)

func checkFormat(ctx context.Context, engine fullEngine, order contract.BatchOrder) error {
	const needed = 4
	if order.ExecuteAt == 0 && !order.Draft && order.Retry == nil {
		return nil
	}
	raised, err := engine.formats.WritesFormat(ctx, needed)
	if err == nil && !raised {
		return ErrNeedsFormat
	}
	return err
}

// secondsUntilDue rounds up, and is 0 once a batch may start.
func secondsUntilDue(order contract.BatchOrder, now time.Time) int {
	return int(max(0, order.ExecuteAt-now.UnixMilli()+999) / 1000)
}
