package scenario

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/core"
	"github.com/payhub/payhub/engine/dataformat"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/engine/state"
)

// start is the time at which every case begins.
var start = time.Date(2030, time.January, 1, 12, 0, 0, 0, time.UTC)

// maxRecords ends a case whose flow loops without waiting.
const maxRecords = 500_000

// engine is one partition on a fake clock.
type engine struct {
	core    *core.Core
	store   *state.Memory
	now     int64 // ms
	records int
	// observe sees every committed batch.
	observe func(*record.Batch)
}

// newEngine starts from the rows of earlier batches.
func newEngine(rows []record.Row, observe func(*record.Batch)) *engine {
	e := &engine{store: state.NewMemory(), now: start.UnixMilli(), observe: observe}
	e.store.Apply(rows)
	e.core = core.New(1, 1, e.store, core.Limits{})
	return e
}

// decide commits one batch, with or without a command.
func (e *engine) decide(commands ...core.Command) ([]core.Response, error) {
	out := e.core.Decide(core.Input{Now: e.now, Seed: uint64(e.records) + 1, Format: dataformat.Known().Newest, Commands: commands})
	e.records++
	if out.Batch != nil {
		e.store.Apply(out.Batch.Rows)
		e.core.Committed(out.Batch)
		e.observe(out.Batch)
		e.records += len(out.Batch.Records)
	}
	if e.records > maxRecords {
		return nil, fmt.Errorf("the case has written more than %d records: a flow may be in an endless loop", maxRecords)
	}
	return out.Responses, nil
}

// send executes a command and returns its response. A rejection is an error.
func (e *engine) send(key int64, intent record.Intent, value record.Value) (record.Value, error) {
	responses, err := e.decide(core.Command{RequestID: 1, Record: record.NewCommand(key, intent, value)})
	if err != nil || len(responses) == 0 {
		return nil, err
	}
	switch r := &responses[0].Record; {
	case r.IsRejection() && r.RejectionType == record.NotFound:
		return nil, notFound(r.RejectionReason)
	case r.IsRejection():
		return nil, errors.New(r.RejectionReason)
	default:
		return r.Value, nil
	}
}

// notFound is the rejection that a gateway reports as NOT_FOUND.
type notFound string

// Error implements error.
func (n notFound) Error() string { return string(n) }

// GRPCStatus gives the error its code.
func (n notFound) GRPCStatus() *status.Status { return status.New(codes.NotFound, string(n)) }

func document(variables any) (record.Document, error) {
	text, err := json.Marshal(variables)
	if err != nil || string(text) == "null" {
		return nil, err
	}
	return record.ParseDocument(text)
}

// CreateOnce implements hooks.Engine.
func (e *engine) CreateOnce(ctx context.Context, once sdk.Once) (_ sdk.Instance, created bool, err error) {
	v := &record.CreatedOnce{
		TenantID: once.Tenant, API: once.API, IdempotencyKey: once.Key, BodyHash: once.BodyHash, BpmnProcessID: once.ProcessID,
		Version: -1, ProcessDefinitionKey: -1, ProcessInstanceKey: -1, EndedAt: -1,
	}
	v.Variables, err = document(once.Variables)
	if j := once.Journal; j != nil && err == nil {
		r := cmp.Or(j.Rules, &enginepb.JournalRules{})
		v.Extras.JournalName, v.Extras.Rules = j.Name, record.JournalRules{
			JobTypes: r.JobTypes, DetailedJobTypes: r.DetailedJobTypes, JobVariables: r.JobVariables, JobTargets: r.JobTargets,
			Watched: r.Watched, Protected: r.Protected, Constant: r.Constant,
			Steps: record.StepRules{
				JobTypePrefix: r.Steps.GetJobTypePrefix(), Settlement: r.Steps.GetSettlementProcessId(), Forbidden: r.Steps.GetForbiddenJobTypes(),
			},
		}
		v.Extras.JournalVariables, err = document(j.Variables)
	}
	if err == nil {
		_, err = e.send(-1, record.CreatedOnceCreate, v)
	}
	for n := 0; n < len(once.Companions) && err == nil; n++ {
		_, _, err = e.CreateOnce(ctx, once.Companions[n])
	}
	view, _ := e.Lookup(ctx, once.OnceKey) // It is missing after an error.
	return view.Instance, err == nil, err
}

// AppendJournal implements register.Engine.
func (e *engine) AppendJournal(_ context.Context, entry sdk.Append) (variables []byte, appended bool, err error) {
	v := &record.Journal{Name: entry.Name, Unique: entry.Unique, Sequence: entry.Sequence}
	if v.Variables, err = document(entry.Variables); err == nil {
		_, err = e.send(entry.Instance, record.JournalAppend, v)
	}
	return nil, err == nil, err
}

// Lookup implements hooks.Engine.
func (e *engine) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	found := e.core.Lookup(core.LookupRequest{TenantID: key.Tenant, API: key.API, IdempotencyKey: key.Key})
	if !found.Found {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	view := sdk.InstanceView{
		Instance: sdk.Instance{Key: found.ProcessInstanceKey, ProcessID: found.BpmnProcessID},
		Ended:    found.State != record.InstanceActive, Completed: found.State == record.InstanceCompleted, Stuck: len(found.Incidents) > 0,
		Variables: found.Variables.AppendJSON(nil), CreatedAt: time.UnixMilli(found.CreatedAt),
	}
	for i, entry := range found.Journal {
		view.Journal = append(view.Journal, sdk.JournalEntry{
			Sequence: int32(i + 1), At: time.UnixMilli(entry.At), Kind: entry.Kind, Name: entry.Name, Ref: entry.Ref,
			Variables: entry.Variables.AppendJSON(nil),
		})
	}
	return view, nil
}

// evaluate is a hooks.Evaluate.
func (e *engine) evaluate(decision string, variables []byte) (output []byte, failure string, err error) {
	input, err := record.ParseDocument(variables)
	if err != nil {
		return nil, "", err
	}
	response, err := e.send(-1, record.DecisionEvaluationEvaluate, &record.DecisionEvaluation{DecisionID: decision, Variables: input, TenantID: record.DefaultTenant})
	if err != nil {
		return nil, "", err
	}
	evaluation := response.(*record.DecisionEvaluation)
	return []byte(evaluation.DecisionOutput), evaluation.EvaluationFailureMessage, nil
}
