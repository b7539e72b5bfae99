package http

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
)

// validationMessage is the contract's Validation.
type validationMessage struct {
	ProviderReference string          `json:"providerReference"`
	Payer             contract.Party  `json:"payer"`
	PayerName         string          `json:"payerName"`
	Account           *string         `json:"account"`
	Amount            contract.Amount `json:"amount"`
}

// ReadValidation decodes and validates the contract's Validation. Without an amount, the result has zero of its currency.
func ReadValidation(body []byte) (rail.Incoming, error) {
	var m validationMessage
	if err := json.Unmarshal(body, &m); err != nil {
		return rail.Incoming{}, fmt.Errorf("the body is not a validation in JSON: %w", err)
	}
	if m.Account == nil {
		return rail.Incoming{}, errors.New("account is missing: pass on what the customer has typed")
	}
	const maxID = 128
	if max(len(*m.Account), len(m.ProviderReference), len(m.Payer.ID)) > maxID {
		return rail.Incoming{}, errors.New("account, providerReference and payer.partyIdentifier must have at most 128 bytes")
	}
	amount, err := optionalAmount(m.Amount)
	in := rail.Incoming{ProviderReference: m.ProviderReference, Payer: m.Payer, PayerName: m.PayerName, Account: *m.Account, Amount: amount}
	return in, err
}

func optionalAmount(a contract.Amount) (money.Amount, error) {
	currency := money.Currency(a.Currency)
	if _, known := currency.Scale(); !known {
		return money.Amount{}, errors.New("amount.currency must be a code of ISO 4217")
	}
	if a.Value == "" {
		return money.Amount{Currency: currency}, nil
	}
	amount, err := money.Parse(a.Value, a.Currency)
	if err != nil || !amount.IsPositive() {
		return money.Amount{}, errors.New("amount.amount must be absent, or a positive amount of its currency")
	}
	return amount, nil
}
