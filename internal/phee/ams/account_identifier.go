package ams

import (
	"context"
	"strings"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/internal/phee/shape"
)

// AccountIdentifier serves account-identifier-{dfsp}: S (savings) or L (loan) and the number, from the payee's account as it
// was given, e.g. S123 or L456. An account without either letter is a savings account. A phone number or another alias gives no number:
// its account is looked up.
func AccountIdentifier(dfsp string) sdk.Handler {
	return sdk.Handle("account-identifier-"+dfsp, func(_ context.Context, j sdk.Job[shape.Payment]) sdk.Outcome[shape.Variables] {
		kind, number := "S", ""
		if payee := j.Variables.To(); payee.Type == "ACCOUNT_ID" || payee.Type == "ACCOUNTID" { // as the channel and as GSMA write it
			number = payee.ID
		}
		for _, letter := range []string{"S", "L"} {
			if number != "" && strings.EqualFold(number[:1], letter) {
				kind, number = letter, number[1:]
				break
			}
		}
		return sdk.Done(shape.Variables{"accountIdentifier": kind, "accountNumber": number, "transferAction": "CREATE"})
	})
}
