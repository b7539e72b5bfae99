package hooks

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
)

// apiScreening is the namespace of the idempotency keys of the hook processes that a [Screener] starts.
const apiScreening = "hook.screening"

// Require returns the hooks that a payment with legs has to pass, and what its terms keep of them.
func Require(terms payment.Terms, bound []contract.HookCall) (calls []contract.HookCall, checks payment.Checks) {
	for _, call := range bound {
		switch {
		case call.Hook == contract.HookScreening:
			checks.Screenings = append(checks.Screenings, call)
		case terms.PassesOn(), terms.IsGranted(), payment.LeavesSuspense(terms), payment.GoesBackToSuspense(terms):
			continue
		case terms.LeavesEscrow() && call.Tenant == terms.Owner():
			continue
		default:
			checks.FeeHooks, call.QuotedFee = true, cmp.Or(terms.QuotedFee, call.QuotedFee)
		}
		calls, checks.Hooks = append(calls, call), true
	}
	return calls, checks
}

// Screener runs screening hooks outside a payment's flow, so that they cover a customer wherever the flow adds one.
type Screener struct {
	Engine     Engine
	Evaluate   Evaluate
	Attributes Attributes
	// Tenants is called only for a credit at another tenant than the payee's.
	Tenants func() (*tenant.Directory, error)
}

// Screen runs the hooks with the customer of a credit leg as the payee. The result has no outcome while a hook's process is running.
func (s Screener) Screen(ctx context.Context, p *payment.Payment, l *payment.Leg) (contract.Result, error) {
	calls, err := s.callsFor(p, l)
	if err != nil {
		return contract.Result{}, err
	}
	attributes := p.Lookups.AccountAttributes
	request := contract.HookRequest{
		Hooks:             calls,
		AccountAttributes: map[string]map[string]string{contract.RolePayer: attributes[payment.PayerLeg], contract.RolePayee: attributes[l.ID]},
		Origin:            payment.OriginFor(p.Terms, p.Terms.Owner()),
	}
	terms := termsTo(p.Terms, l)
	terms.Amount = payment.Principal(p)
	if request.Payment, err = json.Marshal(inputOf(terms, *p.Leg(payment.PayerLeg), *l)); err != nil {
		return contract.Result{}, err
	}
	run, err := s.run(ctx, request, func(c contract.HookCall) string {
		process := sha256.Sum256([]byte(c.Process)) // a further tenant may bind another one meanwhile
		return fmt.Sprintf("%s:%d:%s:%s:%.8x", p.Terms.TransactionID, p.History.AcceptedAt, c.Role, payment.Fingerprint(p, l), process[:])
	})
	return run.Result, err
}

// Quote runs the payee's hooks for a payment that a scheme may bring. The result has no outcome while a hook's process is running.
// A screening process may open a review, so it runs only for the payment itself.
func (s Screener) Quote(
	ctx context.Context, id string, calls []contract.HookCall, terms payment.Terms, payee payment.Leg,
) (_ contract.HookRun, err error) {
	reviews := func(c contract.HookCall) bool { return c.Hook == contract.HookScreening && c.Process != "" }
	request := contract.HookRequest{Hooks: slices.DeleteFunc(slices.Clone(calls), reviews)}
	request.Origin = contract.PaymentOrigin{Entrance: contract.EntranceRail, Caller: payment.CreatedByRail(terms.PayerRail)}
	if request.Payment, err = json.Marshal(inputOf(terms, payment.Leg{}, payee)); err != nil {
		return contract.HookRun{}, err
	}
	return s.run(ctx, request, func(contract.HookCall) string { return "quote:" + id })
}

// run continues until a hook's process is running, or the hooks have a result. id gives the idempotency key of a hook's process.
func (s Screener) run(
	ctx context.Context, request contract.HookRequest, id func(contract.HookCall) string,
) (_ contract.HookRun, err error) {
	for {
		request.Run, err = Run(ctx, s.Evaluate, s.Attributes, request)
		if err != nil || request.Run.Process == "" {
			return request.Run, err
		}
		call := request.Hooks[request.Run.Index]
		view, err := s.call(ctx, sdk.OnceKey{Tenant: call.Tenant, API: apiScreening, Key: id(call)}, request)
		if err != nil || !view.Ended {
			return contract.HookRun{}, err
		}
		if !view.Completed {
			reason := fmt.Sprintf("the %s hook %q was cancelled", call.Hook, call.Process)
			return contract.HookRun{Result: contract.Result{Outcome: contract.Rejected, Code: contract.CodeHookFailed, Reason: reason}}, nil
		}
		request.Output = view.Variables
	}
}

// callsFor returns the screening hooks that a credit has yet to pass, of the payer's tenant and of the tenant that is credited.
func (s Screener) callsFor(p *payment.Payment, l *payment.Leg) ([]contract.HookCall, error) {
	if !payment.AtFurtherTenant(p, l) {
		return p.Terms.Screenings, nil
	}
	calls := slices.DeleteFunc(slices.Clone(p.Terms.Screenings), func(c contract.HookCall) bool { return c.Role == contract.RolePayee })
	tenants, err := s.Tenants()
	if err != nil {
		return nil, err
	}
	t, known := tenants.Get(l.Tenant)
	if !known {
		return nil, fmt.Errorf("this node has no tenant %q", l.Tenant)
	}
	for _, call := range t.BoundHooks(contract.RolePayee) {
		if call.Hook == contract.HookScreening {
			call.Confidential = call.Tenant != p.Terms.Owner()
			calls = append(calls, call)
		}
	}
	return calls, nil
}

// termsTo returns the terms as if the customer of a leg were the payee. The amount stays whole, so a split cannot evade a threshold.
func termsTo(t payment.Terms, l *payment.Leg) payment.Terms {
	if l.ID != payment.PayeeLeg || l.ReplacesPayee() {
		t.Payee = l.Holder()
		t.PayeeTenant, t.PayeeRail, t.To = l.Tenant, "", payment.Profile{}
	}
	return t
}

// call starts a hook's process once, and returns its instance.
func (s Screener) call(ctx context.Context, key sdk.OnceKey, r contract.HookRequest) (sdk.InstanceView, error) {
	view, err := s.Engine.Lookup(ctx, key)
	if !errors.Is(err, sdk.ErrNotFound) {
		return view, err
	}
	fields, err := paymentFor(r.Hooks[r.Run.Index], r)
	if err != nil {
		return view, err
	}
	variables := map[string]any{"payment": fields, "role": r.Run.Role}
	if r.Hooks[r.Run.Index].Strict {
		amount, err := amountOf(r)
		if err != nil {
			return view, err
		}
		options := map[string]any{record.StrictAmount: amount.Value}
		if r.Run.StrictInput != nil {
			variables["payment"], options[record.StrictProcess] = r.Run.StrictInput, "payment"
		}
		variables[record.StrictVariable] = options
	}
	_, _, err = s.Engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: []byte{1}, ProcessID: r.Run.Process, Variables: variables,
		Journal: protectInputs(sdk.Journal{Name: apiScreening, Variables: struct{}{}}),
	})
	if err != nil {
		return view, err
	}
	return s.Engine.Lookup(ctx, key)
}
