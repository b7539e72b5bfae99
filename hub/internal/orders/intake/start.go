package intake

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// Starter is a client through which every payment starts.
type Starter struct {
	*hooks.Starter
	tenants *tenant.Directory
	models  *deployed.Models
	// RequireBinding returns an error if a tenant must bind a flow for a purpose before it makes such payments. It may be nil.
	RequireBinding func(ctx context.Context, t tenant.Tenant, purpose string) error
	// Recovery keeps new payments out between a restore and its recovery, and while a store has another log. It may be nil.
	Recovery *restored.Barrier
	// Available returns an error if a place that a routed payment needs is down. Only a [Request.Single] is checked. It may be nil.
	Available func(payment.Terms) error
	// AwaitSettings returns an error unless the node can confirm in time that it has the latest settings. It may be nil.
	AwaitSettings func(context.Context) error
	// Outdated has the tenants whose stored settings turn off a rule that now always holds.
	Outdated map[string]error
	// CallbackToken signs the callback addresses of a payment. If it is nil, they get a random token.
	CallbackToken func(tenant, transactionID string) string
	// SchemeNames has the fspId of each tenant in its Mojaloop scheme. It may be nil.
	SchemeNames map[string]string
	// OwnCustomer reports whether the payee of a Mojaloop tenant has its account there. Its FSP is the one named, if any. It may be nil.
	OwnCustomer func(ctx context.Context, tenant string, payee contract.Party, currency string) (bool, error)
	// Payee returns an account as its tenant's hooks see it. If it is nil, the hooks of a quote get no attributes.
	Payee func(ctx context.Context, tenant string, account ams.Party) (hooks.Customer, error)
	// Launcher takes each start that has passed the Starter's checks. It is the Starter itself, or a wrapper around it.
	Launcher Launcher
}

// Launcher creates the instance of a routed and pinned request, once for its key.
type Launcher interface {
	Launch(ctx context.Context, r Request) (_ sdk.Instance, created bool, _ error)
}

// NewStarter wraps a client.
func NewStarter(client *sdk.Client, tenants *tenant.Directory, models *deployed.Models) *Starter {
	s := &Starter{Starter: hooks.NewStarter(client), tenants: tenants, models: models}
	s.Launcher = s
	return s
}

// Start starts a payment, once for its key. created is false for a repeated request.
func (s *Starter) Start(ctx context.Context, r Request) (_ sdk.Instance, created bool, err error) {
	instance, created, err := s.start(ctx, &r)
	return instance, created, explainNoSteps(r.Once.ProcessID, err)
}

func (s *Starter) start(ctx context.Context, r *Request) (sdk.Instance, bool, error) {
	if err := checkRecovered(ctx, s.Recovery, r.Terms); err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	if err := s.checkStopped(ctx); err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	if err := s.checkBinding(ctx, *r); err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	if err := s.bypassScheme(ctx, r); err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	if err := s.checkSettings(ctx, r.Terms); err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	if err := s.pin(ctx, &r.Once); err != nil {
		return sdk.Instance{}, false, err
	}
	return s.Launcher.Launch(ctx, *r)
}

// CreateOnce is that of the client, with the tenant's pins. Terms in its journal get every check of [Starter.Start]. A scheme's
// transfer runs the flow that its tenant has bound.
func (s *Starter) CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error) {
	if once.Journal != nil {
		if terms, ok := once.Journal.Variables.(payment.Terms); ok {
			return s.Start(ctx, Request{Once: once, Terms: terms})
		}
	}
	if once.API == contract.APISchemeTransfers {
		owner, _ := s.tenants.Get(once.Tenant)
		var err error
		if once.ProcessID, err = FlowFor(owner, tenant.PurposeIncomingTransfer); err != nil {
			return s.RejectIfNew(ctx, once, err)
		}
	}
	if err := s.pin(ctx, &once); err != nil {
		return sdk.Instance{}, false, err
	}
	return s.Launcher.Launch(ctx, Request{Once: once})
}

func explainNoSteps(flow string, err error) error {
	if errors.Is(err, sdk.ErrNoSteps) {
		return &hooks.BindingError{Reason: fmt.Sprintf("the flow %q cannot be started: %v", flow, err)}
	}
	return err
}

// Launch implements [Launcher]. It returns ErrNoPlace or sdk.ErrNoSteps if the hub cannot execute the payment, which has not started then.
func (s *Starter) Launch(ctx context.Context, r Request) (sdk.Instance, bool, error) {
	if !r.IsPayment() {
		return s.Client.CreateOnce(ctx, r.Once)
	}
	if owner, _ := s.tenants.Get(r.Terms.Owner()); !r.place(owner) {
		return sdk.Instance{}, false, ErrNoPlace
	}
	r.Terms.Payee.FSP = s.PayeeDFSP(r)
	once, err := s.admit(ctx, r)
	if err != nil {
		return s.RejectIfNew(ctx, r.Once, err)
	}
	return s.Client.CreateOnce(ctx, once)
}

// admit routes and checks a new payment, and returns its start.
func (s *Starter) admit(ctx context.Context, r Request) (_ sdk.Once, err error) {
	if r.Terms.Rules, err = hooks.RulesAt(ctx, s.Client); err != nil {
		return sdk.Once{}, err
	}
	if err := decideRoute(ctx, s.Client, s.tenants, &r.Terms); err != nil {
		return sdk.Once{}, err
	}
	r.Terms.Kind = r.Terms.KindOrDefault()
	ChooseSystems(s.tenants, &r.Terms)
	if err := s.checkAvailable(r); err != nil {
		return sdk.Once{}, err
	}
	if r.Validate != nil {
		if err := r.Validate(ctx, r.Terms); err != nil {
			return sdk.Once{}, err
		}
	}
	if s.CallbackToken != nil && onRail(r.Terms) {
		r.Terms.CallbackToken = s.CallbackToken(r.Terms.Owner(), r.Terms.TransactionID)
	}
	once, calls, err := Prepare(s.tenants, r.Once, withDetails(r))
	if err != nil {
		return sdk.Once{}, err
	}
	return once, s.CheckDeployed(ctx, calls)
}

func (s *Starter) checkAvailable(r Request) error {
	if !r.Single || s.Available == nil {
		return nil
	}
	if err := s.Available(r.Terms); err != nil {
		return &UnavailableError{Cause: err}
	}
	return nil
}

// RejectIfNew returns the first response to a request that was accepted before, and the obstacle to any other.
func (s *Starter) RejectIfNew(ctx context.Context, once sdk.Once, obstacle error) (sdk.Instance, bool, error) {
	if err := s.UnlessRepeated(ctx, once.OnceKey, obstacle); err != nil {
		return sdk.Instance{}, false, err
	}
	return s.Client.CreateOnce(ctx, probe(once.OnceKey, once.BodyHash))
}

// Prepare turns a start into that of a payment with legs. It completes the terms by the tenants' rules, and adds the hooks that they
// have bound. It also returns the hooks that the payment has to pass.
func Prepare(tenants *tenant.Directory, once sdk.Once, terms payment.Terms) (sdk.Once, []contract.HookCall, error) {
	calls := bind(tenants, &once, &terms)
	if terms.CallbackToken == "" && onRail(terms) {
		terms.CallbackToken = payment.CallbackToken(rand.Text())
	}
	terms.Key = journal.RecordKey(once, terms)
	once.Journal, once.Calls = journal.Open(terms), terms.Targets()
	if err := terms.Validate(); err != nil {
		return once, nil, status.Error(codes.InvalidArgument, err.Error())
	}
	variables, err := variablesOf(once.Variables, terms, calls)
	if terms.ExecuteAt != 0 { // the variable can be set only once, so that is left to the due date
		variables.Hooks = nil
	}
	once.Variables = variables
	return once, calls, err
}

// bind puts the tenants' settings into the terms, and returns the hooks that the payment has to pass.
func bind(tenants *tenant.Directory, once *sdk.Once, terms *payment.Terms) []contract.HookCall {
	owner, _ := tenants.Get(terms.Owner())
	var payer, payee tenant.Tenant
	if terms.PayerRail == "" {
		payer = owner
	}
	if terms.PayeeRail == "" {
		payee, _ = tenants.Get(terms.PayeeTenant)
	}
	calls := hooks.Bind(once, hooks.Parties{
		Payer: payer, Payee: payee, Owner: owner.ID, Currency: terms.PayerCurrency(), Refund: terms.IsRefund(),
	})
	terms.Kind = terms.KindOrDefault()
	calls, terms.Checks = hooks.Require(*terms, calls)
	terms.Strict, terms.RateBands = true, owner.Checks.BandsFrom(terms.Amount.Currency)
	terms.MaxFees = maxFees(*terms, owner)
	if terms.Kind == payment.KindCollection && !terms.IsRepeat() {
		terms.MaxRepeats = owner.CollectionRepeats
	}
	terms.TimeoutMillis = owner.Times.AnswerTime.Milliseconds()
	terms.FeeAccount, terms.Rounding = owner.FeeAccount(terms.PayerCurrency()), owner.Fees.Rounding
	return calls
}

func onRail(t payment.Terms) bool { return t.PayerRail != "" || t.PayeeRail != "" }

// Request is a routed payment to start. Without Terms it is an instance that moves no money itself.
type Request struct {
	// Once has the idempotency key, the flow, the caller's variables and the companions. Its journal is made from Terms.
	Once  sdk.Once
	Terms payment.Terms
	// Counterparty is the other institution or rail as routing has found it, and may be empty.
	Counterparty string
	// Details go to a Mojaloop scheme, and so does RequestID, the id of the request to pay that the payment follows from.
	Details   Details
	RequestID string
	// Single is true if a caller of the payment API waits for the response, and can repeat the request. Other payments wait for their place.
	Single bool
	// NamesDFSP is true if the caller has named the payee's institution, so that it is not just the tenant's default.
	NamesDFSP bool
	// Superseded is true if one of Terms.RetryOf has succeeded late, so that the payment must not pay.
	Superseded bool
	// Validate checks the terms after routing. It may be nil.
	Validate func(context.Context, payment.Terms) error

	// Unplaced is true if routing has chosen no rail, and at most the payee's institution. The launch finds the place.
	Unplaced bool
	// PayerCurrency is set if the payment has to buy its amount with another currency.
	PayerCurrency string
	// PayerAccount and PayeeAccount are those that the check of a refund has found.
	PayerAccount, PayeeAccount string
	// Channel is that of the order.
	Channel Channel
}

// IsPayment is false for an instance that moves no money itself.
func (r Request) IsPayment() bool { return r.Terms.TransactionID != "" }

// Creator starts instances; a [Starter] is one.
type Creator interface {
	CreateOnce(ctx context.Context, once sdk.Once) (sdk.Instance, bool, error)
	Start(ctx context.Context, r Request) (sdk.Instance, bool, error)
}

// StartOn starts a payment, or an instance that moves no money itself. created is false for a repeated request.
func StartOn(ctx context.Context, engine Creator, r Request) (created bool, err error) {
	if r.IsPayment() {
		_, created, err = engine.Start(ctx, r)
	} else {
		_, created, err = engine.CreateOnce(ctx, r.Once)
	}
	return created, err
}
