package scenario

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"time"

	"google.golang.org/grpc"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/record"
)

var errNotInCase = errors.New("a scenario's engine does not support this call")

// connect gives the case a client of a real gateway in front of its engine. Every call stays in the process.
func (r *run) connect() (disconnect func(), err error) {
	server, err := gateway.New(gateway.Config{Router: router{r}})
	if err != nil {
		return nil, err
	}
	noSocket := grpc.WithContextDialer(func(context.Context, string) (net.Conn, error) { return nil, errNotInCase })
	if r.client, err = sdk.Dial("passthrough:///scenario", sdk.WithGRPC(gateway.InProcess(server), noSocket)); err != nil {
		return nil, err
	}
	return func() {
		_ = r.client.Close() // It has no connection.
		server.Stop(context.Background())
	}, nil
}

// router is the engine of a case, as a gateway sees it.
type router struct{ run *run }

// Submit implements gateway.Router.
func (r router) Submit(_ context.Context, _ int32, command record.Record) (record.Record, error) {
	switch evaluation, ok := command.Value.(*record.DecisionEvaluation); {
	case ok && len(r.run.Setup.Mocks[evaluation.DecisionID]) > 0:
		return r.mockDecision(evaluation)
	case ok && isProbe(evaluation):
		r.run.nulls.isProbing.Store(true)
		defer r.run.nulls.isProbing.Store(false)
	}
	return r.run.engine.submit(command)
}

// isProbe reports whether the hub only checks that a decision is deployed. Every input is null then.
func isProbe(request *record.DecisionEvaluation) bool { return len(request.Variables) == 0 }

func (r router) mockDecision(request *record.DecisionEvaluation) (record.Record, error) {
	result := &record.DecisionEvaluation{DecisionID: request.DecisionID}
	evaluated := record.Record{Type: record.Event, Value: result}
	if isProbe(request) {
		return evaluated, nil
	}
	mock, _ := r.run.mocked(request.DecisionID, false)
	output, err := json.Marshal(mock.Complete)
	result.DecisionOutput, result.EvaluationFailureMessage = string(output), mock.Fail
	if mock.Response != nil {
		r.run.hub.fail(fmt.Errorf("the mock of the decision %s must use complete or fail, not response", request.DecisionID))
	}
	return evaluated, err
}

// Lookup implements gateway.Router. While a handler waits for an instance, the other jobs run, and the clock stands still.
func (r router) Lookup(ctx context.Context, _ int32, request gateway.LookupRequest, wait time.Duration) (gateway.Instance, error) {
	if inMoneyTask := r.run.places.payment != nil; wait > 0 && !inMoneyTask {
		r.run.hub.fail(r.run.advance(context.WithoutCancel(ctx), 0))
	}
	found := r.run.engine.lookup(request)
	if !found.Found || request.API == record.RestoreAPI { // A case's engine was never restored.
		return gateway.Instance{}, gateway.ErrNotFound
	}
	instance := gateway.Instance{
		ProcessInstanceKey: found.ProcessInstanceKey, ProcessDefinitionKey: found.ProcessDefinitionKey,
		BpmnProcessID: found.BpmnProcessID, Version: found.Version, State: found.State, Variables: found.Variables,
		CreatedAt: found.CreatedAt, EndedAt: found.EndedAt, Journal: found.Journal, Owners: found.Owners,
	}
	for _, i := range found.Incidents {
		instance.Incidents = append(instance.Incidents, gateway.OpenIncident{Key: i.Key, Incident: i.Incident})
	}
	return instance, nil
}

// SubmitNow implements gateway.Router.
func (r router) SubmitNow(ctx context.Context, at int32, command record.Record) (record.Record, error) {
	return r.Submit(ctx, at, command)
}

// Post implements gateway.Router.
func (r router) Post(_ int32, command record.Record) {
	_, err := r.run.engine.submit(command)
	r.run.hub.fail(err)
}

// DataFormat is the one that the engine writes.
func (router) DataFormat() int { return int(dataformat.Known().Newest) }

// PartitionIDs implements gateway.Router.
func (router) PartitionIDs() []int32 { return []int32{partition} }

// PartitionForKey implements gateway.Router.
func (router) PartitionForKey(int64) (int32, error) { return partition, nil }

// PartitionForCorrelationKey implements gateway.Router.
func (router) PartitionForCorrelationKey(string) int32 { return partition }

// NextCreatePartition implements gateway.Router.
func (router) NextCreatePartition() int32 { return partition }

// JobWait implements gateway.Router.
func (router) JobWait(int32) time.Duration { return 0 }

// Topology implements gateway.Router.
func (router) Topology() gateway.Topology { return gateway.Topology{} }

// OpenJobStream implements gateway.Router. The case delivers the jobs itself.
func (router) OpenJobStream(context.Context, gateway.StreamRequest) (gateway.JobStream, error) {
	return nil, errNotInCase
}

// OnJobsAvailable implements gateway.Router.
func (router) OnJobsAvailable(func(string)) {}

// AwaitJobs implements gateway.Router.
func (router) AwaitJobs(string) {}

// Query implements gateway.Router.
func (router) Query(context.Context, int32, string, []byte) ([]byte, error) { return nil, errNotInCase }
