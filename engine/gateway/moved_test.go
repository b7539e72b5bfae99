package gateway

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

// movingRouter has one key, whose target reports its instance at a given time.
func movingRouter(instance int64, reportAt time.Time) *gatewaytest.Router {
	return &gatewaytest.Router{
		Find: func(_ int32, request LookupRequest) (Instance, error) {
			switch {
			case request.ProcessInstanceKey != 0:
				return Instance{ProcessInstanceKey: instance, State: record.InstanceActive}, nil
			case time.Now().Before(reportAt):
				return Instance{ProcessInstanceKey: -1, State: record.InstanceMoving}, nil
			}
			return Instance{ProcessInstanceKey: instance, State: record.InstanceBound}, nil
		},
		Answer: func(context.Context, int32, record.Record) (record.Record, error) {
			intent := record.CreatedOnceRepeated
			if time.Now().Before(reportAt) {
				intent = record.CreatedOnceMoving
			}
			return record.Record{Type: record.Event, Intent: intent, Value: &record.CreatedOnce{ProcessInstanceKey: instance}}, nil
		},
	}
}

func lookupByKey() *enginepb.LookupRequest {
	return &enginepb.LookupRequest{By: &enginepb.LookupRequest_IdempotencyKey{IdempotencyKey: providerKey("k")}}
}

func TestLookupsAndRepeatsWaitForTheTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		instance := record.Key(2, 7)
		g := serve(t, Config{Router: movingRouter(instance, time.Now().Add(time.Second))})
		if found, err := g.engine.Lookup(t.Context(), lookupByKey()); found.GetProcessInstanceKey() != instance {
			t.Errorf("a lookup: %v, %v", found, err)
		}
		reportAt := time.Now().Add(time.Second)
		g = serve(t, Config{Router: movingRouter(instance, reportAt)})
		repeat, err := g.engine.CreateOnce(t.Context(), orderOnce(1))
		if repeat.GetProcessInstanceKey() != instance || repeat.GetCreated() || time.Now().Before(reportAt) {
			t.Errorf("a repeat: %v, %v", repeat, err)
		}
	})
}

func TestAMovedPaymentOutOfReachIsUnavailableAndNeverNotFound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		down := movingRouter(record.Key(2, 7), time.Now().Add(time.Hour))
		_, repeatErr := serve(t, Config{Router: down}).engine.CreateOnce(t.Context(), orderOnce(1))
		if status.Code(repeatErr) != codes.Unavailable {
			t.Errorf("a repeat while the target is down: %v", repeatErr)
		}
		unheardOf := &gatewaytest.Router{Find: func(int32, LookupRequest) (Instance, error) {
			return Instance{}, fmt.Errorf("%w: its leader is not known yet", ErrUnknownPartition)
		}}
		for name, router := range map[string]*gatewaytest.Router{
			"the target is down": down, "the view lacks the target": movingRouter(record.Key(9, 7), time.Now()), "no route": unheardOf,
		} {
			if _, err := serve(t, Config{Router: router}).engine.Lookup(t.Context(), lookupByKey()); status.Code(err) != codes.Unavailable {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}
