package gateway

import (
	"context"
	"io"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/engine/gatewaypb"
)

// pipedJobs is how many jobs may wait for a worker that does not read. It takes the place of HTTP/2's flow control window.
const pipedJobs = 32

// InProcessJobs is [InProcess] for job streams.
func InProcessJobs(s *Server, interceptors ...grpc.StreamServerInterceptor) grpc.DialOption {
	info := &grpc.StreamServerInfo{FullMethod: gatewaypb.Gateway_StreamActivatedJobs_FullMethodName, IsServerStream: true}
	interceptors = append([]grpc.StreamServerInterceptor{s.limitStream}, interceptors...)
	return grpc.WithChainStreamInterceptor(func(
		ctx context.Context, rpc *grpc.StreamDesc, conn *grpc.ClientConn, method string, remote grpc.Streamer, options ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		if method != info.FullMethod || isClosed(s.stopped) {
			return remote(ctx, rpc, conn, method, options...)
		}
		handler := rpc.Handler
		for _, intercept := range slices.Backward(interceptors) {
			next := handler
			handler = func(service any, stream grpc.ServerStream) error { return intercept(service, stream, info, next) }
		}
		return &workerEnd{ctx: ctx, server: s, handler: handler, jobs: make(chan proto.Message, pipedJobs)}, nil
	})
}

// workerEnd is the client's side of a job stream in process. A job stream has no response metadata.
type workerEnd struct {
	ctx     context.Context
	server  *Server
	handler grpc.StreamHandler
	jobs    chan proto.Message
	err     error // why the stream has ended; set before jobs is closed
}

// SendMsg starts the call with its only request.
func (w *workerEnd) SendMsg(request any) error {
	ctx, cancel := context.WithCancel(incoming(w.ctx))
	served := &gatewayEnd{ctx: ctx, request: proto.Clone(request.(proto.Message)), jobs: w.jobs, stopped: w.server.stopped}
	go func() {
		defer close(w.jobs)
		defer cancel()
		w.err = io.EOF
		if err := w.handler(w.server, served); err != nil {
			w.err = asStatus(err)
		}
	}()
	return nil
}

// RecvMsg returns every job that was sent before it reports the end, so that a worker that stops can hand them back.
func (w *workerEnd) RecvMsg(into any) error {
	job, open := <-w.jobs
	if !open {
		return w.err
	}
	copyMessage(job, into)
	return nil
}

// Context implements grpc.ClientStream.
func (w *workerEnd) Context() context.Context { return w.ctx }

// Header implements grpc.ClientStream.
func (*workerEnd) Header() (metadata.MD, error) { return metadata.MD{}, nil }

// Trailer implements grpc.ClientStream.
func (*workerEnd) Trailer() metadata.MD { return nil }

// CloseSend implements grpc.ClientStream.
func (*workerEnd) CloseSend() error { return nil }

// gatewayEnd is the server's side of a job stream in process.
type gatewayEnd struct {
	ctx     context.Context
	request proto.Message
	jobs    chan<- proto.Message
	stopped <-chan struct{}
}

// RecvMsg implements grpc.ServerStream.
func (g *gatewayEnd) RecvMsg(into any) error { return transfer(g.request, into) }

// SendMsg implements grpc.ServerStream.
func (g *gatewayEnd) SendMsg(job any) error {
	select {
	case g.jobs <- job.(proto.Message):
		return nil
	case <-g.ctx.Done():
		return g.ctx.Err()
	case <-g.stopped:
		return status.Error(codes.Unavailable, "this gateway is shutting down, open the stream again")
	}
}

// Context implements grpc.ServerStream.
func (g *gatewayEnd) Context() context.Context { return g.ctx }

// SetHeader implements grpc.ServerStream.
func (*gatewayEnd) SetHeader(metadata.MD) error { return nil }

// SendHeader implements grpc.ServerStream.
func (*gatewayEnd) SendHeader(metadata.MD) error { return nil }

// SetTrailer implements grpc.ServerStream.
func (*gatewayEnd) SetTrailer(metadata.MD) {}
