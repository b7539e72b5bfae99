package server

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/hub/internal/clients/direct"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/dev/sandbox"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/server/access"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/transient"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// openAccess opens the node's access control. certificates is nil without TLS.
func openAccess(n *node, certificates *certificate.Source) (*access.Control, error) {
	o := access.Options{Dev: n.dev, Log: n.log, Certificates: certificates}
	if s := n.Gateway.Security; s.Mode == "oidc" {
		host := ""
		if issuer, err := url.Parse(s.OIDC.Issuer); err == nil { // the guard reports a wrong one
			host = issuer.Hostname()
		}
		security, err := n.outbound().ClientTLS("identity provider", host, netconf.Certificates{CA: s.OIDC.CA})
		if err != nil {
			return nil, fmt.Errorf("gateway.security.oidc.ca: %w", err)
		}
		transport := &http.Transport{DialContext: network.Dialer(&net.Dialer{}), TLSClientConfig: security, Proxy: http.ProxyFromEnvironment}
		n.onClose(transport.CloseIdleConnections)
		o.ProviderClient = &http.Client{Transport: transport}
	}
	if n.dev && n.options.Dev.KeyOutput != nil {
		var err error
		if o.SandboxKeys, err = sandbox.PrepareKey(n.Loaded, n.options.Dev.KeyOutput); err != nil {
			return nil, fmt.Errorf("--keys: %w", err)
		}
	}
	return access.Open(&n.Config, o)
}

// checkDirectStarts gives the guard and divertStart the tenants' current flows.
func (s *generations) checkDirectStarts(a *access.Control, tenants *tenant.Directory, models *deployed.Models) {
	s.guardedTenants.Store(tenants)
	if a.Guard == nil {
		return
	}
	a.Guard.SetMoneyJobs(declaredMoneyJobs(tenants))
	a.Guard.SetStartCheck(direct.Check(tenants, models))
}

// divertStart implements gateway.Config.DivertStart. The guard has checked the caller's right by then.
func (s *generations) divertStart(
	ctx context.Context, r *gatewaypb.CreateProcessInstanceRequest, awaitsResult bool,
) (*gatewaypb.CreateProcessInstanceResponse, error) {
	tenants := s.guardedTenants.Load()
	if tenants == nil {
		return nil, nil
	}
	switch isPayment, err := direct.IsPayment(tenants, r, awaitsResult); {
	case !isPayment || err != nil:
		return nil, err
	case !s.root.HasRole("hub"):
		return nil, status.Errorf(codes.FailedPrecondition,
			"the process %q is a payment flow: start it at a node with the role hub", r.GetBpmnProcessId())
	case s.current.Load() == nil:
		return nil, status.Error(codes.Unavailable, "the hub is starting")
	}
	g, release := s.acquire()
	defer release()
	if g.intake == nil {
		return nil, status.Error(codes.Unavailable, "the hub has no tenants yet")
	}
	return direct.Start(ctx, g.intake, g.Client, r)
}

// approvals holds users' engine commands for an approval, and shows the approver what a deployment changes.
func approvals(a *backoffice.API, models *deployed.Models) guard.Approvals {
	return func(ctx context.Context, by, method string, request json.RawMessage, deploys []guard.Resource) (string, error) {
		command := admin.Command{Method: method, Request: request}
		if len(deploys) == 0 {
			return a.UseApproval(ctx, by, command)
		}
		var resources []deployed.Resource
		for _, r := range deploys {
			resources = append(resources, deployed.Resource(r))
		}
		command.Changes = func() []string { return models.Changes(ctx, resources) }
		return a.UseApproval(ctx, by, command)
	}
}

// publisher is a gateway, in this process or another.
type publisher func(context.Context, *gatewaypb.PublishMessageRequest) (*gatewaypb.PublishMessageResponse, error)

// publishAccessRecords writes the guard's records into the log as messages without a TTL, so that exporters see them.
func publishAccessRecords(n *node, a *access.Control, publish publisher) {
	if a.Guard == nil {
		return
	}
	a.RecordStart()
	n.background(a.Guard.AuditKeys)
	n.background(func(ctx context.Context) {
		a.Guard.Trail.Publish(ctx, func(ctx context.Context, e guard.Entry) error {
			variables, _ := json.Marshal(map[string]guard.Entry{"access": e}) // it has only strings and numbers
			_, err := publish(ctx, &gatewaypb.PublishMessageRequest{Name: guard.AuditMessage, Variables: string(variables)})
			if err != nil && !transient.Is(err) && ctx.Err() == nil {
				n.log.Error("an access record is only in this log, because the engine rejected it", "error", err)
				return nil
			}
			return err
		})
	})
}

// publishAccessRecordsAtEngine serves a node without the role gateway, through a gateway that has no listener.
func publishAccessRecordsAtEngine(n *node, a *access.Control, router gateway.Router) error {
	if a.Guard == nil {
		return nil
	}
	server, err := gateway.New(gateway.Config{Router: router})
	if err != nil {
		return err
	}
	n.onStop("gateway for access records", func(ctx context.Context) error { server.Stop(ctx); return nil })
	publishAccessRecords(n, a, server.PublishMessage)
	return nil
}

// watchAPIKeys exports when each client loses its access. During a rotation a name has several keys, and the last one counts.
func watchAPIKeys(n *node) {
	n.telemetry.WatchAPIKeys(func() map[string]time.Time {
		keys, _ := guard.ReadValidKeys(n.Gateway.Security.APIKeys) // the guard and the doctor report a file that cannot be read
		last := map[string]time.Time{}
		for _, k := range keys {
			if k.Expires.After(last[k.Name]) {
				last[k.Name] = k.Expires
			}
		}
		for _, k := range keys {
			if k.Expires.IsZero() {
				delete(last, k.Name)
			}
		}
		return last
	})
}
