package gateway

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gatewaypb"
)

// InProcess returns the option with which a client in this process makes its unary calls without the socket. Streams use
// [InProcessJobs], or else the client's connection, which must lead to the same gateway.
//
// Config.Options do not apply to such a call. It passes the interceptors instead, with a context that has the caller's deadline and
// metadata and none of its other values. Both sides keep their own copies of the messages.
func InProcess(s *Server, interceptors ...grpc.UnaryServerInterceptor) grpc.DialOption {
	handlers := map[string]grpc.MethodHandler{}
	for _, service := range []*grpc.ServiceDesc{&gatewaypb.Gateway_ServiceDesc, &enginepb.Engine_ServiceDesc} {
		for _, method := range service.Methods {
			handlers["/"+service.ServiceName+"/"+method.MethodName] = method.Handler
		}
	}
	intercept := s.limitUnary
	for _, next := range interceptors {
		intercept = chain(intercept, next)
	}
	return grpc.WithChainUnaryInterceptor(func(
		ctx context.Context, method string, request, response any, conn *grpc.ClientConn, remote grpc.UnaryInvoker, options ...grpc.CallOption,
	) error {
		handler := handlers[method]
		if handler == nil || isClosed(s.stopped) {
			return remote(ctx, method, request, response, conn, options...)
		}
		if err := ctx.Err(); err != nil {
			return status.FromContextError(err).Err()
		}
		served, cancel := context.WithCancel(incoming(ctx))
		defer cancel()
		result, err := handler(s, served, func(into any) error { return transfer(request, into) }, intercept)
		if err != nil {
			return asStatus(err)
		}
		copyMessage(result, response)
		return nil
	})
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

func chain(first, second grpc.UnaryServerInterceptor) grpc.UnaryServerInterceptor {
	return func(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
		return first(ctx, request, info, func(ctx context.Context, request any) (any, error) { return second(ctx, request, info, handler) })
	}
}

// transfer copies a request. It encodes it only to reject a string that is not UTF-8, as a socket would.
func transfer(from, to any) error {
	if _, err := proto.Marshal(from.(proto.Message)); err != nil {
		return status.Errorf(codes.Internal, "the message cannot be encoded: %v", err)
	}
	copyMessage(from, to)
	return nil
}

// copyMessage copies a message without encoding it. The copy shares only strings with the original.
func copyMessage(from, to any) {
	proto.Reset(to.(proto.Message))
	proto.Merge(to.(proto.Message), from.(proto.Message))
}

// asStatus converts a handler's error as a gRPC server does.
func asStatus(err error) error {
	if s, ok := status.FromError(err); ok {
		return s.Err()
	}
	return status.FromContextError(err).Err()
}

// incoming returns the context that a server would make for a call.
func incoming(ctx context.Context) context.Context {
	if sent, ok := metadata.FromOutgoingContext(ctx); ok {
		return metadata.NewIncomingContext(withoutValues{ctx}, sent)
	}
	return withoutValues{ctx}
}

// withoutValues ends with its parent. It hides the parent's values, such as the identity of the HTTP caller whom the hub is serving.
type withoutValues struct{ context.Context }

// Value implements context.Context.
func (withoutValues) Value(any) any { return nil }

// AfterFunc lets package context derive a context from this one without a goroutine.
func (c withoutValues) AfterFunc(f func()) (stop func() bool) { return context.AfterFunc(c.Context, f) }
