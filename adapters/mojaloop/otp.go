package mojaloop

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Password is what a payer is told, so that they can agree to a request to pay at the payee's device.
type Password struct {
	RequestID string          `json:"transactionRequestId"`
	Payer     contract.Party  `json:"payer"`
	Payee     contract.Party  `json:"payee"`
	Amount    contract.Amount `json:"amount"`
	OTP       string          `json:"otp"`
}

// otpSend serves contract.JobPasswordSend. What is sent twice is the same password.
func otpSend(all Participants, engine Lookup) sdk.Handler {
	return serve(all, contract.JobPasswordSend, func(r contract.PasswordSend) string { return r.Tenant },
		func(ctx context.Context, t task, r contract.PasswordSend) sdk.Outcome[answer] {
			if t.SendPassword == nil {
				return sdk.Fatal[answer](fmt.Errorf("tenant %s has no way to send one-time passwords: name one in hub.tenants, mojaloop.passwords", t.Tenant))
			}
			password, err := t.otp(ctx, engine, r.RequestID)
			if err == nil {
				err = t.SendPassword(ctx, Password{r.RequestID, r.Payer, r.Payee, r.Amount, password})
			}
			switch {
			case err == nil:
				return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Done}}})
			case t.job.Retries > 1:
				return sdk.NotSent[answer](err)
			}
			return sdk.Done(answer{Result: contract.SchemeResult{Result: contract.Result{Outcome: contract.Unknown, Reason: "the one-time password may not have been sent"}}})
		})
}

// otp is the one-time password of a request to pay: nine digits that follow from the tenant's secret and from the request, so that it is
// stored nowhere. The request's id is chosen by the payee's institution, which also sees the password, and may send that id again: what makes
// each password another one is the id that we gave the quote. sdk.ErrNotFound when no such request is known here.
func (p *Participant) otp(ctx context.Context, engine Lookup, requestID string) (string, error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: p.Tenant, API: contract.APISchemeTransactionRequests, Key: requestID})
	if err != nil {
		return "", err
	}
	var v struct {
		Authorization contract.Authorization `json:"authorization"`
	}
	if err := json.Unmarshal(view.Variables, &v); err != nil {
		return "", fmt.Errorf("the variables of the request to pay %s cannot be read: %w", requestID, err)
	}
	if v.Authorization.TransactionID == "" {
		return "", fmt.Errorf("the request to pay %s wants no one-time password: %w", requestID, sdk.ErrNotFound)
	}
	mac := hmac.New(sha256.New, p.Secret)
	mac.Write([]byte("one-time password\x00" + p.Tenant + "\x00" + requestID + "\x00" + v.Authorization.TransactionID))
	return fmt.Sprintf("%09d", binary.BigEndian.Uint64(mac.Sum(nil))%1_000_000_000), nil
}
