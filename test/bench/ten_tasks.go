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
// work's model.
func runTenTasks(ctx context.Context, w work) (result, error) {
	resources := []sdk.Resource{{Name: "tier.dmn", Content: tierDecision}, {Name: "ten-tasks.bpmn", Content: tenTasks}}
	return runSteps(ctx, w, "ten-tasks", payload, resources...)
}

// runSteps runs a closed loop of a process whose jobs have the type step. The SDK's worker serves them, and polls where the gateway has
// no job streams.
func runSteps(ctx context.Context, w work, processID, variables string, resources ...sdk.Resource) (result, error) {
	client, err := sdk.Dial(w.address)
	if err != nil {
		return result{}, err
	}
	defer client.Close()
	if _, err := client.Deploy(ctx, resources...); err != nil {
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
			Request:        &gatewaypb.CreateProcessInstanceRequest{BpmnProcessId: processID, Version: -1, Variables: variables},
			RequestTimeout: time.Minute.Milliseconds(), FetchVariables: []string{"tier"},
		})
		return err
	})
	stop()
	return r, errors.Join(err, <-stopped)
}
