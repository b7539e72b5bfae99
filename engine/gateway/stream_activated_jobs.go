package gateway

import (
	"context"
	"time"

	"github.com/payhub/payhub/engine/gatewaypb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
)

// StreamActivatedJobs implements gatewaypb.GatewayServer. Each job takes one credit of the stream's jobWindow.
func (s *Server) StreamActivatedJobs(request *gatewaypb.StreamActivatedJobsRequest, stream grpc.ServerStreamingServer[gatewaypb.ActivatedJob]) error {
	tenants, err := checkTenants("StreamActivatedJobs", request.GetTenantIds())
	if err != nil {
		return err
	}
	if err := checkStream(request); err != nil {
		return err
	}
	if err := s.checkWorker(stream.Context(), request.GetType()); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(stream.Context())
	defer cancel()
	jobs, err := s.router.OpenJobStream(ctx, StreamRequest{
		Type:           request.GetType(),
		Worker:         request.GetWorker(),
		Timeout:        request.GetTimeout(),
		FetchVariables: request.GetFetchVariable(),
		TenantIDs:      tenants,
		Urgent:         urgent(ctx),
	})
	if err != nil {
		return technical(err)
	}
	defer jobs.Close()
	go func() { // ends with the call
		defer cancel()
		select {
		case <-s.stopped:
		case <-ctx.Done():
		}
	}()
	if err := stream.SendHeader(metadata.MD{}); err != nil { // tells the client that it is registered
		return err
	}
	lease := time.Duration(min(request.GetTimeout(), longestLease.Milliseconds())) * time.Millisecond
	window := newJobWindow(&s.config, jobs, lease, atOnce(ctx))
	defer s.underWay.over(window)
	go s.underWay.watch(ctx, window, s.router)
	return s.push(ctx, window, request.GetFetchVariable(), stream)
}

// longestLease keeps the durations of a window from overflowing.
const longestLease = 10 * 365 * 24 * time.Hour

// checkStream refuses what could never get a job. The worker's name may be blank.
func checkStream(request *gatewaypb.StreamActivatedJobsRequest) error {
	if request.GetType() == "" {
		return status.Error(codes.InvalidArgument, "Expected to stream jobs with type to be present, but it was blank")
	}
	if request.GetTimeout() < 1 {
		return status.Errorf(codes.InvalidArgument, "Expected to stream jobs with timeout to be greater than zero, but it was '%d'", request.GetTimeout())
	}
	return nil
}

// push sends jobs until the client, the engine or the gateway ends it.
func (s *Server) push(ctx context.Context, w *jobWindow, wanted []string, stream grpc.ServerStreamingServer[gatewaypb.ActivatedJob]) error {
	jobs := w.stream
	sender := s.newJobSender(jobs, stream)
	for {
		job, err := jobs.Recv(ctx)
		switch {
		case err == nil:
		case stream.Context().Err() != nil:
			return technical(stream.Context().Err())
		case ctx.Err() != nil:
			return status.Error(codes.Unavailable, "this gateway is shutting down, open the stream again")
		default:
			return technical(err)
		}
		message := activatedJob(job.Key, job.Job, wanted)
		switch err = ctx.Err(); {
		case err != nil:
		case s.tooLarge(job.Key, proto.Size(message)+messageOverhead):
			jobs.Grant(1)
		default:
			s.underWay.sent(job.Key, w)
			err = sender.send(message)
		}
		if err != nil {
			s.handBack(job.Key, job.Job)
			return technicalSend(err)
		}
	}
}
