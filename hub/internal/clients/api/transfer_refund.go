package api

import (
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"regexp"
	"slices"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// RefundRequest is the body of POST /channel/transfer/{transactionId}/refund.
type RefundRequest struct {
	Amount *contract.Amount `json:"amount"` // what to give back; all of it without
	Reason string           `json:"reason"`
	// ReturnFees also returns the payment's fee legs, in full. One refund of a payment can do so.
	ReturnFees bool `json:"returnFees,omitempty"`
}

var nearReturnFees = regexp.MustCompile(`(?i)^(return|refund)[-_ ]?fees?$`)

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
	order := intake.RefundOrder{
		Envelope: in.envelope(), Of: r.PathValue("transactionId"), Amount: request.Amount, ReturnFees: request.ReturnFees, Reason: request.Reason,
	}
	if order.Rejection == nil && !mayBeID(order.Of) {
		return refuse(notFound())
	}
	accepted, err := a.intake().SubmitRefund(r.Context(), order)
	return outcome{channelNames, in.caller.ConflictStatus}.reply(r.Context(), accepted, err)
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

// AllowsPartialRefunds reports whether a tenant may give a payment back in several parts.
func (a *API) AllowsPartialRefunds(tenantID string) bool {
	return a.intake().AllowsPartialRefunds(tenantID)
}

// Refund does for a tenant that was paid what POST /channel/transfer/{original}/refund does, and returns the refund's
// transaction id. callerID is what the caller calls it: the same one names the same refund. A [Problem] says why it is not given.
func (a *API) Refund(ctx context.Context, tenantID, original, callerID string, amount *contract.Amount, reason string) (string, error) {
	id, err := a.intake().Refund(ctx, tenantID, original, callerID, amount, reason)
	if err != nil {
		caller, _ := a.tenants.Get(tenantID)
		return "", outcome{channelNames, caller.ConflictStatus}.problem(ctx, err)
	}
	return id, nil
}

// RefundOf finds the refund that a tenant gave of a payment, by its transaction id, with its state; sdk.ErrNotFound if there is
// none. Of several it is the latest one that was not ABORTED, or else the last.
func (a *API) RefundOf(ctx context.Context, tenantID, original string) (string, contract.Status, error) {
	return a.intake().RefundOf(ctx, tenantID, original)
}

// RefundStatus returns the status of a tenant's refund, by the id that [API.Refund] returned; sdk.ErrNotFound if there is none.
func (a *API) RefundStatus(ctx context.Context, tenantID, id string) (contract.Status, error) {
	return a.intake().RefundStatus(ctx, tenantID, id)
}
