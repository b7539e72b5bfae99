package gateway

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
)

func TestAJobStreamInProcessLosesNoJobAtItsEnd(t *testing.T) {
	for _, end := range []codes.Code{codes.Canceled, codes.Unavailable} {
		synctest.Test(t, func(t *testing.T) {
			router := &gatewaytest.Router{}
			g := serve(t, Config{Router: router})
			g.client = gatewaypb.NewGatewayClient(g.dial(t, InProcessJobs(g.Server)))
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			stream := g.stream(t, ctx, streamRequest)
			synctest.Wait()
			for i := range int64(pipedJobs + 1) {
				router.Stream(0).Jobs <- StreamedJob{Key: firstKey + i, Job: &record.Job{Type: "work"}}
			}
			synctest.Wait()

			if end == codes.Canceled {
				cancel()
			} else {
				g.Stop(t.Context())
			}
			synctest.Wait()

			for i := range int64(pipedJobs) {
				if job, err := stream.Recv(); err != nil || job.Key != firstKey+i {
					t.Fatalf("job %d: got %v and %v", i, job, err)
				}
			}
			if _, err := stream.Recv(); status.Code(err) != end {
				t.Errorf("the stream ended with %v, want %s", err, end)
			}
			if yielded := router.Sent(); len(yielded) != 1 || yielded[0].Key != firstKey+pipedJobs {
				t.Errorf("got the commands %v, want the yield of the job that did not fit", yielded)
			}
		})
	}
}

func TestAJobStreamInProcessPassesItsInterceptors(t *testing.T) {
	g := serve(t, Config{Router: &gatewaytest.Router{}})
	var seen []string
	observe := func(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
		seen = append(metadata.ValueFromIncomingContext(stream.Context(), "sent"), info.FullMethod)
		return handler(service, stream)
	}
	deny := func(any, grpc.ServerStream, *grpc.StreamServerInfo, grpc.StreamHandler) error {
		return status.Error(codes.PermissionDenied, "denied")
	}
	g.client = gatewaypb.NewGatewayClient(g.dial(t, InProcessJobs(g.Server, observe, deny)))

	_, err := g.stream(t, metadata.AppendToOutgoingContext(t.Context(), "sent", "value"), streamRequest).Recv()
	if status.Code(err) != codes.PermissionDenied {
		t.Errorf("got %v, want a denial", err)
	}
	if want := []string{"value", gatewaypb.Gateway_StreamActivatedJobs_FullMethodName}; !slices.Equal(seen, want) {
		t.Errorf("the interceptor saw %q, want %q", seen, want)
	}
}
