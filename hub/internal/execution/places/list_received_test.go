package places

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/payhub/payhub/connectors/rail"
)

// busyPaybill has a payment in each minute, and takes a second to list one.
type busyPaybill struct{}

func (busyPaybill) Received(ctx context.Context, from, to time.Time) (listed []rail.Incoming, _ error) {
	for ; from.Before(to) && ctx.Err() == nil; from = from.Add(time.Minute) {
		time.Sleep(time.Second)
		listed = append(listed, rail.Incoming{})
	}
	return listed, ctx.Err()
}

func TestAPeriodThatIsTooBusyForOneListingIsListedWhole(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listed, err := listReceived(t.Context(), busyPaybill{}, time.Now().Add(-48*time.Hour), time.Now())
		if want := 48 * 60; err != nil || len(listed) != want {
			t.Errorf("got %d payments and %v, want %d", len(listed), err, want)
		}
	})
}
