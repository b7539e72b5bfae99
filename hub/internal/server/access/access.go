// Package access applies gateway.security to a node: TLS, authentication and authorization of its listeners and of operators.
package access

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/httpguard"
)

// Options are what Open needs beside the configuration.
type Options struct {
	Dev bool
	Log *slog.Logger
	// Certificates are those of the listeners for clients; nil without TLS.
	Certificates *certificate.Source
	// ProviderClient calls the identity provider in the mode oidc.
	ProviderClient *http.Client
	// SandboxKeys is a key file that guards only the payment API, in the mode none. It may be empty.
	SandboxKeys string
}

// Control is the access control of one node.
type Control struct {
	Options
	// Guard is nil in the mode none.
	Guard *guard.Guard
	// Keys is the guard that accepts API keys: Guard, or that of a sandbox. It is nil if the node accepts none.
	Keys   *guard.Guard
	config *config.Config

	mu sync.Mutex
	// live is config with the roles and the tenants that are in force.
	live config.Config
}

// Open validates the settings. It connects to nothing.
func Open(c *config.Config, o Options) (_ *Control, err error) {
	a, s := &Control{Options: o, config: c, live: *c}, c.Gateway.Security
	if s.Mode == "none" {
		if o.SandboxKeys != "" {
			a.Keys, err = guard.New(guard.Config{Policy: &auth.Policy{}, KeyFile: o.SandboxKeys, Log: o.Log})
		}
		return a, err
	}
	g := guard.Config{KeyFile: s.APIKeys, CRLFile: s.CRL, RPCRate: s.GRPCRateLimit, Log: o.Log}
	if p := s.OIDC; s.Mode == "oidc" {
		g.OIDC = &guard.OIDC{
			Issuer: p.Issuer, Audience: p.Audience, UsernameClaim: p.UsernameClaim, GroupsClaim: p.GroupsClaim,
			ClientID: p.ClientID, ClientSecret: p.ClientSecret, SessionKey: p.SessionKey, Scopes: p.Scopes, IdleTimeout: p.IdleTimeout, MaxAge: p.MaxAge,
			DeviceClientID: p.DeviceClientID, Client: o.ProviderClient,
		}
	}
	if g.Policy, err = policy(c); err == nil {
		a.Guard, err = guard.New(g)
	}
	if err != nil {
		return nil, fmt.Errorf("gateway.security.%w", err)
	}
	if s.Mode == "oidc" || s.APIKeys != "" {
		a.Keys = a.Guard
	}
	return a, nil
}

// policy builds the access policy of a configuration.
func policy(c *config.Config) (*auth.Policy, error) {
	s := c.Gateway.Security
	p := &auth.Policy{
		Lists: auth.Lists{
			Engine: s.Engine, Operators: c.Operations.Operators, Connectors: c.Connectors.Clients, Clients: map[string][]string{},
		},
		FourEyes: len(c.Operations.FourEyes) > 0,
	}
	for _, t := range c.Hub.Tenants {
		p.Lists.Clients[t.ID] = t.Clients
	}
	for i, r := range s.Roles {
		b := auth.Binding{Assignment: auth.Assignment{Role: auth.Role(r.Role), Tenants: r.Tenants, JobTypes: r.JobTypes}, Certificates: r.Certificates, Groups: r.Groups}
		b.MemberOf, b.Messages, b.Processes = r.MemberOf, r.Messages, r.Processes
		err := b.Validate()
		if err == nil && len(b.MemberOf) > 0 && len(b.Certificates) == 0 {
			err = errors.New("memberOf applies only to certificates, and it names none")
		}
		if err == nil && len(b.Certificates)+len(b.Groups) == 0 {
			err = errors.New("it names neither certificates nor groups")
		}
		if err != nil {
			return nil, fmt.Errorf("roles: entry %d: %w", i+1, err)
		}
		p.Bindings = append(p.Bindings, b)
	}
	return p, nil
}

// HTTP protects the HTTP listener.
func (a *Control) HTTP(next http.Handler) http.Handler {
	switch {
	case a.Guard != nil:
		return a.Guard.HTTP(next)
	case a.Keys != nil:
		return a.Keys.PaymentAPI(next)
	}
	return next
}

// Management protects the management listener. Without a guard it only logs changes.
func (a *Control) Management(next http.Handler) http.Handler {
	if a.Guard != nil {
		return a.Guard.Management(next)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			next.ServeHTTP(w, r)
			return
		}
		entry := guard.Entry{What: r.Method + " " + r.URL.RequestURI(), Remote: r.RemoteAddr, Outcome: "accepted"}
		guard.LogEntry(a.Log, entry)
		response := &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
		next.ServeHTTP(response, r)
		entry.Outcome, entry.Status = "completed", strconv.Itoa(response.Status)
		guard.LogEntry(a.Log, entry)
	})
}

// TLS returns the TLS configuration of the listeners for clients, or nil without certificates. A client certificate is optional where
// a token or an API key is accepted.
func (a *Control) TLS(protocols ...string) *tls.Config {
	switch s := a.config.Gateway.Security; {
	case a.Certificates == nil:
		return nil
	case s.CA == "":
		return a.Certificates.Server(tls.NoClientCert, protocols...)
	case s.Mode == "oidc" || s.APIKeys != "":
		return a.Certificates.Server(tls.VerifyClientCertIfGiven, protocols...)
	}
	return a.Certificates.Server(tls.RequireAndVerifyClientCert, protocols...)
}

// GRPCOptions secure the gRPC listener.
func (a *Control) GRPCOptions() (options []grpc.ServerOption) {
	if security := a.TLS(); security != nil {
		options = append(options, grpc.Creds(credentials.NewTLS(security)))
	}
	if a.Guard != nil {
		options = append(options, a.Guard.ServerOptions()...)
	}
	return options
}

// GuardOwnCall guards a call that reaches the gateway in process. It presents what a connection with OwnCredentials would.
func (a *Control) GuardOwnCall(ctx context.Context, request any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler) (any, error) {
	if a.Guard == nil {
		return handler(ctx, request)
	}
	return a.Guard.Unary(a.asOwnProcess(ctx), request, info, handler)
}

// GuardOwnStream is GuardOwnCall for a stream.
func (a *Control) GuardOwnStream(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	if a.Guard == nil {
		return handler(service, stream)
	}
	return a.Guard.Stream(service, ownStream{stream, a.asOwnProcess(stream.Context())}, info, handler)
}

// ownStream is a stream with the credentials of this process.
type ownStream struct {
	grpc.ServerStream
	ctx context.Context
}

// Context implements grpc.ServerStream.
func (s ownStream) Context() context.Context { return s.ctx }

// asOwnProcess adds the credentials of this process to the context of a call.
func (a *Control) asOwnProcess(ctx context.Context) context.Context {
	sent, _ := metadata.FromIncomingContext(ctx)
	return metadata.NewIncomingContext(ctx, metadata.Join(sent, metadata.Pairs("authorization", "Bearer "+a.Guard.ProcessToken())))
}

// OwnCredentials are those with which the hub and the connectors call the gateway of their own process. Their role comes from a token
// which only this process knows, so payments continue while the identity provider is down, and when the listeners get a certificate
// with other names. Under mtls that certificate opens the connection.
func (a *Control) OwnCredentials() ([]sdk.ClientOption, error) {
	if a.config.Gateway.Security.Mode == "oidc" {
		options := []sdk.ClientOption{sdk.WithToken(a.Guard.ProcessToken())}
		if a.Certificates != nil {
			options = append(options, sdk.WithTLS(credentials.NewTLS(a.Certificates.Self())))
		}
		return options, nil
	}
	if a.Certificates == nil {
		return nil, nil
	}
	if err := a.Certificates.CheckMutual(); err != nil {
		return nil, fmt.Errorf("gateway.security: hub and connectors call this node's gateway with its own certificate: %w", err)
	}
	return []sdk.ClientOption{sdk.WithTLS(credentials.NewTLS(a.Certificates.Client())), sdk.WithToken(a.Guard.ProcessToken())}, nil
}
