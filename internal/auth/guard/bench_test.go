package guard

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/internal/auth/authtest"
)

// BenchmarkCachedToken is the whole check of one gRPC call, with a token of about the size of Keycloak's.
func BenchmarkCachedToken(b *testing.B) {
	g, idp := newGuard(b, "groups", "")
	token := authtest.Sign(b, jose.ES256, idp.Key(), idp.Claims("worker", map[string]any{"exp": time.Now().Add(time.Hour).Unix(), "more": strings.Repeat("x", 800)}))
	ctx := metadata.NewIncomingContext(b.Context(), metadata.Pairs("authorization", "Bearer "+token))
	info, request := &grpc.UnaryServerInfo{FullMethod: gatewaypb.Gateway_CompleteJob_FullMethodName}, &gatewaypb.CompleteJobRequest{}
	b.ReportAllocs()
	for b.Loop() {
		if _, err := g.Unary(ctx, request, info, func(context.Context, any) (any, error) { return nil, nil }); err != nil {
			b.Fatal(err)
		}
	}
}
