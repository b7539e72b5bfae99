package main

import (
	"context"
	_ "embed"
	"errors"
	"log/slog"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
)

var (
	//go:embed models/ten-tasks.bpmn
	tenTasks []byte
	//go:embed models/tier.dmn
	tierDecision []byte
)

// runTenTasks runs a closed loop of a process with a decision, seven tasks in sequence and a multi-instance of three. It ignores the
// work's model. The SDK's worker serves the jobs, and polls where the gateway has no job streams.
func runTenTasks(ctx context.Context, w work) (result, error) {
	client, err := sdk.Dial(w.address)
	if err != nil {
		return result{}, err
	}
	defer client.Close()
	if _, err := client.Deploy(ctx, sdk.Resource{Name: "tier.dmn", Content: tierDecision}, sdk.Resource{Name: "ten-tasks.bpmn", Content: tenTasks}); err != nil {
		return result{}, err
	}
	step := sdk.Handle("step", func(context.Context, sdk.Job[struct{}]) sdk.Outcome[struct{}] { return sdk.Done(struct{}{}) }, sdk.MaxJobs(3*w.inFlight))
	working, stop := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() {
		stopped <- client.NewWorker([]sdk.Handler{step}, sdk.Logger(slog.New(slog.DiscardHandler))).Run(working)
	}()
	r, err := callInALoop(ctx, w, func(int, int) error {
		_, err := client.Gateway().CreateProcessInstanceWithResult(ctx, &gatewaypb.CreateProcessInstanceWithResultRequest{
			Request:        &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: "ten-tasks", Version: -1, Variables: payload},
			RequestTimeout: time.Minute.Milliseconds(), FetchVariables: []string{"tier"},
		})
		return err
	})
	stop()
	return r, errors.Join(err, <-stopped)
}
