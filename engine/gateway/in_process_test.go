package gateway

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

// completingRouter completes job 1, never responds about job 2, and knows no other job.
func completingRouter() *gatewaytest.Router {
	return &gatewaytest.Router{Answer: func(ctx context.Context, _ int32, command record.Record) (record.Record, error) {
		switch command.Key - firstKey {
		case 1:
			return gatewaytest.Event(command.Key, record.JobCompleted, command.Value), nil
		case 2:
			<-ctx.Done()
			return record.Record{}, ctx.Err()
		}
		return gatewaytest.Refusal(command, record.NotFound, "no such job"), nil
	}}
}

// firstKey is the first key of partition 1.
const firstKey = 1 << 51

func TestACallInProcessEndsAsOneOverTheSocket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := serve(t, Config{Router: completingRouter(), MaxMessageSize: 100})
		local := gatewaypb.NewGatewayClient(g.dial(t, InProcess(g.Server)))
		for want, request := range map[codes.Code]*gatewaypb.CompleteJobRequest{
			codes.OK:               {JobKey: firstKey + 1},
			codes.DeadlineExceeded: {JobKey: firstKey + 2},
			codes.NotFound:         {JobKey: firstKey + 3},
			codes.InvalidArgument:  {JobKey: firstKey + 1, Variables: "{}" + string(slices.Repeat([]byte(" "), 100))},
			codes.Internal:         {JobKey: firstKey + 1, Variables: "\xff"},
		} {
			for name, client := range map[string]gatewaypb.GatewayClient{"socket": g.client, "in process": local} {
				ctx, cancel := context.WithTimeout(t.Context(), time.Second)
				_, err := client.CompleteJob(ctx, request)
				cancel()
				if status.Code(err) != want {
					t.Errorf("%s: %v, want %s", name, err, want)
				}
			}
		}
	})
}

func TestACallInProcessPassesItsInterceptorsWithMetadataAlone(t *testing.T) {
	type callerKey struct{}
	router := completingRouter()
	g := serve(t, Config{Router: router})
	var seen []string
	observe := func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		if ctx.Value(callerKey{}) != nil {
			t.Error("a value of the caller's context has reached the server")
		}
		seen = append(metadata.ValueFromIncomingContext(ctx, "sent"), info.FullMethod)
		return handler(ctx, request)
	}
	deny := func(context.Context, any, *grpc.UnaryServerInfo, grpc.UnaryHandler) (any, error) {
		return nil, status.Error(codes.PermissionDenied, "denied")
	}
	local := gatewaypb.NewGatewayClient(g.dial(t, InProcess(g.Server, observe, deny)))
	ctx := metadata.AppendToOutgoingContext(context.WithValue(t.Context(), callerKey{}, "operator"), "sent", "value")

	_, err := local.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: firstKey + 1})
	if status.Code(err) != codes.PermissionDenied || len(router.Sent()) > 0 {
		t.Errorf("got %v and the commands %v, want a denial and none", err, router.Sent())
	}
	if want := []string{"value", gatewaypb.Gateway_CompleteJob_FullMethodName}; !slices.Equal(seen, want) {
		t.Errorf("the interceptor saw %q, want %q", seen, want)
	}

	if _, err := g.client.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: firstKey + 1}); err != nil {
		t.Errorf("over the socket, which has other interceptors: %v", err)
	}
	g.Stop(t.Context())
	if _, err := local.CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: firstKey + 1}); status.Code(err) != codes.Unavailable {
		t.Errorf("after the gateway has stopped: %v", err)
	}
}
