package api_test

import (
	"strconv"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
)

func TestRetryAfterSpreadsACrowd(t *testing.T) {
	now := time.Unix(1_766_000_000, 0)
	full := func(sdk.Once) (func(), error) { return nil, status.Error(codes.ResourceExhausted, "too much to do") }
	h := newHubAt(t, func() time.Time { return now })
	h.orders.JobWait, h.orders.Admit = time.Second, full
	for _, c := range []struct{ callers, longest int }{
		{400, 8},
		{100, 3},
		{20, 1},
	} {
		now = now.Add(time.Minute)
		longest := 0
		for range c.callers {
			seconds, _ := strconv.Atoi(h.pay().header.Get("Retry-After")) // 0 without the header
			longest = max(longest, seconds)
		}
		if longest != c.longest {
			t.Errorf("%d callers must wait up to %d s, expected %d s", c.callers, longest, c.longest)
		}
	}
}
