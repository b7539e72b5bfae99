package api

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
)

// starting is what an instance begins with: our own variables, those of Payment Hub EE that every request sets, and those
// that only some of its flows read.
type starting struct {
	contract.Start
	contract.Times

	// Rejection gives its status to a payment that ends without running a flow.
	Rejection contract.Result `json:"quote,omitzero"`

	ProcessType        string        `json:"processType"`
	CustomData         []CustomDatum `json:"customData,omitempty"`
	SpecialTermination bool          `json:"specialTermination"` // a test hook of Payment Hub EE; never set here
	AuthType           string        `json:"authType"`
	AuthRequired       bool          `json:"isAuthorisationRequired"`
	Timer              string        `json:"timer"` // how long some flows wait for an answer
	ProgramID          string        `json:"X-Program-ID,omitempty"`
	BatchRow           int           `json:"batchRow,omitempty"`           // of the file that the payment comes from
	PayerCurrency      string        `json:"payerCurrency,omitempty"`      // of the payer's account, when it is not the amount's
	GSMARequest        string        `json:"gsmaChannelRequest,omitempty"` // JSON as text
	ConsentTime        contract.Span `json:"consentTime,omitempty"`        // request to pay: how long the payer may think
	// AuthenticationType of a request to pay over a scheme: OTP, or empty.
	AuthenticationType string `json:"authenticationType,omitempty"`
	// LatePolicy is the tenant's, fixed with the payment: what happens to a success that comes after its end.
	LatePolicy contract.LatePolicy `json:"latePolicy,omitempty"`

	TraceParent string `json:"traceparent,omitempty"` // the caller's place in its trace (W3C): connectors go on from it
	TraceState  string `json:"tracestate,omitempty"`

	// Ordered is the instruction of the transfer that a request to pay leads to, or that of an order of /v1 in a flow without legs.
	Ordered *payment.Instruction `json:"paymentInstruction,omitempty"`

	instruction payment.Instruction
}

// starting makes the variables that are the same for every request. The caller's address for callbacks is no variable of
// the payment: it is called by callback-delivery alone, which knows which addresses may be.
func (a *API) starting(in posted, id string) starting {
	s := starting{ProcessType: "api", AuthType: "NONE", Timer: "PT45S", ProgramID: in.program}
	s.TransactionID, s.Tenant, s.InitiatorFSP = id, in.caller.ID, in.caller.ID
	s.ChannelRequest, s.OriginDate = string(in.body), a.now().UnixMilli()
	s.LatePolicy, s.Times = in.caller.LatePolicy, in.caller.Times
	s.TraceParent, s.TraceState = in.trace.String(), in.trace.State
	s.ClientCorrelationID, s.BatchID, s.RegisteringInst = in.callerID, in.batch, in.institution
	s.instruction = in.instruction
	s.instruction.CreatedBy = in.createdBy
	if in.order != nil {
		s.Ordered = new(s.instruction)
	}
	return s
}

// describe takes over what a channel request says about itself.
func (s *starting) describe(r TransferRequest) {
	s.Payer, s.Payee, s.Amount = r.Payer.PartyIDInfo, r.Payee.PartyIDInfo, r.Amount
	s.Currency, s.Note, s.ClientRefID, s.CustomData = r.Amount.Currency, r.Note, r.ClientRefID, r.CustomData
	s.instruction.Labels.Reference = r.ClientRefID
	s.Initiator, s.InitiatorType, s.Scenario = r.TransactionType.Initiator, r.TransactionType.InitiatorType, r.TransactionType.Scenario
}

// terms are those of the payment, without its rails. Package start adds the tenant's settings.
func (s starting) terms() payment.Terms {
	return payment.Terms{
		TransactionID: s.TransactionID, Tenant: s.Tenant, PayeeTenant: s.PayeeTenant, Payer: s.Payer, Payee: s.Payee, Amount: s.Amount,
		CorrelationID: s.ClientCorrelationID, Instruction: s.instruction,
	}
}
