// Package hooks runs the screening, fee and notification hooks that tenants bind to their payments.
//
// Every payment starts through a [Starter], which adds the bindings of its tenants to the start variables. The payment flow passes
// them to the flow payment-hooks, whose job is [Run]. A notification hook is started by [Notify] from a companion instance, outside
// the payment.
package hooks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/enginepb"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/legacy"
)

// BindingError means that a payment was not started because its hooks could not run.
type BindingError struct{ Reason string }

// Error implements error.
func (e *BindingError) Error() string { return e.Reason }

// GRPCStatus makes callers treat the error like a flow that is not deployed.
func (e *BindingError) GRPCStatus() *status.Status { return status.New(codes.NotFound, e.Reason) }

// Starter is a client that adds the hooks to every payment that it starts.
type Starter struct {
	*sdk.Client
	tenants  *tenant.Directory
	deployed sync.Map // the contract.Binding values that the engine was found to have
}

// NewStarter wraps a client.
func NewStarter(client *sdk.Client, tenants *tenant.Directory) *Starter {
	return &Starter{Client: client, tenants: tenants}
}

// CreateOnce is that of the client, with hooks.
func (s *Starter) CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	once, calls, err := Attach(s.tenants, once)
	if err == nil {
		err = s.CheckDeployed(ctx, calls)
	}
	if err != nil {
		if err = s.UnlessRepeated(ctx, once.OnceKey, err); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	return s.Client.CreateOnce(ctx, once)
}

// UnlessRepeated returns the error that keeps a payment from starting, and nil if it has started before. A repeated request gets its
// first response, whatever has become of the bindings since.
func (s *Starter) UnlessRepeated(ctx context.Context, key sdk.OnceKey, obstacle error) error {
	_, err := s.Lookup(ctx, key)
	if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
		return obstacle
	}
	return err
}

// Create is that of the client, with hooks. Payments start this way on a plain Zeebe, which supports no notification hook.
func (s *Starter) Create(ctx context.Context, processID string, variables any) (sdk.Instance, error) {
	text, err := json.Marshal(variables)
	if err != nil {
		return sdk.Instance{}, err
	}
	once := sdk.Once{ProcessID: processID, Variables: variables}
	if terms := legacy.FromVariables(text, false).Terms; terms.Amount.Value != "" {
		once.Journal = terms.Journal()
	}
	if once, _, err = Attach(s.tenants, once); err != nil {
		return sdk.Instance{}, err
	}
	return s.Client.Create(ctx, processID, once.Variables)
}

// Attach adds the bound hooks to the start of a payment, and returns those that the payment has to pass. The bindings come from
// the directory alone. Any other start is returned unchanged.
func Attach(tenants *tenant.Directory, once sdk.Once) (_ sdk.Once, calls []contract.HookCall, err error) {
	if once.Journal == nil {
		return once, nil, nil
	}
	terms, isPayment := once.Journal.Variables.(legacy.Terms)
	if !isPayment {
		return once, nil, nil
	}
	payer, _ := tenants.Get(terms.Tenant)
	var payee tenant.Tenant
	// Over a scheme, the payee's hooks run in the incoming transfer, even if both tenants are at this hub.
	if payer.Scheme != tenant.SchemeMojaloop || once.ProcessID == flows.LocalTransfer {
		payee, _ = tenants.Get(terms.PayeeTenant)
	}
	currency := cmp.Or(terms.PayerCurrency, terms.Amount.Currency) // the hooks of a conversion see what the payer pays
	calls = Bind(&once, Parties{Payer: payer, Payee: payee, Owner: terms.Owner(), Currency: currency})
	if len(calls) == 0 {
		return once, nil, nil
	}
	once.Journal = protectInputs(*once.Journal)
	if once.Variables, err = withCalls(once.Variables, calls); err == nil && !RunsHooks(once.ProcessID, payer, payee) {
		err = &BindingError{fmt.Sprintf("the flow %q does not run the %s hook of tenant %q: use a built-in payment flow, "+
			"or call one from this flow and list it in hooks.flows", once.ProcessID, calls[0].Hook, calls[0].Tenant)}
	}
	return once, calls, err
}

// Parties are the tenants whose hooks a payment runs. A party outside the hub has the zero Tenant.
type Parties struct {
	Payer, Payee tenant.Tenant
	// Owner is the tenant that reads the payment's status.
	Owner    string
	Currency string
	// Legs is true if the hub executes the payment's legs.
	Legs bool
}

// Bind adds the notification hooks to a start as its companions, and returns the hooks that the payment has to pass.
func Bind(once *sdk.Once, parties Parties) (calls []contract.HookCall) {
	for _, call := range append(parties.Payer.BoundHooks(contract.RolePayer), parties.Payee.BoundHooks(contract.RolePayee)...) {
		if call.Hook == contract.HookNotification {
			once.Companions = append(slices.Clip(once.Companions), watcher(contract.Notification{
				Process: call.Process, Tenant: call.Tenant, Role: call.Role, Owner: once.Tenant, API: once.API, TransactionID: once.Key,
			}))
			continue
		}
		call.Confidential = call.Tenant != parties.Owner
		if call.Hook == contract.HookFees {
			t := parties.Payer
			if call.Role == contract.RolePayee {
				t = parties.Payee
			}
			call.FeeAccount, call.Rounding, call.Legs = t.FeeAccount(parties.Currency), string(t.Fees.Rounding), parties.Legs
		}
		calls = append(calls, call)
	}
	return calls
}

// RunsHooks reports whether a flow runs screening and fee hooks: it is built in and does so, or one of the tenants says that it does.
// If that is wrong, the account system's worker rejects the hold or credit.
func RunsHooks(flow string, tenants ...tenant.Tenant) bool {
	switch flow {
	case flows.LocalTransfer, flows.MojaloopTransfer, flows.MojaloopIncomingTransfer, contract.PaymentBetweenAccounts:
		return true
	}
	return slices.ContainsFunc(tenants, func(t tenant.Tenant) bool { return slices.Contains(t.Hooks.Flows, flow) })
}

// protectInputs makes the engine reject a client's change to what the payment's hooks and their reviewers see.
func protectInputs(journal sdk.Journal) *sdk.Journal {
	rules := &enginepb.JournalRules{}
	proto.Merge(rules, journal.Rules)
	rules.Protected = append(rules.Protected, "payment", "role")
	journal.Rules = rules
	return &journal
}

func withCalls(variables any, calls []contract.HookCall) (map[string]json.RawMessage, error) {
	all := map[string]json.RawMessage{}
	text, err := json.Marshal(variables)
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err == nil {
		all[contract.VarPaymentHooks], err = json.Marshal(calls)
	}
	return all, err
}
