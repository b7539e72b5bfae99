package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/payment"
)

// RefundRequest is the body of POST /channel/transfer/{transactionId}/refund.
type RefundRequest struct {
	Amount *contract.Amount `json:"amount"` // what to give back; all of it without
	Reason string           `json:"reason"`
	// ReturnFees also returns the payment's fee legs, in full. One refund of a payment can do so.
	ReturnFees bool `json:"returnFees,omitempty"`
}

var nearReturnFees = regexp.MustCompile(`(?i)^(return|refund)[-_ ]?fees?$`)

// refunding is what a refund begins with.
type refunding struct {
	TransactionID string           `json:"transactionId"`
	Tenant        string           `json:"tenantId"`
	Original      string           `json:"originalTransactionId"`
	Amount        *contract.Amount `json:"amount"`
	Reason        string           `json:"reason,omitempty"`
	CallerID      string           `json:"clientCorrelationId"`
	Reference     string           `json:"clientRefId,omitempty"`
	Further       bool             `json:"furtherRefund,omitempty"` // another refund of the payment has not failed
	ReturnFees    bool             `json:"returnFees,omitempty"`

	// Ordered is the instruction of the refund's transfer.
	Ordered payment.Instruction `json:"paymentInstruction"`
}

// refundTransfer serves POST /channel/transfer/{transactionId}/refund: the institution that was paid gives a payment back, by a
// transfer of its own in the other direction. A payment is given back once: another id of the caller's is
// refused, unless all refunds before it were ABORTED or the tenant allows partial refunds.
func (a *API) refundTransfer(r *http.Request) reply {
	in, p := a.take(r, apiRefund)
	if p != nil {
		return refuse(p)
	}
	var request RefundRequest
	v := &in.mistakes
	if decode(in.body, &request, v) {
		if request.Amount != nil {
			validateAmount(v, "amount", *request.Amount)
		}
		rejectUnknownFields(in.body, request.Amount != nil, v)
		text(v, "reason", request.Reason, 256)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	original := r.PathValue("transactionId")
	if !mayBeID(original) {
		return refuse(notFound())
	}
	return a.startRefund(r.Context(), in, original, request)
}

// rejectUnknownFields rejects a field that may be a misnamed amount, because ignoring it would refund everything. Beside an amount,
// released callers may send fields of their own, so only a misspelt returnFees is rejected there.
func rejectUnknownFields(body []byte, hasAmount bool, v *violations) {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(body, &fields) // it was decoded before
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		if name == "amount" || name == "reason" || name == "returnFees" {
			continue
		}
		if hasAmount && !nearReturnFees.MatchString(name) {
			continue
		}
		if !printable(name, 64) {
			name = "a field"
		}
		v.add(codeFormat, name, "is not known: a refund has amount, reason and returnFees, and without amount the whole payment is refunded")
		return
	}
}

// startRefund has the caller of a request give a payment back.
func (a *API) startRefund(ctx context.Context, in posted, named string, request RefundRequest) reply {
	flow, p := flowFor(in.caller, tenant.PurposeRefund)
	if p != nil {
		return refuse(p)
	}
	original, err := paymentBehind(ctx, a.engine, a.archive, in.caller, named)
	if err != nil {
		return refuse(engineProblem(ctx, err, flow))
	}
	owner, err := refund.ByKey(ctx, a.engine, in.caller.ID, in.callerID) // first, so that the list below has this refund
	if err != nil {
		return refuse(engineProblem(ctx, err, flow))
	}
	slot, p := a.refundSlot(ctx, in, request, flow, original, owner)
	if p != nil {
		return refuse(p)
	}
	id := slot.id
	in.instruction.CreatedBy = auth.Origin(ctx)
	terms := payment.Terms{TransactionID: id, Tenant: in.caller.ID, RefundOf: original, Instruction: in.instruction}
	describeRefund(&terms, request, cmp.Or(slot.original, in.refunded))
	answer := a.begin(ctx, in, work{
		api: apiRefund, flow: flow, id: id, hash: in.hash(named, in.callerID), answer: Created{id}, request: &terms,
		variables: refunding{
			TransactionID: id, Tenant: in.caller.ID, Original: original, Amount: request.Amount, Reason: request.Reason, CallerID: in.callerID,
			Further: slot.further, ReturnFees: request.ReturnFees, Ordered: in.instruction, Reference: in.instruction.Labels.Reference,
		},
	})
	if p := answer.problem; p != nil && errors.Is(p.cause, sdk.ErrKeyReused) && slot.nextNumber && in.caller.PartialRefunds {
		return a.startRefund(ctx, in, named, request) // a concurrent refund has taken this number
	}
	if answer.problem != nil {
		return answer
	}
	// The refund's check makes the same claim before any money moves, so of concurrent refunds under one id only one is paid.
	switch err := refund.ClaimKey(ctx, a.engine, in.caller.ID, in.callerID, id); {
	case errors.Is(err, sdk.ErrKeyReused):
		return refuse(keyReused(in.caller, err))
	case err != nil:
		return refuse(engineProblem(ctx, err, flow))
	}
	return answer
}

// numberedRefund finds the id for a refund of a released flow's payment. Such refunds are numbered, so two that race get the same id.
func (a *API) numberedRefund(ctx context.Context, in posted, flow, original, owner string) (refundSlot, *Problem) {
	given, err := a.refundsOf(ctx, in.caller.ID, original)
	if err != nil && !errors.Is(err, sdk.ErrNotSupported) { // a plain Zeebe cannot be asked
		return refundSlot{}, engineProblem(ctx, err, flow)
	}
	try := slices.IndexFunc(given, func(s seen) bool { return s.callerID == in.callerID })
	other, further := standing(given)
	if try < 0 {
		if further && !in.caller.PartialRefunds {
			return refundSlot{}, refundedOnce(in.caller, other.answer.TransactionID, other.status.State)
		}
		try = len(given)
	}
	id := refundID(in.caller.ID, original, try)
	if owner != "" && owner != id {
		return refundSlot{}, keyReused(in.caller, sdk.ErrKeyReused)
	}
	return refundSlot{id: id, further: further, nextNumber: try == len(given)}, nil
}

// AllowsPartialRefunds reports whether a tenant may give a payment back in several parts.
func (a *API) AllowsPartialRefunds(tenantID string) bool {
	t, _ := a.tenants.Get(tenantID)
	return t.PartialRefunds
}

// refundID names a tenant's first refund of a payment (0), or one that followed when those before were ABORTED.
func refundID(tenantID, original string, try int) string {
	if try > 0 {
		original += "\x00" + strconv.Itoa(try)
	}
	return transactionID(tenantID, apiRefund, original)
}

// refundsOf are the refunds that a tenant has given of a payment, in their order.
func (a *API) refundsOf(ctx context.Context, tenantID, original string) (given []seen, err error) {
	for {
		next, err := a.look(ctx, tenantID, apiRefund, refundID(tenantID, original, len(given)))
		if errors.Is(err, sdk.ErrNotFound) {
			return given, nil
		}
		if err != nil {
			return nil, err
		}
		given = append(given, next)
	}
}

// standing is the latest refund that has not failed. That need not be the last one: an earlier one may have succeeded late.
func standing(given []seen) (seen, bool) {
	for _, s := range slices.Backward(given) {
		if !s.failed() {
			return s, true
		}
	}
	return seen{}, false
}

// Refund does for a tenant that was paid what POST /channel/transfer/{original}/refund does, and returns the refund's
// transaction id. callerID is what the caller calls it: the same one names the same refund. A [Problem] says why it is not given.
func (a *API) Refund(ctx context.Context, tenantID, original, callerID string, amount *contract.Amount, reason string) (string, error) {
	caller, known := a.tenants.Get(tenantID)
	if !known {
		return "", problem(http.StatusNotImplemented, codeNotThere, "the institution that was paid is not a tenant of this hub: only it can refund the payment")
	}
	request := RefundRequest{Amount: amount, Reason: reason}
	body, err := json.Marshal(request)
	if err != nil {
		return "", err
	}
	answer := a.startRefund(ctx, posted{caller: caller, callerID: callerID, body: body}, original, request)
	if answer.problem != nil {
		return "", answer.problem
	}
	return answer.transactionID, nil
}

// RefundOf finds the refund that a tenant gave of a payment, by its transaction id, with its state; sdk.ErrNotFound if there is
// none. Of several it is the latest one that was not ABORTED, or else the last.
func (a *API) RefundOf(ctx context.Context, tenantID, original string) (string, contract.Status, error) {
	book, err := a.refunds().Find(ctx, tenantID, original)
	if err == nil {
		return book.Latest(ctx)
	}
	if !errors.Is(err, refund.ErrNoLegs) {
		return "", contract.Status{}, err
	}
	given, err := a.refundsOf(ctx, tenantID, original)
	if err == nil && len(given) == 0 {
		err = sdk.ErrNotFound
	}
	if err != nil {
		return "", contract.Status{}, err
	}
	last, ok := standing(given)
	if !ok {
		last = given[len(given)-1]
	}
	return last.answer.TransactionID, last.status, nil
}
