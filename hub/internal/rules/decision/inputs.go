package decision

import (
	"encoding/json"
	"maps"

	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment/partyid"
)

// Input has the variables of a decision. A field without a value must be null, because reading an absent one fails the evaluation.
type Input map[string]any

// Strict returns the variables of a strict evaluation.
func (in Input) Strict() ([]byte, error) {
	variables := maps.Clone(in)
	variables[record.StrictVariable] = true
	return json.Marshal(variables)
}

// Optional returns nil for an empty string.
func Optional(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// Party returns a party with all its fields.
func Party(p contract.Party) map[string]any {
	return map[string]any{"partyIdType": p.Type, "partyIdentifier": p.ID, "partySubIdOrType": Optional(p.SubID), "fspId": Optional(p.FSP)}
}

// RouteInput is the input of a decision that returns the rails of a payout.
func RouteInput(tenant string, payer, payee contract.Party, amount contract.Amount) Input {
	payer, payee = partyid.Canonical(payer), partyid.Canonical(payee)
	return Input{
		"tenantId": tenant, "payer": Party(payer), "payee": Party(payee), "amount": json.Number(amount.Value), "currency": amount.Currency,
	}
}

// ReferenceInput is the input of a decision that returns the account of an incoming payment.
func ReferenceInput(rail, reference string, payer contract.Party, amount contract.Amount) Input {
	payer = partyid.Canonical(payer)
	return Input{
		"reference": reference, "rail": rail, "payer": Party(payer), "amount": json.Number(amount.Value), "currency": amount.Currency,
	}
}
