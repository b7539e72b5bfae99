package hooks

import (
	"bytes"
	"cmp"
	"encoding/json"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/rules/decision"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// inputOf returns a hook's variable payment. It declares the same fields as the flow payment-checks.
func inputOf(t payment.Terms, payer, payee payment.Leg) map[string]any {
	return map[string]any{
		"transactionId": t.TransactionID,
		"tenantId":      t.Owner(),
		"payeeTenantId": decision.Optional(t.PayeeTenant),
		"payer":         decision.Party(t.Payer),
		"payee":         decision.Party(t.Payee),
		"amount":        map[string]any{"amount": t.Amount.Value, "currency": t.Amount.Currency},
		"refundOf":      decision.Optional(t.RefundOf),
		"payerAccount":  decision.Optional(payer.Account),
		"payerName":     decision.Optional(cmp.Or(payer.Name, t.From.Name)),
		"payeeAccount":  decision.Optional(payee.Account),
		"payeeName":     decision.Optional(cmp.Or(payee.Name, t.To.Name)),
		"instruction":   instructionOf(t, payer, payee),
		"railCharge":    optionalAmount(cmp.Or(payer.RailCharge, payee.RailCharge)),
	}
}

func optionalAmount(a money.Amount) any {
	if a.Currency == "" {
		return nil
	}
	return map[string]any{"amount": a.Decimal(), "currency": string(a.Currency)}
}

func instructionOf(t payment.Terms, payer, payee payment.Leg) map[string]any {
	payer.ID, payee.ID, payee.Replacement = payment.PayerLeg, payment.PayeeLeg, payment.Replacement{}
	in := payment.Describe(&payment.Payment{Terms: t, Legs: []payment.Leg{payer, payee}})
	party := func(p contract.PartyDetails) map[string]any {
		fields := decision.Party(p.Party)
		fields["name"], fields["bankCode"], fields["attributes"] = decision.Optional(p.Name), decision.Optional(p.BankCode), p.Attributes
		return fields
	}
	return map[string]any{
		"kind": in.Kind, "payer": party(in.Payer), "payee": party(in.Payee),
		"description": decision.Optional(in.Description), "purpose": decision.Optional(in.Purpose), "attributes": in.Attributes,
	}
}

// fieldOrigin is the field of a hook's variable payment that has the payment's origin.
const fieldOrigin = "origin"

// originFor returns the origin that a hook may see. A hook of another tenant sees none.
func originFor(call contract.HookCall, r contract.HookRequest) contract.PaymentOrigin {
	if call.Confidential {
		return contract.PaymentOrigin{}
	}
	return r.Origin
}

func originFields(o contract.PaymentOrigin) map[string]any {
	return map[string]any{
		"entrance": decision.Optional(string(o.Entrance)), "caller": decision.Optional(o.Caller), "batchId": decision.Optional(o.BatchID),
		"parentId": decision.Optional(o.ParentID), "startName": decision.Optional(o.StartName),
	}
}

// paymentFor returns the variable payment for a hook.
func paymentFor(call contract.HookCall, r contract.HookRequest) (fields map[string]any, _ error) {
	d := json.NewDecoder(bytes.NewReader(r.Payment))
	d.UseNumber()
	if err := d.Decode(&fields); err != nil {
		return nil, err
	}
	if attributes := r.AccountAttributes[call.Role]; attributes != nil && fields != nil {
		fields[fieldAccountAttributes] = attributes
	}
	if origin := originFor(call, r); origin != (contract.PaymentOrigin{}) && fields != nil {
		fields[fieldOrigin] = originFields(origin)
	}
	if fields != nil {
		fields[FieldFees] = feesFor(call, r.Run)
	}
	return fields, nil
}

// FieldFees is the field of a hook's variable payment that has what its tenant's fees hooks have charged so far, by their ids.
const FieldFees = "fees"

func feesFor(call contract.HookCall, run contract.HookRun) map[string]any {
	fees := noFees(call.FeeIDs)
	if !call.OnlyFeeIDs {
		fees[contract.FeeTariff], fees[contract.FeePayeeTariff] = json.Number("0"), json.Number("0")
	}
	for _, fee := range run.AllFees() {
		if fee.Tenant == call.Tenant {
			fees[fee.ID] = json.Number(fee.Fee.Value)
		}
	}
	return fees
}

// noFees has a zero for each id.
func noFees(ids []string) map[string]any {
	fees := map[string]any{}
	for _, id := range ids {
		fees[id] = json.Number("0")
	}
	return fees
}

// decisionInputs returns the variables of a hook's decision. A declared field that the flow has left out is null. A strict
// decision gets a phone number without its plus sign. Screening also gets it as it was written, because a list may have either spelling.
func decisionInputs(listed Attributes, call contract.HookCall, r contract.HookRequest, amount contract.Amount) ([][]byte, error) {
	fields, err := paymentFor(call, r)
	if err != nil {
		return nil, err
	}
	declare(fields, SamplePayment())
	listed.declare(fields, call, r)
	options := map[string]any{record.StrictAmount: amount.Value, record.StrictNames: call.Strict}
	variables := map[string]any{"payment": fields, "role": call.Role, record.StrictVariable: options}
	asGiven, err := json.Marshal(variables)
	if err != nil || !call.Strict || !trimPlusSigns(fields) {
		return [][]byte{asGiven}, err
	}
	trimmed, err := json.Marshal(variables)
	if call.Hook != contract.HookScreening {
		return [][]byte{trimmed}, err
	}
	return [][]byte{asGiven, trimmed}, err
}

// strictInput returns the variable payment for a strict process, in which a missing field is an incident. It has every declared field,
// and one spelling of each phone number, because a process cannot be run for both as a decision is.
func strictInput(listed Attributes, call contract.HookCall, r contract.HookRequest) (*json.RawMessage, error) {
	fields, err := paymentFor(call, r)
	if err != nil {
		return nil, err
	}
	declare(fields, SamplePayment())
	listed.declare(fields, call, r)
	trimPlusSigns(fields)
	text, err := json.Marshal(fields)
	return new(json.RawMessage(text)), err
}

// trimPlusSigns removes the plus sign from the phone number of each party in an object, and reports whether there was any.
func trimPlusSigns(object map[string]any) (found bool) {
	if number, isString := object["partyIdentifier"].(string); isString && object["partyIdType"] == "MSISDN" {
		digits := partyid.Digits(number)
		object["partyIdentifier"], found = digits, digits != number
	}
	for _, value := range object {
		if inner, isObject := value.(map[string]any); isObject && trimPlusSigns(inner) {
			found = true
		}
	}
	return found
}

// declare adds a null for each field of the sample that an object lacks.
func declare(object, sample map[string]any) {
	if object == nil {
		return
	}
	for name, value := range sample {
		if _, given := object[name]; !given {
			object[name] = nil
		}
		inner, _ := object[name].(map[string]any)
		innerSample, _ := value.(map[string]any)
		declare(inner, innerSample)
	}
}
