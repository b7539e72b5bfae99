// Package sidecar attaches connectors that speak only plaintext gRPC to a secured hub.
//
// It listens on loopback, and forwards the calls that a connector needs under the credential of its own connection. It decides nothing
// about jobs, messages or processes. Each call carries [auth.LimitedKey], so the hub denies it unless that credential lists them.
package sidecar

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/platform/network"
)

// Listen listens on an address of this machine's loopback interface. Any process that reaches it acts as the connector.
func Listen(address string) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if !net.ParseIP(host).IsLoopback() { // A name could resolve to any address.
		return nil, fmt.Errorf("%q is not a loopback address such as 127.0.0.1, and the sidecar authenticates no caller", host)
	}
	return network.Listen(address)
}

// Check returns an error unless the hub is reachable and accepts the credential for a sidecar.
func Check(ctx context.Context, hub pb.GatewayClient) error {
	_, err := hub.Topology(limited(ctx), &pb.TopologyRequest{})
	return err
}

// Serve forwards calls until ctx ends. It passes each rejection by the hub to warn, because the connectors ignore most responses.
func Serve(ctx context.Context, listener net.Listener, hub pb.GatewayClient, warn func(text string)) error {
	report := func(method string, err error) error {
		if code := status.Code(err); code != codes.OK && code != codes.Canceled {
			warn(fmt.Sprintf("%s: %s: %s", method, code, status.Convert(err).Message()))
		}
		return err
	}
	server := grpc.NewServer(
		// Zeebe's clients ping more often than gRPC allows by default.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: 10 * time.Second, PermitWithoutStream: true}),
		grpc.UnaryInterceptor(func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
			response, err := handler(ctx, request)
			return response, report(info.FullMethod, err)
		}),
		grpc.StreamInterceptor(func(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
			return report(info.FullMethod, handler(service, stream))
		}),
	)
	pb.RegisterGatewayServer(server, &relay{hub: hub, jobs: newActiveJobs()})
	defer context.AfterFunc(ctx, server.Stop)()
	if err := server.Serve(listener); ctx.Err() == nil {
		return err
	}
	return nil
}

// limited returns the context of a forwarded call. It has none of the connector's own metadata.
func limited(ctx context.Context) context.Context {
	return metadata.NewOutgoingContext(ctx, metadata.Pairs(auth.LimitedKey, "true"))
}

// relay has the calls that are forwarded. Every other one is UNIMPLEMENTED.
type relay struct {
	pb.UnimplementedGatewayServer
	hub  pb.GatewayClient
	jobs *activeJobs
}

// Topology implements gatewaypb.GatewayServer.
func (r *relay) Topology(ctx context.Context, request *pb.TopologyRequest) (*pb.TopologyResponse, error) {
	return r.hub.Topology(limited(ctx), request)
}

// PublishMessage implements gatewaypb.GatewayServer.
func (r *relay) PublishMessage(ctx context.Context, request *pb.PublishMessageRequest) (*pb.PublishMessageResponse, error) {
	return r.hub.PublishMessage(limited(ctx), request)
}

// CreateProcessInstance implements gatewaypb.GatewayServer.
func (r *relay) CreateProcessInstance(
	ctx context.Context, request *pb.CreateProcessInstanceRequest,
) (*pb.CreateProcessInstanceResponse, error) {
	return r.hub.CreateProcessInstance(limited(ctx), request)
}

// ActivateJobs implements gatewaypb.GatewayServer.
func (r *relay) ActivateJobs(request *pb.ActivateJobsRequest, connector grpc.ServerStreamingServer[pb.ActivateJobsResponse]) error {
	batches, err := r.hub.ActivateJobs(limited(connector.Context()), request)
	for err == nil {
		var batch *pb.ActivateJobsResponse
		if batch, err = batches.Recv(); err == nil {
			r.jobs.add(batch.GetJobs(), time.Duration(request.GetTimeout())*time.Millisecond)
			err = connector.Send(batch)
		}
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// SetVariables responds once the hub has stored the variables. The hub accepts them only on a task of the connector's job types.
func (r *relay) SetVariables(ctx context.Context, request *pb.SetVariablesRequest) (*pb.SetVariablesResponse, error) {
	if request.GetLocal() {
		return nil, status.Error(codes.PermissionDenied, "a connector cannot set local variables through the sidecar")
	}
	response, err := r.hub.SetVariables(limited(ctx), request)
	if err != nil {
		return nil, err
	}
	return response, r.jobs.set(request.GetElementInstanceKey(), request.GetVariables())
}

// CompleteJob implements gatewaypb.GatewayServer.
func (r *relay) CompleteJob(ctx context.Context, request *pb.CompleteJobRequest) (response *pb.CompleteJobResponse, err error) {
	if request.Variables, err = r.jobs.result(request.GetJobKey(), request.GetVariables()); err != nil {
		return nil, err
	}
	if response, err = r.hub.CompleteJob(limited(ctx), request); err == nil {
		r.jobs.remove(request.GetJobKey())
	}
	return response, err
}

// FailJob implements gatewaypb.GatewayServer.
func (r *relay) FailJob(ctx context.Context, request *pb.FailJobRequest) (*pb.FailJobResponse, error) {
	r.jobs.remove(request.GetJobKey())
	return r.hub.FailJob(limited(ctx), request)
}

// ThrowError implements gatewaypb.GatewayServer.
func (r *relay) ThrowError(ctx context.Context, request *pb.ThrowErrorRequest) (*pb.ThrowErrorResponse, error) {
	r.jobs.remove(request.GetJobKey())
	return r.hub.ThrowError(limited(ctx), request)
}
