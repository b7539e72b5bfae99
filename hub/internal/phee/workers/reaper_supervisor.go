package workers

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/internal/phee/reaper"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
	"github.com/payhub/payhub/internal/platform/transient"
)

// reaperRetryInterval is short, because the built-in flows may not be deployed yet at a start.
const reaperRetryInterval = time.Second

// SuperviseReapers returns a job that starts each tenant's reaper, and starts it again if it is cancelled. The warnings name those that
// do not scan.
func (w *Workers) SuperviseReapers() (job periodic.Func, warnings func() []string) {
	var latest atomic.Pointer[[]string]
	latest.Store(new([]string))
	job = func(ctx context.Context, _ time.Time) error {
		for {
			found, err := startReapers(ctx, w.Engine, w.Settings.TenantIDs())
			latest.Store(&found)
			if err == nil || !retry.Sleep(ctx, reaperRetryInterval) {
				return err
			}
		}
	}
	return job, func() []string { return *latest.Load() }
}

func startReapers(ctx context.Context, client *sdk.Client, tenants []string) (warnings []string, failure error) {
	for _, tenant := range tenants {
		running, err := reaper.Running(ctx, client, tenant)
		if err == nil && running == nil {
			err = reaper.Start(ctx, client, tenant, holdGrace, holdInterval)
		}
		prefix := fmt.Sprintf("the stale holds of tenant %q are not checked: %s", tenant, flows.HoldReaper)
		switch {
		case err != nil:
			failure = err
			if !transient.Is(err) { // readiness reports an engine that is down
				warnings = append(warnings, fmt.Sprintf("%s cannot be started: %v", prefix, err))
			}
		case running != nil && running.Stuck:
			warnings = append(warnings, fmt.Sprintf("%s has an incident; resolve it, or cancel instance %d to restart it", prefix, running.Key))
		}
	}
	return warnings, failure
}
