package gateway

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/testing/protocmp"
)

func providerKey(key string) *enginepb.IdempotencyKey {
	return &enginepb.IdempotencyKey{TenantId: "greenbank", Api: "provider", Key: key}
}

// A bound key finds its instance, running and ended, over the real engine.
func TestEngineBindsKeys(t *testing.T) {
	g := withEngine(t, Config{})
	order := orderOnce(1)
	first, err := g.engine.CreateOnce(t.Context(), order)
	if err != nil {
		t.Fatal(err)
	}
	order.IdempotencyKey = "id-2"
	second, err := g.engine.CreateOnce(t.Context(), order)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		what     string
		instance int64
		add      bool
		want     *enginepb.BindResponse // nil: refused with whose it is
	}{
		{"new", first.ProcessInstanceKey, false, &enginepb.BindResponse{Bound: true, ProcessInstanceKeys: []int64{first.ProcessInstanceKey}}},
		{"again", first.ProcessInstanceKey, false, &enginepb.BindResponse{ProcessInstanceKeys: []int64{first.ProcessInstanceKey}}},
		{"another", second.ProcessInstanceKey, false, nil},
		{"shared", second.ProcessInstanceKey, true, &enginepb.BindResponse{Bound: true, ProcessInstanceKeys: []int64{first.ProcessInstanceKey, second.ProcessInstanceKey}}},
	} {
		got, err := g.engine.Bind(t.Context(), &enginepb.BindRequest{Key: providerKey("p-1"), ProcessInstanceKey: c.instance, Add: c.add})
		if c.want == nil {
			expectStatus(t, err, codes.AlreadyExists, fmt.Sprintf("Command 'BIND' rejected with code 'ALREADY_EXISTS': Expected to bind key 'p-1' of API 'provider' to process instance %d, but it leads to process instance %d", second.ProcessInstanceKey, first.ProcessInstanceKey))
			want := []any{&enginepb.IdempotencyConflict{TenantId: "greenbank", Api: "provider", IdempotencyKey: "p-1", ProcessInstanceKey: first.ProcessInstanceKey}}
			if diff := cmp.Diff(want, status.Convert(err).Details(), protocmp.Transform()); diff != "" {
				t.Error(diff)
			}
			continue
		}
		if diff := cmp.Diff(c.want, got, protocmp.Transform()); diff != "" || err != nil {
			t.Errorf("%s: %s %v", c.what, diff, err)
		}
	}
	found, err := g.engine.Lookup(t.Context(), &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: providerKey("p-1")}})
	if err != nil || found.ProcessInstanceKey != second.ProcessInstanceKey || found.BpmnProcessId != "order" {
		t.Errorf("%v %v", found, err)
	}
	_, err = g.engine.Bind(t.Context(), &enginepb.BindRequest{Key: providerKey("p-2"), ProcessInstanceKey: record.Key(1, 1<<40)})
	if status.Code(err) != codes.NotFound {
		t.Errorf("an unknown instance: %v", err)
	}
	_, err = g.engine.Bind(t.Context(), &enginepb.BindRequest{Key: providerKey("p-2"), ProcessInstanceKey: record.Key(700, 1)})
	if status.Code(err) != codes.NotFound {
		t.Errorf("an unknown partition: %v", err)
	}
	_, err = g.engine.Bind(t.Context(), &enginepb.BindRequest{Key: providerKey(""), ProcessInstanceKey: first.ProcessInstanceKey})
	expectStatus(t, err, codes.InvalidArgument, "idempotency_key has 0 bytes, expected 1 to 256")
}

// The instance of a bound key is read at its own partition.
func TestLookupFollowsABoundKey(t *testing.T) {
	var asked []int32
	router := &gatewaytest.Router{Find: func(partition int32, request LookupRequest) (Instance, error) {
		asked = append(asked, partition)
		if request.ProcessInstanceKey == 0 {
			return Instance{ProcessInstanceKey: key2, State: record.InstanceBound}, nil
		}
		return Instance{ProcessInstanceKey: key2, BpmnProcessID: "p", State: record.InstanceCompleted}, nil
	}}
	g := serve(t, Config{Router: router})
	found, err := g.engine.Lookup(t.Context(), &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: providerKey("k")}})
	if err != nil || found.State != enginepb.InstanceState_INSTANCE_STATE_COMPLETED || len(asked) != 2 || asked[1] != 2 {
		t.Errorf("%v %v, asked %v", found, err, asked)
	}
	router.Find = func(_ int32, request LookupRequest) (Instance, error) {
		if request.ProcessInstanceKey == 0 {
			return Instance{ProcessInstanceKey: key2, State: record.InstanceBound}, nil
		}
		return Instance{}, fmt.Errorf("%w: process instance %d", ErrNotFound, request.ProcessInstanceKey)
	}
	_, err = g.engine.Lookup(t.Context(), &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: providerKey("k")}})
	if status.Code(err) != codes.NotFound {
		t.Errorf("of an instance that is known no more: %v", err)
	}
}

// A message with memory tells a duplicate who got the first, and is taken back if nobody did.
func TestEngineRemembersMessages(t *testing.T) {
	g := withEngine(t, Config{})
	publish := func(key string) *enginepb.PublishWithOutcomeResponse {
		t.Helper()
		a, err := g.engine.PublishWithOutcome(t.Context(), &enginepb.PublishWithOutcomeRequest{
			Name: "order-paid", CorrelationKey: key, MessageId: "m", TimeToLive: 60_000, Memory: 60_000,
		})
		if err != nil {
			t.Fatal(err)
		}
		return a
	}
	first := publish("nobody")
	again := publish("nobody")
	if first.Outcome != enginepb.Outcome_OUTCOME_BUFFERED || again.Outcome != enginepb.Outcome_OUTCOME_DUPLICATE || again.MessageKey != first.MessageKey {
		t.Errorf("%v, then %v", first, again)
	}
	back, err := g.engine.Withdraw(t.Context(), &enginepb.WithdrawRequest{Name: "order-paid", CorrelationKey: "nobody", MessageId: "m"})
	if err != nil || back.Outcome != enginepb.Outcome_OUTCOME_NOT_CORRELATED {
		t.Errorf("%v %v", back, err)
	}
	for _, c := range []struct {
		what string
		call func(context.Context) error
		want string
	}{
		{"no id", func(ctx context.Context) error {
			_, err := g.engine.PublishWithOutcome(ctx, &enginepb.PublishWithOutcomeRequest{Name: "n", Memory: 1})
			return err
		}, "memory needs a message_id, which is the value that is remembered"},
		{"negative memory", func(ctx context.Context) error {
			_, err := g.engine.PublishWithOutcome(ctx, &enginepb.PublishWithOutcomeRequest{Name: "n", MessageId: "m", Memory: -1})
			return err
		}, "memory is -1 ms, expected 0 or more"},
		{"nothing to take back", func(ctx context.Context) error {
			_, err := g.engine.Withdraw(ctx, &enginepb.WithdrawRequest{Name: "n"})
			return err
		}, "Withdraw needs the message_id that the message was published with"},
	} {
		expectStatus(t, c.call(t.Context()), codes.InvalidArgument, c.want)
	}
	ended, cancel := context.WithTimeout(t.Context(), time.Nanosecond)
	defer cancel()
	if _, err := g.engine.Bind(ended, &enginepb.BindRequest{Key: providerKey("k"), ProcessInstanceKey: record.Key(1, 1)}); err == nil || errors.Is(err, context.Canceled) {
		t.Errorf("a call that was given up: %v", err)
	}
}
