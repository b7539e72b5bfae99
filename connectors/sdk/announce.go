package sdk

import (
	"context"
	"encoding/json"
	"fmt"

	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// Announce writes down in the engine that the job's request is about to leave. Whoever gets the job next, after this worker was killed
// or has lost its lease, asks the resolver before anything is sent. It is for the Do of [HandleResolving], right before it sends, and
// is taken back when Do answers NotSent or Rejected. After an error nothing must be sent: report it as NotSent.
//
// It does not stop a worker that was handed the job before and has not begun it; [JobInfo.AnnounceOnce] does.
func (j JobInfo) Announce(ctx context.Context) error {
	if j.announcement == nil { // a job that a test has made up
		return nil
	}
	return j.announcement.make(ctx)
}

// announcement is what one run of Do has told the engine.
type announcement struct {
	attempt
	before  marker // as the job was delivered
	made    bool
	claimed bool // this run has the right to send
}

func (a *announcement) make(ctx context.Context) error {
	a.made = true // a call that fails may have had its effect too
	err := a.mark(ctx, marker{Failures: a.before.Failures, Unresolved: true, Cleared: a.before.Cleared})
	if err == nil {
		return nil
	}
	err = fmt.Errorf("cannot record that the request is about to be sent: %w", err)
	if transient(status.Code(err)) {
		return &Busy{Cause: err}
	}
	return err
}

// withdraw says that the request did nothing. When that fails it stays in doubt, which is safe.
func (a *announcement) withdraw(ctx context.Context) {
	if !a.made {
		return
	}
	if err := a.mark(ctx, marker{Failures: a.before.Failures, Cleared: a.cleared()}); err != nil {
		a.log.Warn("cannot record that the request was not executed", "error", err)
	}
}

func (a *announcement) mark(ctx context.Context, m marker) error {
	local, err := json.Marshal(map[string]marker{markerVariable: m})
	if err != nil {
		return err
	}
	_, err = a.gateway.SetVariables(ctx, &gatewaypb.SetVariablesRequest{ElementInstanceKey: a.job.ElementInstanceKey, Variables: string(local), Local: true})
	return err
}
