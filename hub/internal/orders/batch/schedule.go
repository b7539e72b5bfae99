package batch

import (
	"time"

	"github.com/payhub/payhub/flows/contract"
)

// MaxDelay is how far ahead a batch can be scheduled.
const MaxDelay = 31 * 24 * time.Hour

// secondsUntilDue rounds up, and is 0 once a batch may start.
func secondsUntilDue(order contract.BatchOrder, now time.Time) int {
	return int(max(0, order.ExecuteAt-now.UnixMilli()+999) / 1000)
}
