package reconcile

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/platform/retry"
)

// catchUpTime is how long a run waits for the operations store.
const catchUpTime = 2 * time.Minute

// markerMessage is the name of messages that no flow waits for.
const markerMessage = "reconciliation-marker"

// CatchUp returns when the store has everything from before the call on every partition. An idle partition shows that with its next
// heartbeat. Marker messages under varying correlation keys are faster, but reach no added partition.
func (s *Service) CatchUp(ctx context.Context) error {
	since, markers := s.Now(), 0
	for range (retry.Backoff{Min: 100 * time.Millisecond, Max: 5 * time.Second}).Polls(ctx) {
		partitions, err := s.Partitions(ctx)
		if err == nil {
			if err = s.behind(ctx, partitions, since); err == nil {
				return nil
			}
		}
		for range 2 * partitions {
			markers++
			if failed := s.Engine.Publish(ctx, sdk.Message{Name: markerMessage, CorrelationKey: strconv.Itoa(markers)}); failed != nil {
				err = errors.Join(err, failed)
				break
			}
		}
		if s.Now().Sub(since) > catchUpTime {
			return fmt.Errorf("the operations store did not catch up with the log in %s: %w", catchUpTime, err)
		}
	}
	return ctx.Err()
}

// behind returns an error unless the store has passed a time on every partition.
func (s *Service) behind(ctx context.Context, partitions int, since time.Time) error {
	if partitions == 0 {
		return errors.New("the engine reports no partitions")
	}
	for partition := 1; partition <= partitions; partition++ {
		until, err := s.store.CompleteUntil(ctx, int32(partition))
		if err != nil {
			return err
		}
		if until <= since.UnixMilli() {
			return fmt.Errorf("partition %d is at %s", partition, time.UnixMilli(until).UTC().Format(time.RFC3339))
		}
	}
	return nil
}
