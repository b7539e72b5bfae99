package intake

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/orders/batch"
	"github.com/payhub/payhub/hub/internal/records/await"
	"github.com/payhub/payhub/hub/internal/rules/consent"
	"github.com/payhub/payhub/hub/internal/rules/payers"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// Submit starts an order, once for its key. A request that was accepted before gets its payment, whatever today's rules and settings say.
func (s *Service) Submit(ctx context.Context, o Order) (Accepted, error) {
	if s.namesIn(o).Beneficiary.ID != "" { // A repeat must not depend on the directory.
		if accepted, err := s.unlessRepeated(ctx, o, errNotRepeated); !errors.Is(err, errNotRepeated) {
			return accepted, err
		}
	}
	accepted, err := s.submit(ctx, o)
	if !sparesRepeats(o.Envelope, err) {
		return accepted, err
	}
	return s.unlessRepeated(ctx, o, err)
}

func (s *Service) submit(ctx context.Context, given Order) (Accepted, error) {
	if err := s.checkNotForeign(ctx, given.Envelope); err != nil {
		return Accepted{}, err
	}
	o, err := s.resolved(ctx, given)
	if err != nil {
		return Accepted{}, err
	}
	id, err := s.idFor(ctx, o.Tenant.ID, o.API, o.Key)
	if err != nil {
		return Accepted{}, err
	}
	if o.Kind == payment.KindRequest && s.FindHolder != nil && payers.IsAlias(o.Payee) { // It waits for the payer's consent.
		if o.payeeAtAcceptance, err = s.FindHolder(ctx, o.Tenant.ID, o.Payee); err != nil {
			return Accepted{}, cmp.Or(s.CheckRecovered(ctx), err)
		}
	}
	r, err := s.route(o, id)
	if err == nil && !r.IsPayment() { // The start of a payment checks this itself.
		err = s.CheckRecovered(ctx)
	}
	if err != nil {
		return Accepted{}, err
	}
	if o.Instruction.ResolvedFrom.Beneficiary.ID != "" { // The directory's institution is no part of the request.
		r.Once.BodyHash = given.hash(given.named())
	}
	if o.SharedKey && o.API != journal.APITransfer {
		if err := s.occupyKey(ctx, o.Envelope, o.API); err != nil {
			return Accepted{}, err
		}
	}
	r.Single = r.Terms.ExecuteAt <= s.Now().UnixMilli()
	r.Validate = func(ctx context.Context, t payment.Terms) error { return s.checkFit(ctx, o, t) }
	accepted, err := s.start(ctx, o.withCallback(r))
	if err != nil {
		return accepted, explainUnknownScheme(o, err)
	}
	accepted.RunsThrough = r.IsPayment() && r.Single && !accepted.Repeated && !await.MayNeedCaller(r.Terms)
	return accepted, s.bindReusedKey(ctx, o.Key, accepted.Key)
}

// StartFlow starts a tenant's flow that moves no money, such as a party's registration, once for its key.
func (s *Service) StartFlow(ctx context.Context, once sdk.Once) (Accepted, error) {
	return s.start(ctx, Request{Once: once})
}

// withCallback adds the flow that calls the caller back, so that both start or neither does.
func (e Envelope) withCallback(r Request) Request {
	if e.CallbackURL != "" {
		r.Once.Companions = []sdk.Once{callback.Once(flows.CallbackDelivery, e.Tenant.ID, contract.CallbackOrder{
			API: r.Once.API, TransactionID: r.Once.Key, URL: e.CallbackURL, CorrelationID: e.Key,
		})}
	}
	return r
}

// admissible validates an order, and checks that its caller may use the account. The executor checks that again after the lookups.
func (o Order) admissible(now time.Time) error {
	if o.Rejection != nil {
		return o.Rejection
	}
	violations := slices.Concat(o.checkParties(), o.checkScheme(), CheckMoney(FieldAmount, FieldCurrency, o.Amount), o.checkTimes(now))
	if err := violations.Err(); err != nil {
		return err
	}
	own, field := o.Payee, FieldPayee
	if o.Kind == payment.KindTransfer {
		own, field = o.Payer, FieldPayer
	}
	if !(public.Viewer{Tenant: o.Tenant.ID, Accounts: o.Accounts}).Covers(own) {
		return &ForbiddenError{Field: field}
	}
	return nil
}

func (o Order) checkParties() (v Violations) {
	// The entrances of the other namespaces name parties in lists, and have always had their own rules for those.
	if o.API == journal.APITransfer || o.API == journal.APIRequest {
		v = slices.Concat(
			CheckIdentifier(FieldPayerType, o.Payer.Type, FieldPayerID, o.Payer.ID), CheckSegment(FieldPayerSubID, o.Payer.SubID),
			CheckIdentifier(FieldPayeeType, o.Payee.Type, FieldPayeeID, o.Payee.ID), CheckSegment(FieldPayeeSubID, o.Payee.SubID),
		)
	}
	v = append(v, checkAddress(FieldPayerAddress, o.Instruction.From.Address)...)
	v = append(v, checkAddress(FieldPayeeAddress, o.Instruction.To.Address)...)
	const notCaller = "must be the caller's tenant, %s"
	isForeign := func(p contract.Party) bool { return p.FSP != "" && p.FSP != o.Tenant.ID }
	pays := o.Kind == payment.KindTransfer
	switch {
	case pays && isForeign(o.Payer):
		v.Add(WrongPayerInstitution, FieldPayerInstitution, notCaller, o.Tenant.ID)
	case !pays && isForeign(o.Payee):
		v.Add(WrongPayeeInstitution, FieldPayeeInstitution, notCaller, o.Tenant.ID)
	case pays && o.Via != "" && o.Payee.FSP != "" && o.Via != o.Payee.FSP:
		v.Add(WrongPayeeInstitution, FieldVia, "and %s name different institutions", FieldPayeeInstitution)
	}
	return v
}

// checkScheme validates what only a Mojaloop scheme offers.
func (o Order) checkScheme() (v Violations) {
	overScheme := o.Tenant.Scheme == tenant.SchemeMojaloop
	switch _, err := money.ParseCurrency(o.PayerCurrency); {
	case !o.converts():
	case err != nil:
		v.Add(Malformed, FieldPayerCurrency, "is not a currency of ISO 4217 (three capital letters)")
	case o.Kind != payment.KindTransfer || !overScheme:
		v.Add(Malformed, FieldPayerCurrency, noConversion)
	case o.Instruction.ExecuteAt != 0:
		v.Add(Malformed, FieldPayerCurrency, "cannot go with %s, because the payer has to confirm the rate", FieldExecuteAt)
	}
	switch {
	case o.Authentication == "":
	case o.Kind != payment.KindRequest:
		v.Add(Malformed, FieldAuthentication, "must be empty: one-time passwords are for requests to pay")
	case o.Authentication != consent.ByPassword:
		v.Add(Malformed, FieldAuthentication, "must be %s, or empty", consent.ByPassword)
	case !overScheme:
		v.Add(Malformed, FieldAuthentication, "must be empty: one-time passwords are requested over a Mojaloop scheme only")
	}
	return v
}

const noConversion = "must be the amount's: currencies are exchanged for transfers over a Mojaloop scheme only"

func (o Order) checkTimes(now time.Time) (v Violations) {
	const passed = "has passed; this request starts nothing"
	executeAt, expiresAt := o.Instruction.ExecuteAt, o.Instruction.ExpiresAt
	switch {
	case o.Confirm && o.Kind == payment.KindRequest:
		v.Add(Malformed, FieldConfirm, "must be absent: the payer of a request to pay consents anyway")
	case o.Confirm && executeAt != 0:
		v.Add(Malformed, FieldConfirm, "cannot go with %s, because a scheduled payment is quoted when it is due", FieldExecuteAt)
	case expiresAt != 0 && expiresAt <= executeAt:
		v.Add(Malformed, FieldExpiresAt, "must be after %s", FieldExecuteAt)
	case executeAt > now.Add(batch.MaxDelay).UnixMilli():
		v.Add(Malformed, FieldExecuteAt, "must be at most %d days ahead", batch.MaxDelay/(24*time.Hour))
	case executeAt != 0 && o.Kind == payment.KindRequest:
		v.Add(Malformed, FieldExecuteAt, "must be absent: a request to pay is paid when its payer confirms it")
	case !o.StartBy.IsZero() && !now.Before(o.StartBy):
		v.Add(Expired, FieldStartBy, passed)
	case expiresAt != 0 && expiresAt <= now.UnixMilli():
		v.Add(Expired, FieldExpiresAt, passed)
	}
	return v
}
