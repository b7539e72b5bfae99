package server

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/adapters/ams/reaper"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
)

const (
	reaperCheckInterval = time.Minute
	reaperRetryInterval = time.Second // at a start, the built-in flows may not be deployed yet
)

// superviseReapers starts each tenant's reaper, and starts it again if it is cancelled. Health warns of one that does not scan.
func superviseReapers(n *node, client *sdk.Client) {
	var warnings atomic.Pointer[[]string]
	warnings.Store(new([]string))
	n.onWarnings(func() []string { return *warnings.Load() })
	n.background(func(ctx context.Context) {
		for pause := time.Duration(0); sleep(ctx, pause); {
			var found []string
			pause = reaperCheckInterval
			for _, t := range n.Hub.Tenants {
				running, err := reaper.Running(ctx, client, t.ID)
				if err == nil && running == nil {
					err = reaper.Start(ctx, client, t.ID, holdGrace, holdInterval)
				}
				prefix := fmt.Sprintf("the stale holds of tenant %q are not checked: %s", t.ID, flows.HoldReaper)
				switch {
				case errors.Is(err, sdk.ErrNotSupported):
					return
				case err != nil:
					pause = reaperRetryInterval
					if !temporary(err) { // readiness reports an engine that is down
						found = append(found, fmt.Sprintf("%s cannot be started: %v", prefix, err))
					}
				case running != nil && running.Stuck:
					found = append(found, fmt.Sprintf("%s has an incident; resolve it, or cancel instance %d to restart it", prefix, running.Key))
				}
			}
			warnings.Store(&found)
		}
	})
}
