package hooks

import (
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/internal/payment"
)

// The samples have a value in every field, because a null would hide a comparison of different types.
var (
	sampleParty  = contract.Party{Type: "MSISDN", ID: "27710101999", SubID: "1", FSP: "bank"}
	sampleAmount = contract.Amount{Value: "10.50", Currency: "USD"}
)

// SamplePayment returns a hook's variable payment with all its fields.
func SamplePayment() map[string]any {
	holder := payment.Leg{Account: "1", Name: "Name", RailCharge: money.Amount{Minor: 25, Currency: "USD"}}
	terms := payment.Terms{
		TransactionID: "2", Tenant: "bank", PayeeTenant: "bank", Payer: sampleParty, Payee: sampleParty, Amount: sampleAmount, RefundOf: "1",
	}
	attributes := map[string]string{}
	profile := payment.Profile{BankCode: "058", Attributes: attributes}
	terms.Instruction = payment.Instruction{From: profile, To: profile, Description: "Text", Purpose: "SALA", Attributes: attributes}
	sample := inputOf(terms, holder, holder)
	sample[fieldAccountAttributes], sample[FieldFees] = attributes, noFees(nil)
	sample[fieldOrigin] = originFields(contract.PaymentOrigin{
		Entrance: contract.EntranceAPI, Caller: "key:shop", BatchID: "3", ParentID: "4", StartName: "sweep",
	})
	return sample
}

// Samples returns a sample of the input for each use of a decision: hook, route and reference.
func Samples() map[string]decision.Input {
	return map[string]decision.Input{
		"hook":      {"payment": SamplePayment(), "role": contract.RolePayer},
		"route":     decision.RouteInput("bank", sampleParty, sampleParty, sampleAmount),
		"reference": decision.ReferenceInput("rail", "1", sampleParty, sampleAmount),
	}
}

// SampleWith is [SamplePayment] for an account that has some attributes, and for a hook that may read some fees.
func SampleWith(attributes, feeIDs []string) map[string]any {
	sample, values := SamplePayment(), map[string]any{}
	for _, name := range attributes {
		values[name] = "1"
	}
	sample[fieldAccountAttributes], sample[FieldFees] = values, noFees(feeIDs)
	return sample
}
