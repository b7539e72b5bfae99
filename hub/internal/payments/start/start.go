// Package start starts payments. A payment gets legs if the engine and its flow support them, and otherwise runs as a released flow does.
package start

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/authoring/deployed"
	"github.com/payhub/payhub/hub/internal/payments/hooks"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Starter is a client through which every payment starts.
type Starter struct {
	*hooks.Starter
	tenants *tenant.Directory
	models  *deployed.Models
	// deploy deploys the built-in flows. A cluster on data format 1 has rejected those with legs, and its format may be raised at any time.
	deploy func(context.Context) error
	// FallbackReplaced reports whether a changed copy of one of a scheme's released default flows was deployed. Tenants that bind no flow
	// then keep those. It may be nil.
	FallbackReplaced func(ctx context.Context, scheme string) bool
}

// New wraps a client.
func New(client *sdk.Client, tenants *tenant.Directory, models *deployed.Models, deploy func(context.Context) error) *Starter {
	return &Starter{Starter: hooks.NewStarter(client, tenants), tenants: tenants, models: models, deploy: deploy}
}

// CreateOnce is that of the client. The engine decides whether the flow has money tasks, so a new version of it counts at once.
func (s *Starter) CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if err := s.pin(ctx, &once); err != nil {
		return sdk.Instance{}, false, err
	}
	terms, released, ok := journal.TermsOf(once)
	owner, _ := s.tenants.Get(terms.Owner())
	if released && s.keepsReleasedFlows(ctx, owner) {
		once.ProcessID = fallback(owner, once.ProcessID)
	}
	if released && owner.Scheme == tenant.SchemeMojaloop {
		terms, ok = journal.TermsOverScheme(once, tenant.SchemeMojaloop)
		ok = ok && once.ProcessID != flows.MojaloopTransfer && once.ProcessID != contract.PaymentBetweenAccounts
	}
	if ok {
		instance, created, err := s.withLegs(ctx, once, terms)
		if !errors.Is(err, sdk.ErrNoSteps) {
			return instance, created, err
		}
		if !released || owner.FallbackFlow == "" && hasLegs(once.ProcessID) {
			return instance, false, &hooks.BindingError{Reason: fmt.Sprintf("the flow %q cannot be started: %v", once.ProcessID, err)}
		}
	}
	if released && owner.Limited && terms.Tenant != "" && once.API != "collection" {
		bypass := &hooks.BindingError{Reason: fmt.Sprintf("the flow %q has no legs, so it cannot apply the tenant's payerLimits", once.ProcessID)}
		if err := s.UnlessRepeated(ctx, once.OnceKey, bypass); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	once.ProcessID = fallback(owner, once.ProcessID)
	return s.Starter.CreateOnce(ctx, once)
}

// Create is that of the client. Payments start this way on a plain Zeebe, where they have no legs.
func (s *Starter) Create(ctx context.Context, processID string, variables any) (sdk.Instance, error) {
	if slices.ContainsFunc(s.tenants.All(), func(t tenant.Tenant) bool { return t.Pins[processID] != "" }) {
		reason := fmt.Sprintf("the flow %q is pinned to a version, which needs payhub's own engine", processID)
		return sdk.Instance{}, &hooks.BindingError{Reason: reason}
	}
	processID = cmp.Or(releasedDefaults[processID], processID)
	return s.Starter.Create(ctx, processID, variables)
}

// releasedDefaults are the released flows that take the place of the default flows with legs.
var releasedDefaults = map[string]string{
	contract.PaymentBetweenAccounts: flows.LocalTransfer, contract.PaymentPayout: flows.MojaloopTransfer,
}

func (s *Starter) keepsReleasedFlows(ctx context.Context, t tenant.Tenant) bool {
	return s.FallbackReplaced != nil && s.FallbackReplaced(ctx, t.Scheme)
}

func fallback(t tenant.Tenant, flow string) string {
	if flow == t.Flow {
		return cmp.Or(t.FallbackFlow, flow)
	}
	return flow
}

func hasLegs(flow string) bool {
	return slices.ContainsFunc(flows.WithLegs(), func(f flows.Flow) bool { return f.ProcessID == flow })
}

func (s *Starter) withLegs(ctx context.Context, once sdk.Once, terms payment.Terms) (sdk.Instance, bool, error) {
	if err := s.decideRoute(ctx, &terms); err != nil {
		if err = s.UnlessRepeated(ctx, once.OnceKey, err); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	terms = withDetails(terms, once.Variables)
	once, calls, err := Prepare(s.tenants, once, terms)
	if err == nil {
		err = s.CheckDeployed(ctx, calls)
	}
	if err != nil {
		if err = s.UnlessRepeated(ctx, once.OnceKey, err); err != nil {
			return sdk.Instance{}, false, err
		}
	}
	instance, created, err := s.Client.CreateOnce(ctx, once)
	if status.Code(err) == codes.NotFound && hasLegs(once.ProcessID) && s.deploy(ctx) == nil {
		return s.Client.CreateOnce(ctx, once)
	}
	return instance, created, err
}

// Prepare turns a start into that of a payment with legs. It completes the terms by the tenants' rules, and adds the hooks that they
// have bound. It also returns the hooks that the payment has to pass.
func Prepare(tenants *tenant.Directory, once sdk.Once, terms payment.Terms) (sdk.Once, []contract.HookCall, error) {
	owner, _ := tenants.Get(terms.Owner())
	var payer, payee tenant.Tenant
	if terms.PayerRail == "" {
		payer = owner
	}
	if terms.PayeeRail == "" {
		payee, _ = tenants.Get(terms.PayeeTenant)
	}
	calls := hooks.Bind(&once, hooks.Parties{Payer: payer, Payee: payee, Owner: owner.ID, Currency: terms.Amount.Currency, Legs: true})
	terms.Rules = payment.CurrentRules
	terms.Kind = terms.KindOrDefault()
	terms.Hooks = len(calls) > 0
	terms.FeeHooks = slices.ContainsFunc(calls, func(c contract.HookCall) bool { return c.Hook == contract.HookFees })
	terms.TimeoutMillis = time.Duration(owner.Times.Answer).Milliseconds()
	terms.FeeAccount, terms.Rounding = owner.FeeAccount(terms.Amount.Currency), owner.Fees.Rounding
	if terms.PayerRail != "" || terms.PayeeRail != "" {
		terms.CallbackToken = payment.CallbackToken(rand.Text())
	}
	terms.Key = journal.RecordKey(once, terms)
	once.Journal, once.Calls = journal.Open(terms), terms.Targets()
	if err := terms.Validate(); err != nil {
		return once, nil, status.Error(codes.InvalidArgument, err.Error())
	}
	variables, err := variablesOf(once.Variables, terms, calls)
	once.Variables = variables
	return once, calls, err
}
