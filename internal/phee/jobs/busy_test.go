package jobs_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
)

// busySystem takes no hold for an hour, and has no trace of one.
type busySystem struct{ ams.System }

func (busySystem) Capabilities() ams.Capabilities { return ams.Capabilities{} }

func (busySystem) Hold(context.Context, ams.HoldRequest) ams.Outcome[ams.Receipt] {
	return ams.NotSent[ams.Receipt](&sdk.Busy{After: time.Hour, Cause: errors.New("429")})
}

func (busySystem) Status(_ context.Context, r ams.Reference) ams.Outcome[ams.Status] {
	return ams.Done(ams.Status{Reference: r, State: ams.StateNone})
}

// To be held back costs no retry, so it is no reason to answer at the last one.
func TestAMovementWaitsForABusySystem(t *testing.T) {
	g, client := sdktest.NewGateway(t)
	defer sdktest.Run(t, client, jobs.Hold(func(string) (ams.System, bool) { return busySystem{}, true }))()
	job := g.Add(&gatewaypb.ActivatedJob{Type: contract.JobHold, Retries: 1, Variables: `{"request":` + hold5 + `}`})
	if end := g.Await(t, job, "waiting", "completed", "incident"); end.State != "waiting" || end.Retries != 1 {
		t.Errorf("%+v, want it waiting with its retry", end)
	}
}
