package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/httpguard"
	"github.com/payhub/payhub/internal/network"
)

// accessPolicy builds the policy of a configuration.
func (n *node) accessPolicy() (*auth.Policy, error) {
	s := n.Gateway.Security
	p := &auth.Policy{
		Strict: s.Mode == "oidc" || len(s.Roles) > 0 || s.APIKeys != "", Dev: n.dev,
		Lists: auth.Lists{Engine: s.Engine, Operators: n.Operations.Operators, Connectors: n.Connectors.Clients, Clients: map[string][]string{}},
		// A gateway without a hub has no operations API, and its operators are remote hubs.
		FourEyes: n.HasRole("hub") && len(n.Operations.FourEyes) > 0,
	}
	p.EngineFourEyes = p.Strict && len(n.Operations.FourEyes) > 0 || p.FourEyes && slices.Contains(n.Operations.FourEyes, string(contract.ActionEngine))
	for _, t := range n.Hub.Tenants {
		p.Lists.Clients[t.ID] = t.Clients
	}
	for i, r := range s.Roles {
		b := auth.Binding{Assignment: auth.Assignment{Role: auth.Role(r.Role), Tenants: r.Tenants, JobTypes: r.JobTypes}, Certificates: r.Certificates, Groups: r.Groups}
		err := b.Validate()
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

// openGuard prepares authentication and authorization. In the mode none there is no guard.
func (n *node) openGuard() error {
	s := n.Gateway.Security
	if s.Mode == "none" {
		return nil
	}
	c := guard.Config{KeyFile: s.APIKeys, CRLFile: s.CRL, RPCRate: s.GRPCRateLimit, Log: n.log}
	var err error
	if c.Policy, err = n.accessPolicy(); err != nil {
		return fmt.Errorf("gateway.security.%w", err)
	}
	if s.Mode == "mtls" && n.clients != nil {
		c.OwnCertificate = n.clients.SameNames
	}
	if s.Mode == "oidc" {
		if c.OIDC, err = n.identityProvider(); err != nil {
			return fmt.Errorf("gateway.security.oidc.ca: %w", err)
		}
	}
	if n.guard, err = guard.New(c); err != nil {
		return fmt.Errorf("gateway.security.%w", err)
	}
	for _, gap := range c.Policy.Gaps() {
		n.log.Warn(gap)
	}
	return nil
}

func (n *node) identityProvider() (*guard.OIDC, error) {
	o, host := n.Gateway.Security.OIDC, ""
	if issuer, err := url.Parse(o.Issuer); err == nil { // the guard reports a wrong one
		host = issuer.Hostname()
	}
	security, err := n.certificatesFor("identity provider", host, config.Certificates{CA: o.CA})
	transport := &http.Transport{DialContext: network.Dialer(&net.Dialer{}), TLSClientConfig: security, Proxy: http.ProxyFromEnvironment}
	n.onStop("connections to the identity provider", func(context.Context) error { transport.CloseIdleConnections(); return nil })
	return &guard.OIDC{
		Issuer: o.Issuer, Audience: o.Audience, UsernameClaim: o.UsernameClaim, GroupsClaim: o.GroupsClaim,
		ClientID: o.ClientID, ClientSecret: o.ClientSecret, SessionKey: o.SessionKey, Scopes: o.Scopes, IdleTimeout: o.IdleTimeout, MaxAge: o.MaxAge,
		DeviceClientID: o.DeviceClientID, Client: &http.Client{Transport: transport},
	}, err
}

// accessFindings reports what the configuration leaves open.
func (n *node) accessFindings() (findings []operations.Finding) {
	if n.guard == nil {
		return nil
	}
	for _, gap := range n.guard.Policy().Gaps() {
		findings = append(findings, operations.Finding{Level: operations.Wait, What: gap + ".", Cure: "Configure roles: see docs/guides/operate/access-control.md."})
	}
	return findings
}

// guardManagement protects the management listener. Without a guard it only logs changes.
func (n *node) guardManagement(next http.Handler) http.Handler {
	if n.guard != nil {
		return n.guard.Management(next)
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			next.ServeHTTP(w, r)
			return
		}
		entry := guard.Entry{What: r.Method + " " + r.URL.RequestURI(), Remote: r.RemoteAddr, Outcome: "accepted"}
		guard.LogEntry(n.log, entry)
		response := &httpguard.StatusWriter{ResponseWriter: w, Status: http.StatusOK}
		next.ServeHTTP(response, r)
		entry.Outcome, entry.Status = "completed", strconv.Itoa(response.Status)
		guard.LogEntry(n.log, entry)
	})
}

// publisher is a gateway, in this process or another.
type publisher func(context.Context, *gatewaypb.PublishMessageRequest) (*gatewaypb.PublishMessageResponse, error)

// publishAccessRecords writes the guard's records into the log as messages that are not kept, so that exporters see them.
func (n *node) publishAccessRecords(publish publisher) {
	if n.guard == nil {
		return
	}
	ctx, stop := context.WithCancel(context.Background())
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		n.guard.Trail.Publish(ctx, func(ctx context.Context, e guard.Entry) error {
			variables, _ := json.Marshal(map[string]guard.Entry{"access": e}) // it has only strings and numbers
			_, err := publish(ctx, &gatewaypb.PublishMessageRequest{Name: guard.AuditMessage, Variables: string(variables)})
			if err != nil && !temporary(err) && ctx.Err() == nil {
				n.log.Error("an access record is only in this log, because the engine rejected it", "error", err)
				return nil
			}
			return err
		})
	}()
	n.onStop("access records", func(context.Context) error {
		stop()
		<-stopped
		return nil
	})
}

// publishAccessRecordsAtEngine serves a node without the role gateway, through a gateway that has no listener.
func (n *node) publishAccessRecordsAtEngine(router gateway.Router) error {
	if n.guard == nil {
		return nil
	}
	server, err := gateway.New(gateway.Config{Router: router})
	if err != nil {
		return err
	}
	n.onStop("gateway for access records", func(ctx context.Context) error { server.Stop(ctx); return nil })
	n.publishAccessRecords(server.PublishMessage)
	return nil
}

// onlyNamed serves only callers whose certificate has one of the common names of a setting. It is for the scheme listener, whose
// certificates are the scheme's and have no role.
func onlyNamed(setting string, names []string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil || len(r.TLS.VerifiedChains) == 0 || !slices.Contains(names, r.TLS.VerifiedChains[0][0].Subject.CommonName) {
			httpguard.Reject(w, http.StatusForbidden, "the common name of the client certificate is none of "+setting)
			return
		}
		next.ServeHTTP(w, r)
	})
}
