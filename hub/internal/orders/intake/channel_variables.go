package intake

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// Channel is what the routes of Payment Hub EE add to an order, for the flows that were written for them.
type Channel struct {
	// Body is the caller's request, which flows read as channelRequest. If it is nil, that variable is written from the order.
	Body       []byte
	CustomData []Datum
	// AccountSystem replaces {ams} in the id of a collection's flow.
	AccountSystem string
	GSMA          *GSMA
	// OwnBankCode is the field of a bank code that is left out of the instruction because of its form, or empty.
	OwnBankCode Field
	// Dialect has the variables that Payment Hub EE's connectors expect instead of the hub's, or besides them.
	Dialect map[string]any
	// Paybill is true if the payer is paying at a provider, which will confirm that to the flow.
	Paybill bool
}

// Datum is a value of the caller's own.
type Datum struct {
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value"`
}

// Variables are those of an order. A flow with money tasks gets only the labels among them, because its journal has the rest.
type Variables struct {
	contract.Start
	contract.Times

	ProcessType        string        `json:"processType"`
	CustomData         []Datum       `json:"customData,omitempty"`
	SpecialTermination bool          `json:"specialTermination"` // a test hook of Payment Hub EE; never set here
	AuthType           string        `json:"authType"`
	AuthRequired       bool          `json:"isAuthorisationRequired"`
	Timer              string        `json:"timer"` // how long some flows wait for a response
	ProgramID          string        `json:"X-Program-ID,omitempty"`
	BatchRow           int           `json:"batchRow,omitempty"`
	PayerCurrency      string        `json:"payerCurrency,omitempty"`
	GSMARequest        string        `json:"gsmaChannelRequest,omitempty"` // JSON as text
	ConsentTime        contract.Span `json:"consentTime,omitempty"`
	AuthenticationType string        `json:"authenticationType,omitempty"`
	// LatePolicy is fixed with the payment. It says what happens to a success that comes after the end.
	LatePolicy contract.LatePolicy `json:"latePolicy,omitempty"`

	traceIDs

	// Ordered is the instruction of the transfer that a request to pay leads to, or that of an order of /v1.
	Ordered *payment.Instruction `json:"paymentInstruction,omitempty"`
	// Details are those of a request to pay over a scheme.
	Details *Details `json:"paymentDetails,omitempty"`
}

// IsOwnVariable reports whether the hub sets a variable or relies on it, so that a caller must not. The case of a name does not count.
func IsOwnVariable(name string) bool {
	names := contract.Variables()
	for _, field := range reflect.VisibleFields(reflect.TypeFor[Variables]()) {
		tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names = append(names, tag)
	}
	return slices.ContainsFunc(names, func(own string) bool { return strings.EqualFold(own, name) })
}

// traceIDs link a payment to the request that has ordered it.
type traceIDs struct {
	TraceParent   string `json:"traceparent,omitempty"`
	TraceState    string `json:"tracestate,omitempty"`
	HTTPRequestID string `json:"X-Request-Id,omitempty"`
}

// Variables returns those that every request sets. The callback's address is none of them, because only callback-delivery may call it.
func (e Envelope) Variables(id string, now time.Time) Variables {
	v := Variables{ProcessType: "api", AuthType: "NONE", Timer: "PT45S", ProgramID: e.Program}
	v.TransactionID, v.Tenant, v.InitiatorFSP = id, e.Tenant.ID, e.Tenant.ID
	v.ChannelRequest, v.OriginDate = string(e.Content), now.UnixMilli()
	v.LatePolicy, v.Times = e.Tenant.LatePolicy, e.Tenant.FlowTimes()
	v.TraceParent, v.TraceState, v.HTTPRequestID = e.Trace.String(), e.Trace.State, e.RequestID
	v.ClientCorrelationID, v.BatchID, v.RegisteringInst = e.Key, e.Batch, e.Registrar
	return v
}

// variables returns those of a routed order.
func (o Order) variables(r Request, now time.Time) Variables {
	v, kind := o.Variables(r.Once.Key, now), o.Details.TransactionType
	v.Tenant, v.PayeeTenant, v.DestinationFSP = r.Terms.Tenant, r.Counterparty, r.Counterparty
	v.Payer, v.Payee, v.Amount, v.Currency = o.Payer, o.Payee, o.Amount, o.Amount.Currency
	v.Note, v.ClientRefID, v.CustomData = o.Details.Note, o.Instruction.Labels.Reference, o.customData()
	v.Initiator, v.InitiatorType, v.Scenario = kind.Initiator, kind.InitiatorType, kind.Scenario
	v.ChannelRequest, v.AuthenticationType = o.channelRequest(), o.Authentication
	if o.converts() {
		v.PayerCurrency = o.PayerCurrency
	}
	if o.Kind == payment.KindRequest {
		v.IsRtpRequest, v.PayeeTenant = true, o.Tenant.ID
	}
	if o.Kind == payment.KindRequest || o.SharedKey {
		v.Ordered = new(r.Terms.Instruction)
	}
	switch {
	case o.Channel.GSMA != nil:
		v.GSMARequest, v.PartyIDType, v.PartyID = string(o.Content), o.Payee.Type, o.Payee.ID
	case o.Kind != payment.KindTransfer:
		v.PartyIDType, v.PartyID = o.Payer.Type, o.Payer.ID
	case r.Counterparty != "" || r.Terms.PayeeRail == "":
		v.PartyIDType, v.PartyID = o.Payee.Type, o.Payee.ID
	}
	return v
}

func (o Order) customData() []Datum {
	all := slices.Clip(o.Channel.CustomData)
	for _, key := range slices.Sorted(maps.Keys(o.Instruction.Labels.Metadata)) {
		value, _ := json.Marshal(o.Instruction.Labels.Metadata[key]) // a string always has a JSON form
		all = append(all, Datum{key, value})
	}
	return all
}

// channelRequest returns the variable of that name. Tenants' flows and Payment Hub EE's workers read it, and intake never does.
func (o Order) channelRequest() string {
	if o.Channel.Body != nil {
		return string(o.Channel.Body)
	}
	type object = map[string]any
	fields := object{
		"clientRefId": o.Instruction.Labels.Reference, "amount": o.Amount,
		"payer": object{"partyIdInfo": o.Payer}, "payee": object{"partyIdInfo": o.Payee},
	}
	if t := o.Details.TransactionType; t.Scenario != "" {
		kind := object{"scenario": t.Scenario, "initiator": t.Initiator, "initiatorType": t.InitiatorType}
		if o.Channel.GSMA != nil {
			kind["subScenario"] = t.SubScenario
		}
		fields["transactionType"] = kind
	}
	if len(o.Details.ExtensionList.Extension) > 0 {
		fields["extensionList"] = o.Details.ExtensionList
	}
	if o.Details.Note != "" || o.Channel.GSMA != nil {
		fields["note"] = o.Details.Note
	}
	text, _ := json.Marshal(fields) // it has only strings
	return string(text)
}
