package http

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/guard"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/payment/admitted"
)

// validation is the body of POST /validations.
type validation struct {
	Account     ams.Account          `json:"account"`
	Amount      string               `json:"amount"`
	Currency    money.Currency       `json:"currency"`
	Instruction contract.Instruction `json:"instruction,omitzero"`
	CustomData  json.RawMessage      `json:"customData,omitempty"`
}

// invalid are the only codes that reject a validation.
var invalid = []ams.Code{
	ams.CodeAccountNotFound, ams.CodeAccountClosed, ams.CodeAccountFrozen, ams.CodeCurrencyMismatch, ams.CodeLimitExceeded, ams.CodeOther,
}

var _ guard.Validator = (*core)(nil)

// PartyFor lets the adapter judge a credit by its amount and its payer, if the tenant has opted in.
func (c *core) PartyFor(ctx context.Context, r ams.ValidateRequest) ams.Outcome[ams.Party] {
	if !c.Validate || r.Direction != ams.DirectionCredit || admitted.PaymentOf(ctx).Unpriced {
		return c.Party(ctx, r.Account)
	}
	body := validation{Account: r.Account, Amount: r.Amount.Decimal(), Currency: r.Amount.Currency, Instruction: ams.InstructionOf(ctx)}
	var err error
	if body.CustomData, err = c.customData(ctx); err != nil {
		return ams.NotSent[ams.Party](err)
	}
	response, err := c.call(ctx, http.MethodPost, "/validations", body)
	if err != nil {
		return ams.NotSent[ams.Party](err)
	}
	if p, ok := response.rejection(http.StatusUnprocessableEntity, invalid...); ok {
		return ams.Rejected[ams.Party](p.Code, "%.256s", p.Message)
	}
	var found account
	if err := response.decode(&found); err != nil {
		return ams.NotSent[ams.Party](err)
	}
	party, err := c.withAttributes(found)
	if err != nil {
		return ams.NotSent[ams.Party](fmt.Errorf("%s returned an invalid body: %w", response.request, err))
	}
	return ams.Done(party)
}
