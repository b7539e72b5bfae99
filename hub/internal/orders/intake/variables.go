package intake

import (
	"encoding/json"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/fastjson"
)

// variables are what a flow with legs starts with. Each one is an exported record, so an empty one is left out.
type variables struct {
	TransactionID string              `json:"transactionId"`
	Tenant        string              `json:"tenantId"`
	PayeeTenant   string              `json:"payeeTenantId,omitempty"`
	Payer         contract.Party      `json:"payer"`
	Payee         contract.Party      `json:"payee"`
	Amount        contract.Amount     `json:"amount"`
	CorrelationID string              `json:"clientCorrelationId,omitempty"`
	RefundOf      string              `json:"refundOf,omitempty"`
	RepeatOf      string              `json:"repeatOf,omitempty"`
	Hooks         []contract.HookCall `json:"paymentHooks,omitempty"`
	labels
}

// labels are what a caller has said about its payment. Flows and lists may read them, and the hub decides nothing from them.
type labels struct {
	// Request is the body of the caller's request, so that a field without a variable of its own is not lost.
	Request       string          `json:"channelRequest,omitempty"`
	Note          string          `json:"note,omitempty"`
	ClientRefID   string          `json:"clientRefId,omitempty"`
	CustomData    json.RawMessage `json:"customData,omitempty"`
	Initiator     string          `json:"initiator,omitempty"`
	InitiatorType string          `json:"initiatorType,omitempty"`
	Scenario      string          `json:"scenario,omitempty"`
	BatchID       string          `json:"batchId,omitempty"`
	BatchRow      int             `json:"batchRow,omitempty"`
	Program       string          `json:"X-Program-ID,omitempty"`
	Institution   string          `json:"X-Registering-Institution-ID,omitempty"`
	TraceParent   string          `json:"traceparent,omitempty"`
	TraceState    string          `json:"tracestate,omitempty"`
	RequestID     string          `json:"X-Request-Id,omitempty"`
}

// variablesOf takes the labels from the variables that a caller of the Starter has given, and all else from the terms.
func variablesOf(given any, t payment.Terms, calls []contract.HookCall) (variables, error) {
	v := variables{
		TransactionID: t.TransactionID, Tenant: t.Owner(), PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount,
		CorrelationID: t.CorrelationID, RefundOf: t.RefundOf, RepeatOf: t.RepeatOf.TransactionID, Hooks: calls,
	}
	text, err := json.Marshal(given)
	if err != nil {
		return v, err
	}
	v.labels, err = fastjson.Decode[labels](text)
	return v, err
}
