package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/connectors/sdk/limit"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/payment/amscall"
)

// noStatusQuery is the reason of an answer that allows an operation to be sent again, but proves nothing about it.
const noStatusQuery = "the account system has no status query"

// systemPlace is an account system of a tenant.
type systemPlace struct {
	*delivery
	at     payment.Place
	system ams.System
}

// traits follow from the first rule of package ams: every operation is idempotent by its reference, unless the system declares otherwise.
func (s systemPlace) traits(context.Context) rail.Capabilities {
	can := s.system.Capabilities()
	return rail.Capabilities{Idempotent: !can.CreditOnly && !can.AtMostOnce, PollEvery: defaultPollEvery, MaxPending: defaultMaxPending}
}

// local returns the system's own id of an account.
func (s systemPlace) local(account string) ams.Account {
	local, _ := payment.LocalAccount(s.at.System, account)
	return ams.Account(local)
}

func (s systemPlace) call(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx = admitted.WithCall(ctx, &admitted.Call{Counterparty: s.counterparty()})
	ctx = admitted.WithPayment(ctx, s.about())
	if s.payment.Terms.Rules != payment.FirstRules { // An earlier release may have sent the request without it.
		ctx = ams.WithInstruction(ctx, payment.Describe(s.payment))
	}
	return context.WithTimeout(admitted.WithMemos(ctx, s.memos.of(s.at.String())), amscall.Timeout(s.system))
}

// counterparty names the place of the payer or payee that is not at this account system.
func (s systemPlace) counterparty() string {
	return cmp.Or(repaymentOrigin(s.payment), payment.Counterparty(s.payment, s.at), admitted.Internal)
}

func (s systemPlace) lookUp(ctx context.Context, l *payment.Leg) lookedUp {
	ctx, cancel := s.call(ctx)
	defer cancel()
	found := s.findAndQuote(ctx, l)
	call, _ := admitted.CallOf(ctx)
	found.Route, found.Disbursement = call.Route, s.disburses(l, found.Account)
	found.Escrow = s.isEscrow(found.Account)
	return s.readAttributes(ctx, l, found)
}

func (s systemPlace) findAndQuote(ctx context.Context, l *payment.Leg) lookedUp {
	found := lookedUp{LookedUpLeg: payment.LookedUpLeg{Account: l.Account}}
	if l.Account == "" {
		outcome := amscall.FindPartyAt(ctx, s.system, s.at.System, l.Party)
		party, ok := outcome.Value()
		if !ok {
			found.Result = failure(s, outcome)
			return found
		}
		found.Account, found.Name, found.details = string(party.Account), party.Name, party.Details
		if rejection := amscall.Unusable(party, l.Amount.Currency); rejection != nil {
			found.Result = rejected(*rejection)
			return found
		}
	}
	if _, isHere := payment.LocalAccount(s.at.System, found.Account); !isHere { // its local id may be a stranger's here
		found.Result = rejected(ams.Rejection{Code: ams.CodeAccountNotFound})
		return found
	}
	if l.Side == payment.Debit && s.system.Capabilities().CreditOnly && !s.payment.MustComplete() {
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: "the account system takes only credits"}
		return found
	}
	if s.payment.Terms.IsGranted() && s.system.Capabilities().CreditOnly {
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reasonCreditOnlyEnd}
		return found
	}
	if predatesRetention(s, l) {
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeOther, Reason: reasonTooOld}
		return found
	}
	if s.spendsSuspense(l, found.Account) {
		const reason = "the payer is a suspense account, whose money leaves only by an assignment or a refund"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeInvalidRequest, Reason: reason}
		return found
	}
	if s.spendsEscrow(l, found.Account) {
		const reason = "the account is an escrow account, whose money leaves only through the payment that has brought it"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeInvalidRequest, Reason: reason}
		return found
	}
	if s.returnsToEscrow(l, found.Account) {
		const reason = "the payment would go back to the escrow account that it leaves: its flow must test prepared.origin.parentId"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeInvalidRequest, Reason: reason}
		return found
	}
	if s.fillsSuspense(l, found.Account) {
		const reason = "the account is a suspense account, which takes only money that cannot be delivered"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reason}
		return found
	}
	if s.depositsIncome(l, found.Account) {
		const reason = "the account gets the tenant's own income, and no payer's deposit"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reason}
		return found
	}
	found.State = rail.Done
	return s.quote(ctx, l, found)
}

// quote adds the account system's fee to a leg whose account was found.
func (s systemPlace) quote(ctx context.Context, l *payment.Leg, found lookedUp) lookedUp {
	if payment.Unpriced(s.payment) { // there is no amount to quote yet
		return found
	}
	if l.Side == payment.Debit && !s.system.Capabilities().Fees { // the hold validates the rest
		return found
	}
	if l.Reverses != "" { // A reversal has no fee, and its loan would reject the quote of a debit.
		return found
	}
	// A system may replay a quote by its reference, and a fee can change the amount.
	request := ams.QuoteRequest{
		Reference: ams.Reference(l.QuoteReference(s.payment.Terms.TransactionID)),
		Account:   s.local(found.Account), Direction: ams.DirectionCredit, Amount: l.Amount,
	}
	if l.Side == payment.Debit {
		request.Direction = ams.DirectionDebit
	}
	outcome := s.system.Quote(ctx, request)
	quote, ok := outcome.Value()
	if !ok {
		found.Result, found.quoting = failure(s, outcome), true
		return found
	}
	found.details = cmp.Or(quote.Details, found.details)
	if _, known := quote.Fee.Currency.Scale(); known {
		found.Quoted = quote.Fee
	}
	fromSuspense := l.ID == payment.PayerLeg && payment.LeavesSuspense(s.payment.Terms)
	if fromSuspense && found.Quoted.IsPositive() && !s.payment.MustComplete() {
		reason := "the account system would charge the suspense account, which has the money of other payments: remove its withdrawal charges"
		found.Result = rail.Result{State: rail.Rejected, Code: contract.CodeInvalidLeg, Reason: reason}
	}
	return found
}

// spendsSuspense reports whether a payment of its own would debit the money that other payments have in suspense.
func (s systemPlace) spendsSuspense(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	if s.Reserved == nil || l.ID != payment.PayerLeg {
		return false
	}
	if payment.LeavesSuspense(t) || t.Refund != nil || t.ReturnOf != "" {
		return false
	}
	return s.Reserved(s.at.Tenant, account)
}

// fillsSuspense reports whether an order would put money into a suspense account, where no open item would have it.
func (s systemPlace) fillsSuspense(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	if s.Reserved == nil || l.Side != payment.Credit || l.Role == payment.RoleSuspense {
		return false
	}
	return t.Refund == nil && t.ReturnOf == "" && s.Reserved(s.at.Tenant, account)
}

// depositsIncome reports whether a payer's reference would turn its money into the tenant's income, where no open item would have it.
// An operator who books a statement's row has seen the account.
func (s systemPlace) depositsIncome(l *payment.Leg, account string) bool {
	t := s.payment.Terms
	isReported := t.Kind == payment.KindIncoming && t.Received != "" && !t.Evidence.Row
	return s.Income != nil && isReported && l.Side == payment.Credit && isOrdered(*l) && s.Income(s.at.Tenant, account)
}

// recheck rejects only an account that can take no part. Funds and limits are for the operation itself, which may hold them already.
func (s systemPlace) recheck(ctx context.Context, l *payment.Leg) lookedUp {
	found := lookedUp{LookedUpLeg: payment.LookedUpLeg{Account: l.Account}}
	if l.Reverses != "" { // The repayment may have closed its loan, and can be reversed all the same.
		found.State = rail.Done
		return found
	}
	if l.Account == "" {
		ctx, cancel := s.call(ctx)
		defer cancel()
		outcome := amscall.FindPartyAt(ctx, s.system, s.at.System, l.Party)
		party, ok := outcome.Value()
		if !ok {
			return lookedUp{Result: failure(s, outcome)}
		}
		found.Account, found.Name = string(party.Account), party.Name
	}
	request := ams.ValidateRequest{Account: s.local(found.Account), Direction: ams.DirectionCredit, Amount: l.Amount}
	if l.Side == payment.Debit {
		request.Direction = ams.DirectionDebit
	}
	ctx, cancel := s.call(ctx)
	defer cancel()
	outcome := s.system.Validate(ctx, request)
	_, valid := outcome.Value()
	rejection, isRejected := outcome.Rejection()
	if valid || isRejected && !slices.Contains(unusableAccount, rejection.Code) {
		found.State = rail.Done
		return found
	}
	found.Result = failure(s, outcome)
	return found
}

var unusableAccount = []ams.Code{ams.CodeAccountFrozen, ams.CodeAccountClosed, ams.CodeAccountNotFound}

// describe returns an operation in the terms of package ams.
func (s systemPlace) describe(o *payment.Operation) admitted.Operation {
	leg := s.payment.Leg(payment.PayerLeg)
	if o.Leg != "" {
		leg = payment.LegOf(s.payment, o)
	}
	described := admitted.Operation{
		Kind: ams.Operation(o.Kind), Reference: ams.Reference(o.Reference), Target: ams.Reference(o.Target),
		Account: s.local(o.Account), Amount: leg.Amount, Quoted: leg.Quoted, Since: time.UnixMilli(o.Since).UTC(), Rejections: o.Rejections,
		Routes: []string{leg.Route}, Restored: s.payment.Restore != nil, PaidAt: payment.PaidAt(s.payment),
	}
	if o.Kind == payment.Transfer {
		described.Transfer, described.Routes = s.transfer(described.Reference)
	}
	if o.Since == 0 { // a candidate of an audit
		described.Since = time.UnixMilli(s.Now).UTC()
	}
	if target := s.payment.Operation(o.Target); target != nil {
		described.TargetKind, described.Hold = ams.Operation(target.Kind), ams.Reference(target.Target)
	}
	if o.ReversesPosting() {
		described.Target, described.TargetKind = ams.Reference(leg.Reverses), ams.OperationCredit
	}
	return described
}

// send ignores the deadline at an idempotent place: a late copy of a request is harmless there, and its success is reported.
func (s systemPlace) send(ctx context.Context, o *payment.Operation, deadline time.Time) rail.Result {
	if !s.traits(ctx).Idempotent && !s.now().Before(deadline) { // an operator may be deciding it by now
		return tooLate
	}
	if reason := s.whyNotOnLoan(o); reason != "" {
		return rail.Result{State: rail.Rejected, Code: contract.CodeUnsupported, Reason: reason}
	}
	if target := s.payment.Operation(o.Target); target != nil && target.ReversesPosting() {
		return repayByHand
	}
	if fit := checkPayable(ctx, s.delivery, o); fit != railFits {
		return fit
	}
	if o.Kind == payment.Post || o.Kind == payment.Transfer {
		ctx = ams.WithProviderReceipt(ctx, payment.ProviderReceiptOf(s.payment))
	}
	op := s.describe(o)
	ctx, cancel := s.call(admitted.With(ctx, op))
	defer cancel()
	outcome := s.request(ctx, op)
	if receipt, done := outcome.Value(); done {
		return s.accept(op, receipt)
	}
	if rejection, ok := outcome.Rejection(); ok {
		return s.rejection(op, rejection)
	}
	return failure(s, outcome)
}

func (s systemPlace) request(ctx context.Context, op admitted.Operation) ams.Outcome[ams.Receipt] {
	switch op.Kind {
	case ams.OperationHold:
		return s.system.Hold(ctx, ams.HoldRequest{Reference: op.Reference, Account: op.Account, Amount: op.Amount})
	case ams.OperationBook:
		return s.system.Book(ctx, ams.BookRequest{Reference: op.Reference, Hold: op.Target, Amount: op.Amount})
	case ams.OperationRelease:
		return s.system.Release(ctx, ams.ReleaseRequest{Reference: op.Reference, Hold: op.Target})
	case ams.OperationCredit:
		return s.system.Credit(ctx, ams.CreditRequest{Reference: op.Reference, Account: op.Account, Amount: op.Amount})
	case ams.OperationReverse:
		return s.system.Reverse(ctx, ams.ReverseRequest{Reference: op.Reference, Original: op.Target, Reason: s.reversalReason()})
	}
	transferer, ok := s.system.(ams.Transferer)
	if !ok || op.Kind != ams.OperationTransfer {
		return ams.NotSent[ams.Receipt](fmt.Errorf("the account system has no operation %q", op.Kind))
	}
	return transferer.Transfer(ctx, op.Transfer)
}

// transfer returns the request that executes all legs, and their routes.
func (s systemPlace) transfer(reference ams.Reference) (request ams.TransferRequest, routes []string) {
	request.Reference = reference
	for _, l := range s.payment.Legs {
		routes = append(routes, l.Route)
		entry := ams.TransferEntry{Account: s.local(l.Account), Amount: l.Amount}
		if l.Side == payment.Debit {
			request.Debits = append(request.Debits, entry)
		} else {
			request.Credits = append(request.Credits, entry)
		}
	}
	return request, routes
}

func (s systemPlace) query(ctx context.Context, o *payment.Operation) rail.Result {
	op := s.describe(o)
	ctx, cancel := s.call(admitted.With(ctx, op))
	defer cancel()
	outcome := s.system.Status(ctx, op.Reference)
	status, ok := outcome.Value()
	if rejection, _ := outcome.Rejection(); rejection.Code == ams.CodeUnsupported {
		return rail.Result{State: rail.None, Reason: noStatusQuery} // without a status, repeating the request is the query
	}
	switch {
	case !ok && errors.Is(outcome.Err(), amscall.ErrOtherEffect):
		return failure(s, outcome)
	case !ok: // that a query is rejected says nothing about the operation
		return rail.Unanswered(failure(s, outcome))
	case status.Reference != op.Reference:
		return rail.Result{Reason: "the account system returned the status of another operation"}
	case status.State == ams.StateNone:
		return rail.Result{State: rail.None}
	case status.Operation != "" && status.Operation != op.Kind:
		return s.rejection(op, ams.Rejection{Code: ams.CodeReferenceConflict})
	case status.State == ams.StateRejected:
		return s.rejection(op, status.Rejection)
	case status.State == ams.StateReleased && op.Kind == ams.OperationHold:
		return rejected(ams.Rejection{Code: ams.CodeHoldReleased})
	case status.State == ams.StateReversed && op.Kind != ams.OperationReverse:
		return rejected(ams.Rejection{Code: ams.CodeAlreadyReversed})
	case status.State == ams.StateHeld, status.State == ams.StateBooked, status.State == ams.StateReleased, status.State == ams.StateReversed:
		status.Receipt.Reference = status.Reference
		return s.accept(op, status.Receipt)
	}
	return rail.Result{Reason: "the account system returned an unknown state"}
}

// accept trusts a receipt only if it is about this operation of this payment.
func (s systemPlace) accept(op admitted.Operation, r ams.Receipt) rail.Result {
	begins := op.Target == ""
	switch {
	case r.Reference != op.Reference:
		return rail.Result{Reason: "the account system returned the receipt of another operation"}
	case begins && s.predates(r.At) && s.payment.MustComplete():
		// The rail may have collected again, or have repeated its answer about the earlier payment. A rejection would credit either.
		return rail.Result{Reason: "an earlier payment had the same key. Decide rejected if the provider's statement shows a second " +
			"collection, which is then credited anew, and done if it does not"}
	case begins && s.predates(r.At): // The account system's clock may be wrong, and the money has then just moved.
		return rail.Result{Reason: "the receipt is dated long before this payment. Decide done if the account shows the " + string(op.Kind) +
			" of this payment, and rejected if an earlier payment with the same key has made it"}
	case begins && r.Amount.IsPositive() && r.Amount != op.Amount:
		reason := fmt.Sprintf("the account system has executed it for %s, and the leg is %s", r.Amount, op.Amount)
		return rail.Result{State: rail.Mismatch, Reason: reason}
	case op.Kind == ams.OperationCredit && r.Account != "" && r.Account != op.Account && payment.MayHavePaidOtherPayee(s.payment):
		return rail.Result{State: rail.Mismatch, Reason: "the account system has credited another account"}
	}
	return rail.Result{State: rail.Done, Charge: r.Charge}
}

// predates reports whether a receipt belongs to an earlier payment with the same id, which every store has forgotten. A payment that a
// restore has lost, and that its caller sends again, is much younger and must get its first receipts.
func (s systemPlace) predates(at time.Time) bool {
	if at.IsZero() || s.Retention == 0 {
		return false
	}
	if s.payment.Terms.Received != "" { // its id derives from the rail's reference, so the earlier payment was the same money
		return false
	}
	margin := s.Retention / 2
	if at.Truncate(time.Minute).Equal(at) { // a system that keeps only dates gives the start of the day, in any time zone
		margin = max(margin, 48*time.Hour)
	}
	return time.UnixMilli(s.payment.History.AcceptedAt).Sub(at) > margin
}

// rejection interprets a rejection of an operation.
func (systemPlace) rejection(op admitted.Operation, r ams.Rejection) rail.Result {
	nothingHeld := r.Code == ams.CodeHoldReleased || r.Code == ams.CodeHoldNotFound
	if op.Kind == ams.OperationRelease && nothingHeld || op.Kind == ams.OperationReverse && r.Code == ams.CodeAlreadyReversed {
		return rail.Result{State: rail.Done}
	}
	// The books contradict the journal, so only an operator can say whether the leg is executed.
	if r.Code == ams.CodeHoldBooked || r.Code == ams.CodeReferenceConflict && op.Target != "" {
		return rail.Result{Reason: amscall.Reason(r)}
	}
	return rejected(r)
}

func rejected(r ams.Rejection) rail.Result {
	return rail.Result{State: rail.Rejected, Code: contract.Code(r.Code), Reason: amscall.Reason(r)}
}

// failure converts an outcome that is not done. The cause goes to the log only, because it may quote the system's response.
func failure[T any](s systemPlace, outcome ams.Outcome[T]) rail.Result {
	if rejection, ok := outcome.Rejection(); ok {
		return rejected(rejection)
	}
	if outcome.Kind() == ams.KindNotSent && errors.Is(outcome.Err(), amscall.ErrAccountBusy) {
		return accountBusy
	}
	if outcome.Kind() == ams.KindNotSent && errors.Is(outcome.Err(), amscall.ErrAccountLocked) {
		return accountLocked
	}
	if outcome.Kind() == ams.KindNotSent && errors.Is(outcome.Err(), ams.ErrNonWorkingDay) {
		return nonWorkingDay
	}
	if outcome.Kind() == ams.KindNotSent && errors.Is(outcome.Err(), setback.ErrStopped) {
		return rail.Result{State: rail.NotSent, Busy: true, Reason: setback.ErrStopped.Error()}
	}
	if errors.Is(outcome.Err(), amscall.ErrOtherEffect) {
		reason := amscall.WithCauseOf(outcome.Err(), amscall.ErrOtherEffect.Error())
		if s.payment.Restore == nil && s.payment.History.AuditedUntil > 0 {
			reason += ". A restore may have lost this payment after it was paid with other fees, so look for that before you decide"
		}
		return rail.Result{State: rail.Mismatch, Reason: reason}
	}
	throttled := sdk.IsBusy(outcome.Err()) && !errors.Is(outcome.Err(), limit.ErrOpen)
	if throttled && outcome.Kind() == ams.KindNotSent {
		return rail.Result{State: rail.NotSent, Busy: true, Reason: "the account system's rate limit is reached"}
	}
	s.warn("an account system gave no valid response", "tenant", s.at.Tenant, "place", s.at.String(),
		"error", amscall.WithCauseOf(outcome.Err(), outcome.Kind().String())) // The rest may be the system's own text.
	if outcome.Kind() == ams.KindNotSent {
		reason := amscall.WithCauseOf(outcome.Err(), "the account system cannot be reached")
		return rail.Result{State: rail.NotSent, Scope: rail.ScopePlace, Reason: reason}
	}
	return rail.Result{Reason: amscall.WithCauseOf(outcome.Err(), "the account system gave no valid response")}
}
