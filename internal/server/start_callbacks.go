package server

import (
	"context"
	"encoding/json"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/batch"
	"github.com/payhub/payhub/hub/callback"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/hub/signature"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/hooks"
)

// startAPI serves the payment API, which it returns, and the jobs of batches and of the calls back to callers.
func (n *node) startAPI(ctx context.Context, client *sdk.Client, tenants *tenant.Directory, store *ops.Store, mux *http.ServeMux) (*api.API, error) {
	verifiers, err := readVerifiers(tenants)
	if err != nil {
		return nil, failed("start", "hub.tenants: "+err.Error(), "")
	}
	policies, err := n.callbackPolicies(tenants)
	if err != nil {
		return nil, failed("start", "hub.tenants: "+err.Error(), "")
	}
	options := []api.Option{api.Logger(n.log), api.Signatures(verifiers), api.Authorize(n.mayOperate), api.Decides(n.decides), api.Ending(n.ending), api.JobWait(n.Hub.JobWait, n.admission())}
	if store != nil {
		options = append(options, api.BatchNow(n.batchNow(store)))
	}
	payments := api.New(n.paymentStarter(), tenants, options...)
	payments.Register(mux)

	var network callback.Network
	if n.Hub.CallbackProxy != "" {
		network.Proxy, _ = url.Parse(n.Hub.CallbackProxy) // checked with the configuration
	}
	caller := callback.NewCaller(func(tenant string) (callback.Policy, bool) {
		p, known := policies[tenant]
		return p, known
	}, time.Now, network)
	n.onStop("callbacks' connections", func(context.Context) error {
		caller.Close()
		return nil
	})
	if err := n.serveJobs(ctx, client, "callbacks", []sdk.Handler{callback.Check(client, payments, time.Now), callback.Deliver(caller)}); err != nil {
		return nil, err
	}
	return payments, n.serveJobs(ctx, client, "batches", []sdk.Handler{batch.Handler(n.paymentStarter(), payments)})
}

// paymentChanged passes a change of an ended payment on to its batch and its caller.
func paymentChanged(ctx context.Context, client *sdk.Client, p contract.EndedPayment, change contract.Change) error {
	if err := batch.RecordChange(ctx, client, p); err != nil {
		return err
	}
	if err := hooks.NotifyAgain(ctx, client, p); err != nil {
		return err
	}
	return callback.Again(ctx, client, p, change)
}

// batchNow is what the operations store knows of batches. While the store is unavailable, the totals come from the engine.
func (n *node) batchNow(store *ops.Store) batch.Now {
	return func(ctx context.Context, id string) (sums []contract.BatchSum) {
		found, err := ops.NewBatches(store).List(ctx, ops.BatchFilter{ID: id}, ops.Page{Limit: 1})
		for _, b := range found.Items {
			sums, err = batch.Add(b.Sums, func(s ops.BatchSum) contract.BatchSum { return s.BatchSum })
		}
		if err != nil {
			n.log.Warn("the operations store could not be read for a batch's totals", "batch", id, "error", err)
		}
		return sums
	}
}

// readVerifiers reads the keys that requests are signed with, of the tenants whose callers sign.
func readVerifiers(tenants *tenant.Directory) (map[string]*signature.Verifier, error) {
	verifiers := map[string]*signature.Verifier{}
	for _, t := range tenants.All() {
		scheme := signature.Scheme(t.SignatureMode)
		if scheme == "" || scheme == signature.Off {
			continue
		}
		text, err := os.ReadFile(t.SignatureKey)
		if err != nil {
			return nil, &tenantError{t.ID, "signature.key", err}
		}
		if verifiers[t.ID], err = signature.NewVerifier(scheme, text); err != nil {
			return nil, &tenantError{t.ID, "signature.key", err}
		}
	}
	return verifiers, nil
}

// callbackPolicies says where callers may be called back. What is sent is signed with the tenant's own key, or that of the
// hub, whose public half "payhub inbox key" prints.
func (n *node) callbackPolicies(tenants *tenant.Directory) (map[string]callback.Policy, error) {
	own := n.hubKeyFile()
	if _, err := SigningKey(own); err != nil { // makes it at the first start
		return nil, err
	}
	policies := map[string]callback.Policy{}
	for _, t := range tenants.All() {
		file, id := own, "hub"
		if t.SignKey != "" {
			file, id = t.SignKey, t.ID
		}
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, &tenantError{t.ID, "signature.signKey", err}
		}
		signer, err := signature.NewSigner(signature.JWS, text, id)
		if err != nil {
			return nil, &tenantError{t.ID, "signature.signKey", err}
		}
		policies[t.ID] = callback.Policy{Hosts: t.CallbackHosts, Private: t.CallbackPrivate, Method: t.CallbackMethod, Signer: signer}
	}
	return policies, nil
}

// tenantError says which setting of which tenant is wrong.
type tenantError struct {
	tenant, key string
	cause       error
}

// Error implements error.
func (e *tenantError) Error() string {
	return "tenant " + e.tenant + ": " + e.key + ": " + e.cause.Error()
}

// Unwrap returns the cause.
func (e *tenantError) Unwrap() error { return e.cause }

// operator carries out what operators ask for over the gateway.
type operator struct{ *sdk.Client }

// SetVariables sets variables of an element instance.
func (o operator) SetVariables(ctx context.Context, elementInstanceKey int64, variables any) error {
	text, err := json.Marshal(variables)
	if err != nil {
		return err
	}
	_, err = o.Gateway().SetVariables(ctx, &gatewaypb.SetVariablesRequest{ElementInstanceKey: elementInstanceKey, Variables: string(text)})
	return err
}

// UpdateJobRetries gives a job new attempts.
func (o operator) UpdateJobRetries(ctx context.Context, jobKey int64, retries int32) error {
	_, err := o.Gateway().UpdateJobRetries(ctx, &gatewaypb.UpdateJobRetriesRequest{JobKey: jobKey, Retries: retries})
	return err
}

// ResolveIncident lets an instance go on.
func (o operator) ResolveIncident(ctx context.Context, incidentKey int64) error {
	_, err := o.Gateway().ResolveIncident(ctx, &gatewaypb.ResolveIncidentRequest{IncidentKey: incidentKey})
	return err
}
