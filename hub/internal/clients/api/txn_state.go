package api

import (
	"net/http"
	"slices"

	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/refund"
)

// TxnState is the answer of GET /channel/txnState/{correlationId}.
type TxnState struct {
	TransactionID string  `json:"transactionId"`
	State         string  `json:"transferState"`
	Error         *Reason `json:"errorInformation,omitempty"`
}

// txnState serves GET /channel/txnState/{correlationId}: a payment by the caller's own id, for a caller who lost the
// answer of the create. The header or parameter requestType says what the id was used for: transfers (the default; of
// every kind, and then refunds), refunds, or transactionsReq, requests to pay. With Prefer: wait=5 it waits for the end.
func (a *API) txnState(r *http.Request) (shown reply) {
	caller, p := a.caller(r)
	if p != nil {
		return refuse(p)
	}
	var v violations
	kind := one(r, &v, headerRequestType)
	if asked := r.URL.Query().Get(headerRequestType); asked != "" {
		if kind != "" && kind != asked {
			v.add(codeFormat, headerRequestType, "is given as a header and as a parameter, with different values")
		}
		kind = asked
	}
	apis := transferAPIs
	switch kind {
	case "", "transfers":
	case "refunds":
		apis = nil
	case "transactionsReq":
		apis = []string{apiRequest}
	default:
		v.add(codeFormat, headerRequestType, "must be transfers, refunds or transactionsReq")
	}
	callerID := r.PathValue("correlationId")
	if !printable(callerID, maxHeader) {
		v.add(codeFormat, "correlationId", "must be printable text of at most %d bytes", maxHeader)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	waiting := a.waiting(r, &shown)
	t, p := waiting.find(r.Context(), caller, apis, func(api string) string { return transactionID(caller.ID, api, callerID) })
	if p != nil && p.status == http.StatusNotFound && kind != "transactionsReq" {
		switch id, err := refund.ByKey(r.Context(), a.engine, caller.ID, callerID); {
		case err != nil:
			p = engineProblem(r.Context(), err, caller.Flow())
		case id != "":
			t, p = waiting.find(r.Context(), caller, []string{apiRefund}, func(string) string { return id })
		}
	}
	if p != nil && p.status == http.StatusNotFound && kind != "refunds" {
		t, p = a.findForeign(r.Context(), caller, callerID)
	}
	if p != nil && p.status == http.StatusNotFound {
		if kind != "transactionsReq" {
			apis = append(slices.Clone(apis), intake.RefundKeys)
		}
		t, p = waiting.findOldByKey(r.Context(), caller, apis, callerID)
	}
	if p != nil {
		return refuse(p)
	}
	shown.status, shown.body, shown.transactionID = http.StatusOK, TxnState{TransactionID: t.TransactionID, State: t.State, Error: t.Error}, t.TransactionID
	return shown
}
