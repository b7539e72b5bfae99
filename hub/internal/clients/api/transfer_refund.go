package api

import (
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
// transfer of its own in the other direction. Each key makes another refund, up to the amount of the payment.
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
