package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"

	"github.com/payhub/payhub/engine/gateway"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/action/admin"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/hub/internal/server/access"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/certificate"
	"github.com/payhub/payhub/internal/platform/network"
	"github.com/payhub/payhub/internal/platform/transient"
)

// openAccess opens the node's access control. certificates is nil without TLS.
func openAccess(n *node, certificates *certificate.Source) (*access.Control, error) {
	o := access.Options{Dev: n.dev, Log: n.log, Certificates: certificates}
	if s := n.Gateway.Security; s.Mode == "oidc" {
		host := ""
		if issuer, err := url.Parse(s.OIDC.Issuer); err == nil { // the guard reports a wrong one
			host = issuer.Hostname()
		}
		security, err := clientTLS(n, "identity provider", host, config.Certificates{CA: s.OIDC.CA})
		if err != nil {
			return nil, fmt.Errorf("gateway.security.oidc.ca: %w", err)
		}
		transport := &http.Transport{DialContext: network.Dialer(&net.Dialer{}), TLSClientConfig: security, Proxy: http.ProxyFromEnvironment}
		n.onClose(transport.CloseIdleConnections)
		o.ProviderClient = &http.Client{Transport: transport}
	}
	if n.dev && n.options.Dev.KeyOutput != nil {
		var err error
		if o.SandboxKeys, err = prepareSandboxKey(n); err != nil {
			return nil, fmt.Errorf("--keys: %w", err)
		}
	}
	return access.Open(&n.Config, o)
}

// checkDirectStarts keeps the engine's clients from starting a process that can move money. A channel may start a payment flow.
func (s *generations) checkDirectStarts(a *access.Control, tenants *tenant.Directory, models *deployed.Models) {
	s.guardedTenants.Store(tenants)
	if a.Guard == nil {
		return
	}
	a.Guard.SetMoneyJobs(declaredMoneyJobs(tenants))
	a.Guard.SetStartCheck(func(ctx context.Context, s guard.Start) (isPayment bool, err error) {
		isPayment, err = hooks.CheckDirectStart(tenants, s.ProcessID, s.Variables)
		isPayment = isPayment || len(intake.PaymentBinders(tenants, s.ProcessID)) > 0
		switch isPaymentFlow := isPayment && s.ProcessID != ""; {
		case err != nil:
			return isPayment, err
		case s.IsListed && len(tenants.Binders(s.ProcessID)) == 0: // It would run without a journal.
			return isPayment, fmt.Errorf("no tenant binds the process %q: name it in the tenant's flows", s.ProcessID)
		case isPaymentFlow && !s.ByChannel:
			return true, fmt.Errorf("the process %q is a payment flow, which only the role channel may start: use the payment API", s.ProcessID)
		case isPaymentFlow:
			return true, nil
		}
		return isPayment, denyMoneyStart(ctx, models, s)
	})
}

// denyMoneyStart denies the start of any process that has a money job. The hub's own flows, such as that of a refund or a batch, trust
// their variables.
func denyMoneyStart(ctx context.Context, models *deployed.Models, s guard.Start) (err error) {
	process := s.ProcessID
	if _, builtIn := flows.Find(process); !builtIn {
		start := deployed.Start{ProcessID: s.ProcessID, DefinitionKey: s.DefinitionKey, Event: s.Event, Conditional: s.Conditional}
		process, err = models.WithMoneyJob(ctx, start, auth.IsMoneyJob)
	}
	switch {
	case errors.Is(err, deployed.ErrNoStore) && s.ByChannel: // It is trusted with payments, and could otherwise start nothing.
		return nil
	case err != nil:
		return fmt.Errorf("it is unknown whether this start can move money: %w", err)
	case process != "":
		return fmt.Errorf("the process %q can move money, so only the hub starts it: use the payment API", process)
	}
	return nil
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
