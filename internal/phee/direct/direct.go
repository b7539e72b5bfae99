// Package direct reads the payment that a site's own channel connector starts through Zeebe's protocol. It is pure.
package direct

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Start is a payment as the variables of its start describe it. Only TransactionID and Amount are never empty.
type Start struct {
	TransactionID string
	// RequestID is the idempotency key of the channel's caller.
	RequestID           string
	Tenant, PayeeTenant string
	Payer, Payee        contract.Party
	Amount              contract.Amount
	// Paybill is true if the payer is paying the tenant at a provider, which will confirm that to the flow.
	Paybill bool

	variables map[string]json.RawMessage
}

const varRequest = "channelRequest"

// Read reads the variables of a start. The variables payer, payee and amount come before the same fields of channelRequest.
func Read(variables string) (s Start, err error) {
	if variables != "" && json.Unmarshal([]byte(variables), &s.variables) != nil {
		return s, errors.New("the variables are not a JSON object")
	}
	forbidden := reserved()
	for name := range s.variables {
		if slices.ContainsFunc(forbidden, func(own string) bool { return strings.EqualFold(own, name) }) { // as Go's JSON decoder does
			return s, fmt.Errorf("a payment cannot start with the variable %s", name)
		}
	}
	var request map[string]json.RawMessage
	if text := s.variables[varRequest]; text != nil && json.Unmarshal([]byte(textOf(text)), &request) != nil {
		return s, errors.New("the variable " + varRequest + " must be a JSON object in a string")
	}
	s.TransactionID, s.RequestID = textOf(s.variables[contract.VarTransactionID]), textOf(s.variables["clientCorrelationId"])
	s.Tenant, s.PayeeTenant = textOf(s.variables[contract.VarTenant]), textOf(s.variables[contract.VarPayeeTenant])
	s.Payer = cmp.Or(partyOf(s.variables[contract.VarPayer]), partyOf(request[contract.VarPayer]))
	s.Payee = cmp.Or(partyOf(s.variables[contract.VarPayee]), partyOf(request[contract.VarPayee]))
	s.Paybill = string(s.variables["confirmationReceived"]) == "false"
	if s.TransactionID == "" {
		return s, errors.New("a payment needs the variable " + contract.VarTransactionID)
	}
	s.Amount, err = agreedAmount(AmountOf(s.variables), AmountOf(request))
	return s, err
}

// reserved lists the variables by which a start could forge a result, skip a hook or pose as a refund.
func reserved() []string {
	return slices.Concat(observer.Terms{}.Journal().Rules.Protected, entry.RequestJournal().Rules.Protected,
		[]string{contract.VarRefundOf, contract.VarRefundAccounts, contract.VarOriginal, contract.VarPaymentHooks})
}

// agreedAmount rejects two amounts that differ, because some connectors read the variable and others the request.
func agreedAmount(variable, requested contract.Amount) (contract.Amount, error) {
	amount := contract.Amount{Value: cmp.Or(variable.Value, requested.Value), Currency: cmp.Or(variable.Currency, requested.Currency)}
	sum, err := money.Parse(amount.Value, amount.Currency)
	if err != nil || !sum.IsPositive() {
		return amount, fmt.Errorf("a payment needs a positive amount and its currency, in the variables or in %s: it has %.40q %.10q",
			varRequest, amount.Value, amount.Currency)
	}
	if other, _ := money.Parse(cmp.Or(requested.Value, amount.Value), cmp.Or(requested.Currency, amount.Currency)); other != sum {
		return amount, errors.New("the variable amount differs from the amount in " + varRequest)
	}
	return amount, nil
}

// AmountOf reads the member amount of an object. It has the currency inside it or beside it.
func AmountOf(object map[string]json.RawMessage) contract.Amount {
	var inner map[string]json.RawMessage
	if json.Unmarshal(object[contract.VarAmount], &inner) == nil && inner != nil {
		object = inner
	}
	return contract.Amount{Value: textOf(object[contract.VarAmount]), Currency: textOf(object["currency"])}
}

// partyOf reads a party in the hub's form, in that of /channel/transfer, or in that of /channel/gsma/transaction.
func partyOf(value json.RawMessage) contract.Party {
	var listed []struct {
		Type string `json:"partyIdType"`
		ID   string `json:"partyIdIdentifier"`
	}
	if json.Unmarshal(value, &listed) == nil && len(listed) > 0 {
		return contract.Party{Type: listed[0].Type, ID: listed[0].ID}
	}
	var party struct {
		contract.Party
		Info contract.Party `json:"partyIdInfo"`
	}
	_ = json.Unmarshal(value, &party) // Any other form is the site's own, which only its connectors read.
	return cmp.Or(party.Info, party.Party)
}

// textOf returns a string, or the digits of a number. It returns "" for any other value.
func textOf(value json.RawMessage) (text string) {
	var number json.Number
	if json.Unmarshal(value, &text) != nil && json.Unmarshal(value, &number) == nil {
		return number.String()
	}
	return text
}

// Variables returns the channel's variables unchanged, and those of the hub that it has not set.
func (s Start) Variables(ofHub any) (all map[string]json.RawMessage, err error) {
	text, err := json.Marshal(ofHub)
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil {
		return nil, err
	}
	for name, value := range s.variables {
		if all[name] == nil || string(value) != "null" { // The channel sends null for each header that its caller has left out.
			all[name] = value
		}
	}
	return all, nil
}
