package backoffice_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdktest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	queue "github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/phee/lateresults"
)

// engine is an engine in memory, as far as operators need one: it runs the flow operator-action, and writes down what is done
// to it. Its jobs are done by the API's own handlers, over the wire.
type engine struct {
	gateway *sdktest.Gateway

	mu       sync.Mutex
	actions  map[string]*acting
	payments map[int64]sdk.InstanceView
	waiting  []string          // correlation keys that payments wait with for a decision
	kept     map[string][]byte // variables of what belongs to batches
	did      []string
	missing  []int64 // keys that the engine knows no more
	deployed bool
	lost     bool // the next move is done, and its answer lost
	away     int  // how many of the next calls that act find no leader
	closed   bool // the engine starts nothing
}

type acting struct {
	key    int64
	hash   []byte
	record contract.ActionRecord
	job    int64
	ended  bool
}

func newEngine(t testing.TB) (*engine, *sdk.Client) {
	gateway, client := sdktest.NewGateway(t)
	return &engine{gateway: gateway, actions: map[string]*acting{}, payments: map[int64]sdk.InstanceView{}, kept: map[string][]byte{}, deployed: true}, client
}

func (e *engine) note(format string, args ...any) {
	e.did = append(e.did, fmt.Sprintf(format, args...))
}

func (e *engine) Deploy(context.Context, ...sdk.Resource) ([]sdk.Definition, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.deployed = true
	return nil, nil
}

func (e *engine) CreateOnce(_ context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	switch {
	case e.closed:
		return sdk.Instance{}, false, status.Error(codes.Unavailable, "no leader")
	case !e.deployed:
		return sdk.Instance{}, false, status.Error(codes.NotFound, "no such process")
	case strings.HasPrefix(once.API, "batch"):
		text, err := json.Marshal(once.Variables)
		e.kept[once.Key] = text
		return sdk.Instance{}, true, err
	}
	if first := e.actions[once.Key]; first != nil {
		if !bytes.Equal(first.hash, once.BodyHash) {
			return sdk.Instance{}, false, sdk.ErrKeyReused
		}
		return sdk.Instance{Key: first.key}, false, nil
	}
	a := &acting{key: int64(9000 + len(e.actions)), hash: once.BodyHash, record: once.Variables.(contract.ActionRecord)}
	e.actions[once.Key] = a
	if !a.record.Action.Approval {
		e.run(a)
	}
	return sdk.Instance{Key: a.key}, true, nil
}

// run has the action's job done.
func (e *engine) run(a *acting) {
	variables, _ := json.Marshal(a.record)
	a.job = e.gateway.Add(&gatewaypb.ActivatedJob{Type: contract.JobOperatorAct, Variables: string(variables)})
}

func (e *engine) Lookup(_ context.Context, key sdk.OnceKey) (sdk.InstanceView, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if text, there := e.kept[key.Key]; there {
		return sdk.InstanceView{Variables: text}, nil
	}
	a := e.actions[key.Key]
	if a == nil {
		return sdk.InstanceView{}, sdk.ErrNotFound
	}
	if a.job != 0 && !a.ended {
		if end := e.gateway.End(a.job); end.State == "completed" {
			if err := json.Unmarshal([]byte(end.Variables), &a.record); err != nil {
				return sdk.InstanceView{}, err
			}
			a.ended = true
		}
	}
	variables, err := json.Marshal(a.record)
	return sdk.InstanceView{Instance: sdk.Instance{Key: a.key}, Variables: variables, Ended: a.ended, Completed: a.ended, CreatedAt: time.UnixMilli(1)}, err
}

// AppendJournal forgets the entries of the batches' registers, which have no key here. No other instance has a journal.
func (*engine) AppendJournal(_ context.Context, entry sdk.Append) (variables []byte, appended bool, err error) {
	if entry.Instance != 0 {
		return nil, false, errNotMocked
	}
	return nil, true, nil
}

func (e *engine) AwaitJournal(ctx context.Context, key sdk.OnceKey, _ int, _ time.Duration) (sdk.InstanceView, error) {
	return e.Lookup(ctx, key)
}

func (*engine) Bind(context.Context, sdk.OnceKey, int64) error { return nil }

func (e *engine) PublishWithOutcome(ctx context.Context, m sdk.Message) (sdk.PublishOutcome, error) {
	return e.PublishRemembered(ctx, m, 0)
}

func (e *engine) LookupInstance(_ context.Context, key int64) (sdk.InstanceView, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	view, known := e.payments[key]
	if !known {
		return view, sdk.ErrNotFound
	}
	return view, nil
}

func (e *engine) PublishRemembered(_ context.Context, m sdk.Message, _ time.Duration) (sdk.PublishOutcome, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if m.Name == contract.MessageOperatorDecision {
		if !slices.Contains(e.waiting, m.CorrelationKey) {
			return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
		}
		d := m.Variables.(contract.OperatorMessage).Operator
		e.note("decide %s %s by %s", m.CorrelationKey, d.Decision, d.By)
		return sdk.PublishOutcome{Outcome: sdk.Correlated, Instances: []int64{1}}, nil
	}
	if m.Name == contract.MessageManualRecovery {
		if !slices.Contains(e.waiting, m.CorrelationKey) {
			return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
		}
		if text, ok := m.Variables.(json.RawMessage); ok {
			m.Variables = string(text)
		}
		e.note("recover %s %v", m.CorrelationKey, m.Variables)
		return sdk.PublishOutcome{Outcome: sdk.Correlated, Instances: []int64{1}}, nil
	}
	a := e.actions[m.CorrelationKey]
	if a == nil || a.job != 0 || a.ended {
		return sdk.PublishOutcome{Outcome: sdk.NotCorrelated}, nil
	}
	answer := m.Variables.(contract.ApprovalMessage).Approval
	a.record.Approval = &answer
	switch {
	case !answer.Approve:
		a.ended = true
	case a.record.Agreed():
		e.run(a)
	}
	return sdk.PublishOutcome{Outcome: sdk.Correlated, Instances: []int64{a.key}}, nil
}

// does writes down what is done to a key that is there.
func (e *engine) does(key int64, format string, args ...any) error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.away > 0 {
		e.away--
		return status.Error(codes.Unavailable, "no leader")
	}
	if slices.Contains(e.missing, key) {
		return status.Error(codes.NotFound, "no such key")
	}
	e.note(format, args...)
	return nil
}

func (e *engine) Cancel(_ context.Context, key int64) error { return e.does(key, "cancel %d", key) }

func (e *engine) SetVariables(_ context.Context, key int64, variables any) error {
	if text, _ := json.Marshal(variables); string(text) == `{"effectConfirmed":true}` { // an action's own progress
		return nil
	}
	return e.does(key, "set %d %s", key, variables)
}

// MoveToken moves a token once: then it is not there any more.
func (e *engine) MoveToken(_ context.Context, instance, token int64, to string, variables any) error {
	if err := e.does(token, "move %d %d to %s", instance, token, to); err != nil {
		if status.Code(err) == codes.NotFound {
			err = status.Errorf(codes.InvalidArgument, "element instance %d could not be found", token)
		}
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.missing = append(e.missing, token)
	view := e.payments[instance]
	view.Variables, _ = json.Marshal(variables)
	e.payments[instance] = view
	if e.lost {
		e.lost = false
		return status.Error(codes.Aborted, "the leader changed")
	}
	return nil
}

func (e *engine) UpdateJobRetries(_ context.Context, key int64, n int32) error {
	return e.does(key, "retries %d %d", key, n)
}

func (e *engine) ResolveIncident(_ context.Context, key int64) error {
	return e.does(key, "resolve %d", key)
}

var errNotMocked = status.Error(codes.Unimplemented, "the test's engine lacks this call")

func (e *engine) Claim(context.Context, sdk.OnceKey, int64) (bool, error) { return false, errNotMocked }

func (e *engine) Migrate(context.Context, int64, int64, map[string]string) error { return errNotMocked }

// done is what was done to the engine so far.
func (e *engine) done() []string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.did)
}

// refunds keeps the last refund of each payment.
type refunds struct {
	mu    sync.Mutex
	given map[string]string // amounts by original
}

func (r *refunds) Refund(_ context.Context, tenant, _ string, o intake.RefundOrder) (string, error) {
	original, amount := o.Of, o.Amount
	r.mu.Lock()
	defer r.mu.Unlock()
	text := "all of it"
	if amount != nil {
		text = amount.Value + " " + amount.Currency
	}
	r.given[original] = text + " from " + tenant
	return "refund-of-" + original, nil
}

func (r *refunds) RefundOf(_ context.Context, _, original string) (string, contract.Status, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.given[original] == "" {
		return "", contract.Status{}, sdk.ErrNotFound
	}
	return "refund-of-" + original, contract.Status{State: contract.Committed}, nil
}

func (r *refunds) RefundStatus(ctx context.Context, tenant, id string) (contract.Status, error) {
	_, now, err := r.RefundOf(ctx, tenant, strings.TrimPrefix(id, "refund-of-"))
	return now, err
}

func (r *refunds) EqualRefund(_ context.Context, _, original string, amount money.Amount) (string, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if strings.HasPrefix(r.given[original], amount.String()) {
		return "refund-of-" + original, nil
	}
	return "", nil
}

// inbox has the messages m-1 and m-2, which wait for a decision each.
type inbox struct {
	mu      sync.Mutex
	settled map[string]string // who settled a message, how and why
}

func (*inbox) Obstacle(action contract.InboxAction, m contract.Inbound, view sdk.InstanceView) string {
	return queue.New(nil, queue.WrapLateResults(lateresults.Wrap)).Obstacle(action, m, view)
}

func (i *inbox) Decide(_ context.Context, key string, d contract.InboxDecision) (string, bool, error) {
	i.mu.Lock()
	defer i.mu.Unlock()
	switch {
	case d.Target == "elsewhere":
		return "nobody waits there", false, nil
	case key != "m-1" && key != "m-2" || i.settled[key] != "":
		return "", false, sdk.ErrNotFound
	}
	i.settled[key] = fmt.Sprintf("%s %s by %s: %s", d.Action, d.Target, d.By, d.Note)
	return "instance 7 of late-booking was started", true, nil
}
