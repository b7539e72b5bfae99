package ams

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// MessageAccountLookup answers account-lookup; its key is transactionId.
const MessageAccountLookup = "account-lookup"

// AccountLookup serves account-lookup: whose account is the payee's? The answer comes as message account-lookup. The original asks
// its identity mapper; here the payee's institution is asked.
func AccountLookup(systems jobs.Systems, inbox shape.Inbox) sdk.Handler {
	type input struct {
		shape.Payment
		StatusRetries int `json:"payeeAccountStatusRetry"`
		PartyRetries  int `json:"partyLookupRetryCount"`
	}
	payees := func(in input) string { return cmp.Or(in.PayeeTenant, in.Tenant) }
	do := func(ctx context.Context, j sdk.Job[input]) sdk.Outcome[shape.Variables] {
		in, tenant := j.Variables, payees(j.Variables)
		tell := func(r contract.Result, account ams.Account) sdk.Outcome[shape.Variables] {
			v := failed(shape.VarPartyLookupFailed, r, shape.PayeeSide).With(shape.Variables{
				"accountLookupFailed": r.Outcome != contract.Done, contract.VarPayeeLookup: contract.LookupResult{Result: r, Account: string(account)},
			})
			if err := shape.Send(ctx, inbox, in.Tenant, contract.ChannelAMS, tenant, MessageAccountLookup, in.TransactionID, v); err != nil {
				return sdk.NotSent[shape.Variables](err)
			}
			return sdk.Done(shape.Variables{"payeeAccountStatusRetry": in.StatusRetries + 1, shape.VarPartyLookupRetries: in.PartyRetries + 1})
		}
		again := func(cause error) sdk.Outcome[shape.Variables] { return sdk.NotSent[shape.Variables](cause) }
		return ams.Match(jobs.FindAccount(ctx, systems, contract.LookupRequest{Tenant: tenant, Party: in.To(), Currency: in.Sum().Currency}),
			func(p ams.Party) sdk.Outcome[shape.Variables] {
				return tell(contract.Result{Outcome: contract.Done}, p.Account)
			},
			func(r ams.Rejection) sdk.Outcome[shape.Variables] { return tell(jobs.Refused(r.Code), "") },
			again, again)
	}
	return sdk.HandleWith("account-lookup", sdk.Handling[input, shape.Variables]{Do: do, Calls: payees}, sdk.Lease(lease))
}
