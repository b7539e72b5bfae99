package main

import (
	"context"
	_ "embed"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
)

//go:embed models/four-tasks.bpmn
var fourTasks []byte

// runFourTasks measures a bare process with as many tasks as a payment has, on the same kind of server. No payment can cost less.
func (b *bench) runFourTasks(ctx context.Context) (result, error) {
	s, err := b.startPayhub(ctx, "dev")
	if err != nil {
		return result{}, err
	}
	defer s.end()
	w := work{
		address: s.addresses["grpc"], servers: []*process{s.process}, inFlight: payers, warm: time.Second, window: b.window(5 * time.Second),
	}
	return nodes{s}.exported(ctx, func() (result, error) {
		return runSteps(ctx, w, "four-tasks", `{"amount":"0.01"}`, sdk.Resource{Name: "four-tasks.bpmn", Content: fourTasks})
	})
}
