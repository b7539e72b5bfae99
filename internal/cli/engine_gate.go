package cli

import (
	"context"
	"crypto/x509"
	"net/http"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/engine/gateway/rest"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/certificate"
	"github.com/payhub/payhub/internal/httpguard"
)

// engineGate says who may ask the engine for what, over gRPC and /v2, by the certificates that callers show.
type engineGate struct {
	// own is the certificate of this process, whose hub and connectors ask for anything.
	own *certificate.Source
	// callers are common names; without one everybody may call.
	callers []string
	// payers are the common names of tenants' clients: they have the payment API, and call the engine only as callers.
	payers []string
	// operators are common names too. What they decide they may say to the engine itself, unless a second person has to agree.
	operators []string
	fourEyes  bool
}

func (n *node) engineGate() engineGate {
	// A gateway without a hub has no operations API and nobody's agreement to wait for: its operators are hubs elsewhere.
	fourEyes := n.HasRole("hub") && len(n.Operations.FourEyes) > 0
	g := engineGate{own: n.clients, callers: n.Gateway.Security.Engine, operators: n.Operations.Operators, fourEyes: fourEyes}
	for _, t := range n.Hub.Tenants {
		g.payers = append(g.payers, t.Clients...)
	}
	return g
}

// refuses says why who has shown a certificate may not send a request; nil lets it through. Without mTLS only this machine calls.
func (g engineGate) refuses(caller *x509.Certificate, request any) error {
	if g.own == nil {
		return nil
	}
	if caller == nil {
		return status.Error(codes.Unauthenticated, "no certificate was shown")
	}
	if g.own.SameNames(caller) {
		return nil
	}
	name := caller.Subject.CommonName
	operator := name != "" && slices.Contains(g.operators, name)
	if !operator && !slices.Contains(g.callers, name) {
		if len(g.callers) > 0 {
			return status.Errorf(codes.PermissionDenied, "the certificate's common name %q is none of gateway.security.engine", name)
		}
		if slices.Contains(g.payers, name) {
			return status.Errorf(codes.PermissionDenied, "the certificate's common name %q is one of a tenant's clients, which have the payment API: "+
				"whoever calls the engine as well is named in gateway.security.engine", name)
		}
	}
	m, isMessage := request.(interface {
		GetName() string
		GetCorrelationKey() string
	})
	if !isMessage {
		return nil
	}
	decision := slices.Contains(contract.OperatorMessages(), m.GetName())
	switch {
	case !decision && !slices.Contains(contract.Messages(), m.GetName()), operator && !(decision && g.fourEyes):
		return nil
	case operator:
		return status.Errorf(codes.PermissionDenied, "%s is said through the operations API alone, where a second person agrees (operations.fourEyes)", m.GetName())
	case decision:
		return status.Errorf(codes.PermissionDenied, "%s is what operators say, and the certificate's common name %q is none of operations.operators", m.GetName(), name)
	}
	return status.Errorf(codes.PermissionDenied, "%s is what payhub says for schemes and payers: hand it in at /inbox/v1/messages or the payment API; "+
		"a hub elsewhere is named in operations.operators, and %q is not", m.GetName(), name)
}

// options have the gRPC server ask the gate before every call.
func (g engineGate) options() []grpc.ServerOption {
	if g.own == nil {
		return nil
	}
	return []grpc.ServerOption{
		grpc.ChainUnaryInterceptor(func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
			if err := g.refuses(shownBy(ctx), request); err != nil {
				return nil, err
			}
			return handler(ctx, request)
		}),
		grpc.ChainStreamInterceptor(func(service any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
			if err := g.refuses(shownBy(stream.Context()), nil); err != nil {
				return err
			}
			return handler(service, stream)
		}),
	}
}

// shownBy is the certificate that the caller of the engine has shown, and the listener verified.
func shownBy(ctx context.Context) *x509.Certificate {
	if p, ok := peer.FromContext(ctx); ok {
		if info, ok := p.AuthInfo.(credentials.TLSInfo); ok {
			return shown(&info.State)
		}
	}
	return nil
}

// web puts the gate before the REST API, which calls the engine without gRPC between.
func (g engineGate) web(next http.Handler) http.Handler {
	if g.own == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		caller := &peer.Peer{}
		if r.TLS != nil {
			caller.AuthInfo = credentials.TLSInfo{State: *r.TLS}
		}
		ctx := peer.NewContext(r.Context(), caller)
		if err := g.refuses(shownBy(ctx), nil); err != nil {
			httpguard.Reject(w, http.StatusForbidden, status.Convert(err).Message())
			return
		}
		next.ServeHTTP(w, r.WithContext(ctx))
	})
}

// gatedEngine is the engine as the REST API calls it: what gRPC's interceptor asks of messages is asked here.
type gatedEngine struct {
	rest.Engine
	gate engineGate
}

// PublishMessage implements gatewaypb.GatewayServer.
func (e gatedEngine) PublishMessage(ctx context.Context, r *gatewaypb.PublishMessageRequest) (*gatewaypb.PublishMessageResponse, error) {
	if err := e.gate.refuses(shownBy(ctx), r); err != nil {
		return nil, err
	}
	return e.Engine.PublishMessage(ctx, r)
}

// PublishWithOutcome implements enginepb.EngineServer.
func (e gatedEngine) PublishWithOutcome(ctx context.Context, r *enginepb.PublishWithOutcomeRequest) (*enginepb.PublishWithOutcomeResponse, error) {
	if err := e.gate.refuses(shownBy(ctx), r); err != nil {
		return nil, err
	}
	return e.Engine.PublishWithOutcome(ctx, r)
}
