package mpesa

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"regexp"

	daraja "github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/rail/internal/scalar"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/internal/platform/providertext"
	"github.com/payhub/payhub/internal/wire"
)

// acknowledgement is the response to a request whose result follows in a callback.
type acknowledgement struct {
	OriginatorConversationID          string
	ResponseCode, ResponseDescription scalar.Text
	ErrorCode                         string `json:"errorCode"`
	ErrorMessage                      string `json:"errorMessage"`
}

// request sends such a request. Any response but an acknowledgement is an error.
func (r *Rail) request(ctx context.Context, path string, body map[string]string) (acknowledgement, error) {
	var ack acknowledgement
	if err := r.client.Post(ctx, path, body, &ack); err != nil {
		return ack, err
	}
	if ack.ResponseCode != "0" {
		code, message := cmp.Or(ack.ErrorCode, string(ack.ResponseCode)), cmp.Or(ack.ErrorMessage, string(ack.ResponseDescription))
		return ack, &daraja.Fault{Status: 200, Code: code, Message: message}
	}
	return ack, nil
}

// result is the callback of a payout, a reversal, a status query or a balance query.
type result struct {
	Result struct {
		ResultCode, ResultDesc   scalar.Text
		OriginatorConversationID string
		TransactionID            string
		ResultParameters         struct{ ResultParameter parameters }
	}
}

func (r result) parameter(name string) string { return r.Result.ResultParameters.ResultParameter[name] }

// explain adds M-PESA's description of the result to a reason.
func (r result) explain(reason string) string {
	return providertext.Append(reason, string(r.Result.ResultDesc))
}

// parameters is a list of names and values. A list of one may be a bare object, and a prompt's callback has Name in place of Key.
type parameters map[string]string

// UnmarshalJSON implements json.Unmarshaler.
func (p *parameters) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte("{")) {
		text = fmt.Appendf(nil, "[%s]", text)
	}
	var list []struct {
		Key, Name string
		Value     scalar.Text
	}
	if err := json.Unmarshal(text, &list); err != nil {
		return err
	}
	*p = parameters{}
	for _, item := range list {
		(*p)[cmp.Or(item.Key, item.Name)] = string(item.Value)
	}
	return nil
}

func shillings(text string) (money.Amount, error) { return wire.Amount(json.Number(text), "KES") }

var (
	receiptNumber = regexp.MustCompile(`^[A-Z0-9]{1,32}$`)
	phoneNumber   = regexp.MustCompile(`^254[0-9]{9}$`)
)

// paid is the result of an operation that M-PESA reports as executed. amount may be empty.
func paid(op rail.Operation, receipt, amount string) rail.Result {
	if amount == "" {
		return rail.Result{State: rail.Done, ProviderReference: receipt}
	}
	moved, _ := shillings(amount) // an invalid one is a mismatch
	return rail.Executed(op, receipt, moved)
}
