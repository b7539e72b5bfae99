// Package hooks runs the screening, fees, committed and notification hooks that tenants bind to their payments.
//
// [Bind] returns the bindings of a payment's tenants, which every payment gets among its start variables. The payment flow passes
// them to the flow payment-hooks, whose job is [Run]. The other hooks are separate instances: the executor calls
// [Screener.StartCommitted], and a companion instance calls [Notify].
package hooks

import (
	"context"
	"errors"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
)

// BindingError means that a payment was not started because its hooks could not run.
type BindingError struct{ Reason string }

// Error implements error.
func (e *BindingError) Error() string { return e.Reason }

// GRPCStatus makes callers treat the error like a flow that is not deployed.
func (e *BindingError) GRPCStatus() *status.Status { return status.New(codes.NotFound, e.Reason) }

// Starter is a client that checks whether the hooks of a payment can run.
type Starter struct {
	*sdk.Client
	deployed sync.Map // the contract.Binding values that the engine was found to have
}

// NewStarter wraps a client.
func NewStarter(client *sdk.Client) *Starter {
	return &Starter{Client: client}
}

// UnlessRepeated returns the error that keeps a payment from starting, and nil if it has started before. A repeated request gets its
// first response, whatever has become of the bindings since.
func (s *Starter) UnlessRepeated(ctx context.Context, key sdk.OnceKey, obstacle error) error {
	_, err := s.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) {
		return obstacle
	}
	return err
}

// Parties are the tenants whose hooks a payment runs. A party outside the hub has the zero Tenant.
type Parties struct {
	Payer, Payee tenant.Tenant
	// Owner is the tenant that reads the payment's status.
	Owner    string
	Currency string
	// Refund is true if the payment gives another one back.
	Refund bool
}

// Bind adds the notification hooks to a start as its companions, and returns the other hooks.
func Bind(once *sdk.Once, parties Parties) (calls []contract.HookCall) {
	notifications := map[string]int{}
	for _, call := range append(parties.Payer.BoundHooks(contract.RolePayer), parties.Payee.BoundHooks(contract.RolePayee)...) {
		call.Confidential = call.Tenant != parties.Owner
		switch {
		case call.Hook == contract.HookNotification:
			once.Companions = append(slices.Clip(once.Companions), watcher(contract.Notification{
				Process: call.Process, Tenant: call.Tenant, Role: call.Role, Owner: once.Tenant, API: once.API, TransactionID: once.Key,
				Entry: notifications[call.Role],
			}))
			notifications[call.Role]++
		case call.Hook == contract.HookFees:
			calls = append(calls, parties.priced(call, calls))
		default:
			calls = append(calls, call)
		}
	}
	return calls
}

// priced adds its tenant's rules to the call of a fees hook. earlier are the payment's hooks before it.
func (p Parties) priced(call contract.HookCall, earlier []contract.HookCall) contract.HookCall {
	t := p.Payer
	if call.Role == contract.RolePayee {
		t = p.Payee
	}
	entry := t.FeesEntry(call)
	call.FeeAccount, call.Rounding, call.Legs = t.FeeAccount(p.Currency), string(t.Fees.Rounding), true
	if len(entry.Accounts) > 0 { // A tax must not become income because its account lacks a currency.
		call.FeeAccount = entry.Accounts[p.Currency]
	}
	call.MaxFee = t.Fees.Bound(p.Currency)
	if p.Refund && !entry.Refunds { // The hook still runs, because it may have limits.
		call.QuotedFee = "0"
	}
	// Two tenants do not know each other's ids, so the payee's gives way.
	if slices.ContainsFunc(earlier, func(other contract.HookCall) bool { return other.FeeID == call.FeeID }) {
		call.FeeID = ""
	}
	return call
}

// The flows of earlier releases that run hooks. A tenant may still bind its copy of one.
const (
	localTransfer            = "local-transfer"
	mojaloopTransfer         = "mojaloop-transfer"
	mojaloopIncomingTransfer = "mojaloop-incoming-transfer"
)

// RunsHooks reports whether a flow runs screening and fee hooks: it is one of payhub's that do, or one of the tenants says that it does.
// If that is wrong, the account system's worker rejects the hold or credit.
func RunsHooks(flow string, tenants ...tenant.Tenant) bool {
	switch flow {
	case localTransfer, mojaloopTransfer, mojaloopIncomingTransfer, contract.PaymentBetweenAccounts:
		return true
	}
	return slices.ContainsFunc(tenants, func(t tenant.Tenant) bool { return slices.Contains(t.Hooks.Flows, flow) })
}
