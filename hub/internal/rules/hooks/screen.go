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
	"github.com/payhub/payhub/connectors/sdk/trace"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
)

// apiScreening is the namespace of the idempotency keys of the hook processes that a [Screener] starts.
const apiScreening = "hook.screening"

// Require returns the hooks that a payment with legs has to pass, and what its terms keep of all that are bound.
func Require(terms payment.Terms, bound []contract.HookCall) (calls []contract.HookCall, checks payment.Checks) {
	var committed []contract.HookCall
	for _, call := range bound {
		switch {
		case call.Hook == contract.HookCommitted:
			if terms.MayEarn() {
				committed = append(committed, call)
			}
			continue
		case terms.IsExemptBy(call.Exempt):
			continue
		case call.Hook == contract.HookScreening:
			checks.Screenings = append(checks.Screenings, call)
		case call.Tenant == terms.Owner() && !terms.Meets(payment.OwnTariff), call.Tenant != terms.Owner() && !terms.Meets(payment.OtherTariff):
			continue
		default:
			checks.FeeHooks, call.QuotedFee = true, cmp.Or(terms.QuotedFee, call.QuotedFee)
		}
		calls, checks.Hooks = append(calls, call), true
	}
	if terms.Ruleset().Products {
		for _, c := range calls {
			binding := contract.HookCall{Binding: c.Binding, Tenant: c.Tenant, Role: c.Role, Hook: c.Hook, FeeID: c.FeeID}
			checks.Products = append(checks.Products, binding)
		}
		checks.Products = append(checks.Products, committed...)
	}
	return calls, checks
}

// Screener runs hooks outside a payment's flow. Its screening covers a customer wherever the flow adds one.
type Screener struct {
	Engine     Engine
	Evaluate   Evaluate
	Attributes Attributes
	// Tenants is called only for a credit at another tenant than the payee's.
	Tenants func() (*tenant.Directory, error)
}

// instanceOf returns the idempotency key and the journal with which the process of a hook starts.
type instanceOf func(contract.HookCall) (id string, _ *sdk.Journal)

// journalOf returns the journal of a hook's separate instance. Before data format 9 that has no subject.
func journalOf(subject entry.Subject, terms payment.Terms) *sdk.Journal {
	if terms.Ruleset().Products || len(terms.Products) > 0 {
		return subject.Open()
	}
	return protectInputs(sdk.Journal{Name: apiScreening, Variables: struct{}{}})
}

// Screen runs the hooks with the customer of a credit leg as the payee. The result has no outcome while a hook's process is running.
func (s Screener) Screen(ctx context.Context, p *payment.Payment, l *payment.Leg) (contract.Result, error) {
	calls, err := s.callsFor(p, l)
	if err != nil {
		return contract.Result{}, err
	}
	request, err := requestAbout(p, termsTo(p.Terms, l), l)
	if err != nil {
		return contract.Result{}, err
	}
	request.Hooks = calls
	run, err := s.run(ctx, request, func(c contract.HookCall) (string, *sdk.Journal) {
		process := sha256.Sum256([]byte(c.Process)) // a further tenant may bind another one meanwhile
		id := fmt.Sprintf("%s:%d:%s:%s:%.8x", p.Terms.TransactionID, p.History.AcceptedAt, c.Role, payment.Fingerprint(p, l), process[:])
		return id, journalOf(entry.SubjectOfHook(p, c), p.Terms)
	})
	return run.Result, err
}

// requestAbout returns what hooks learn of a payment, with the terms and the credit that they are to see. It names no hook yet.
func requestAbout(p *payment.Payment, terms payment.Terms, credit *payment.Leg) (r contract.HookRequest, err error) {
	attributes := p.Lookups.AccountAttributes
	r.AccountAttributes = map[string]map[string]string{
		contract.RolePayer: attributes[payment.PayerLeg], contract.RolePayee: attributes[credit.ID],
	}
	r.Origin = payment.OriginFor(p.Terms, p.Terms.Owner())
	for _, call := range p.Terms.Products {
		if l := p.Leg(call.FeeLeg()); l != nil && call.Hook == contract.HookFees {
			r.Run.Fees = append(r.Run.Fees, contract.HookFee{ID: l.ID, Tenant: call.Tenant, Fee: payment.Wire(l.Amount)})
		}
	}
	terms.Amount = payment.Principal(p)
	r.Payment, err = json.Marshal(inputOf(terms, *p.Leg(payment.PayerLeg), *credit))
	return r, err
}

// Quote runs the payee's hooks for a payment that a scheme may bring. The result has no outcome while a hook's process is running.
// A screening process may open a review, so it runs only for the payment itself.
func (s Screener) Quote(
	ctx context.Context, id string, calls []contract.HookCall, terms payment.Terms, payee Customer,
) (contract.HookRun, error) {
	needsPayment := func(c contract.HookCall) bool { return c.Hook != contract.HookFees && c.Process != "" }
	terms.Entrance, terms.CreatedBy = contract.EntranceRail, payment.CreatedByRail(terms.PayerRail)
	request, err := payee.request(slices.DeleteFunc(slices.Clone(calls), needsPayment), terms, contract.RolePayee)
	if err != nil {
		return contract.HookRun{}, err
	}
	s.Attributes = payee.listed
	return s.run(ctx, request, func(c contract.HookCall) (string, *sdk.Journal) {
		return "quote:" + id, journalOf(entry.SubjectOfQuote(c, terms.Amount.Currency), terms)
	})
}

// run continues until a hook's process is running, or the hooks have a result.
func (s Screener) run(ctx context.Context, request contract.HookRequest, instance instanceOf) (_ contract.HookRun, err error) {
	for {
		request.Run, err = Run(ctx, s.Evaluate, s.Attributes, request)
		if err != nil || request.Run.Process == "" {
			return request.Run, err
		}
		call := request.Hooks[request.Run.Index]
		id, opened := instance(call)
		view, err := s.call(ctx, sdk.OnceKey{Tenant: call.Tenant, API: apiScreening, Key: id}, opened, request)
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

// call starts the process of the request's current hook once, and returns its instance.
func (s Screener) call(ctx context.Context, key sdk.OnceKey, opened *sdk.Journal, r contract.HookRequest) (sdk.InstanceView, error) {
	view, err := s.Engine.Lookup(ctx, key)
	if !errors.Is(err, sdk.ErrNotFound) {
		return view, err
	}
	if err := s.start(ctx, key, opened, r.Hooks[r.Run.Index], r); err != nil {
		return view, err
	}
	return s.Engine.Lookup(ctx, key)
}

// start starts a hook's process as a separate instance, once for its key.
func (s Screener) start(ctx context.Context, key sdk.OnceKey, opened *sdk.Journal, call contract.HookCall, r contract.HookRequest) error {
	variables, err := s.variablesFor(call, r)
	if err != nil {
		return err
	}
	if traced := trace.From(ctx).String(); traced != "" && call.Hook == contract.HookCommitted {
		variables[trace.Parent] = traced
	}
	_, _, err = s.Engine.CreateOnce(ctx, sdk.Once{
		OnceKey: key, BodyHash: []byte{1}, ProcessID: call.Process, Variables: variables, Journal: opened,
	})
	return err
}

func (s Screener) variablesFor(call contract.HookCall, r contract.HookRequest) (map[string]any, error) {
	fields, err := paymentFor(call, r)
	variables := map[string]any{"payment": fields, "role": call.Role}
	if err != nil || !call.Strict {
		return variables, err
	}
	amount, err := amountOf(r)
	options := map[string]any{record.StrictAmount: amount.Value}
	variables[record.StrictVariable] = options
	if err == nil && call.StrictProcess {
		options[record.StrictProcess] = "payment"
		variables["payment"], err = strictInput(s.Attributes, call, r)
	}
	return variables, err
}
