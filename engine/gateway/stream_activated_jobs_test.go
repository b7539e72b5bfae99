package gateway

import (
	"context"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/internal/gatewaytest"
	"github.com/payhub/payhub/engine/record"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/internal/testkit"
)

func (g *gatewayUnderTest) stream(t *testing.T, ctx context.Context, request *gatewaypb.StreamActivatedJobsRequest) grpc.ServerStreamingClient[gatewaypb.ActivatedJob] {
	t.Helper()
	stream, err := g.client.StreamActivatedJobs(ctx, request)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := stream.Header(); err != nil { // there as soon as the stream is registered
		t.Fatal(err)
	}
	return stream
}

var streamRequest = &gatewaypb.StreamActivatedJobsRequest{Type: "work", Worker: "w", Timeout: 1000, FetchVariable: []string{"a"}}

func TestStreamedJobsAreSent(t *testing.T) {
	router := &gatewaytest.Router{}
	g := serve(t, Config{Router: router, StreamCredits: 4})
	stream := g.stream(t, t.Context(), streamRequest)
	engine := router.Stream(0)
	want := StreamRequest{Type: "work", Worker: "w", Timeout: 1000, FetchVariables: []string{"a"}, TenantIDs: []string{"<default>"}}
	if diff := cmp.Diff(want, engine.Request); diff != "" {
		t.Error(diff)
	}
	for i := range int64(3) {
		engine.Jobs <- StreamedJob{Key: i, Job: &record.Job{Type: "work"}}
		if job, err := stream.Recv(); err != nil || job.Key != i {
			t.Fatalf("%v, %v", job, err)
		}
	}
}

// A worker that says how many jobs it does at once gets twice as many, and another one for each that it reports, or whose lease ends.
func TestStreamedJobsArePaidBackByReports(t *testing.T) {
	router := &gatewaytest.Router{}
	g := serve(t, Config{Router: router})
	stream := g.stream(t, metadata.AppendToOutgoingContext(t.Context(), AtOnceKey, "3", UrgentKey, "true"), &gatewaypb.StreamActivatedJobsRequest{Type: "work", Timeout: 600_000})
	engine := router.Stream(0)
	testkit.Eventually(t, "twice as many credits are granted", func() bool { return engine.Granted() == 6 })
	if !engine.Request.Urgent {
		t.Error("the engine does not hear that the jobs are urgent")
	}
	for i := range int64(4) {
		engine.Jobs <- StreamedJob{Key: i, Job: &record.Job{Type: "work"}}
		if _, err := stream.Recv(); err != nil {
			t.Fatal(err)
		}
	}
	if n := engine.Granted(); n != 6 {
		t.Errorf("%d credits before a report", n)
	}
	_, _ = g.client.CompleteJob(t.Context(), &gatewaypb.CompleteJobRequest{JobKey: 0})
	_, _ = g.client.FailJob(t.Context(), &gatewaypb.FailJobRequest{JobKey: 1})
	_, _ = g.client.ThrowError(t.Context(), &gatewaypb.ThrowErrorRequest{JobKey: 2})
	_, _ = g.client.CompleteJob(t.Context(), &gatewaypb.CompleteJobRequest{JobKey: 2})
	if n := engine.Granted(); n != 9 {
		t.Errorf("%d credits after three reports", n)
	}
	var u underWay
	now := time.Now()
	w := &jobWindow{stream: engine, lease: time.Minute, jobs: map[int64]*sentJob{}}
	u.sent(1, w)
	u.sent(2, w)
	u.extended(2, 3*time.Minute)
	u.expire(w, now.Add(2*time.Minute))
	if n := engine.Granted(); n != 10 || len(u.of) != 1 {
		t.Errorf("%d credits after the end of a lease", n)
	}
	if u.sent(2, w); engine.Granted() != 11 {
		t.Error("a job that was sent again keeps the credit of the first time")
	}
	u.over(w)
	if u.reported(2); engine.Granted() != 11 {
		t.Error("a stream that has ended got a credit")
	}
}

// A stream has a credit for each of the two partitions, so that none has to wait for another's.
func TestAStreamHasACreditForEachPartition(t *testing.T) {
	router := &gatewaytest.Router{}
	g := serve(t, Config{Router: router, StreamCredits: 1})
	g.stream(t, t.Context(), streamRequest)
	testkit.Eventually(t, "two credits are granted", func() bool { return router.Stream(0).Granted() == 2 })
}

// The client leaves: the engine's stream is closed, and a job that came too late is handed back.
func TestClosedStreamHandsJobsBack(t *testing.T) {
	router := &gatewaytest.Router{Available: []int64{key2}}
	g := serve(t, Config{Router: router})
	ctx, cancel := context.WithCancel(t.Context())
	g.stream(t, ctx, streamRequest)
	engine := router.Stream(0)
	router.Lease(2, record.Record{}, &record.JobBatch{MaxJobsToActivate: 1})
	engine.Late = []StreamedJob{{Key: key2, Job: &record.Job{}}}
	cancel()
	testkit.Eventually(t, "the job is available again", func() bool {
		available, leased := router.Jobs()
		return len(available) == 1 && len(leased) == 0
	})
	<-engine.Closed
}

func TestStreamRefused(t *testing.T) {
	g := serve(t, Config{Router: &gatewaytest.Router{}})
	for _, request := range []*gatewaypb.StreamActivatedJobsRequest{
		{Timeout: 1000}, {Type: "work"}, {Type: "work", Timeout: 1000, TenantIds: []string{"x"}},
	} {
		stream, err := g.client.StreamActivatedJobs(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := stream.Recv(); status.Code(err) != codes.InvalidArgument {
			t.Errorf("%v: %v, expected INVALID_ARGUMENT", request, err)
		}
	}
}

// Stopping tells workers to open their stream elsewhere.
func TestStopEndsStreams(t *testing.T) {
	router := &gatewaytest.Router{}
	g := serve(t, Config{Router: router})
	stream := g.stream(t, t.Context(), streamRequest)
	g.Stop(t.Context())
	if _, err := stream.Recv(); status.Code(err) != codes.Unavailable {
		t.Errorf("got %v, expected UNAVAILABLE", err)
	}
	<-router.Stream(0).Closed
}
