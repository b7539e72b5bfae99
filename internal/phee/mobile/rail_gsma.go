package mobile

import (
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func (r Rails) transfer(tenant, transactionID string) (Transfer, error) {
	provider, ok := r.Wallets(tenant)
	if !ok {
		return Transfer{}, fmt.Errorf("tenant %q has no GSMA provider (set gsma.url in hub.tenants)", tenant)
	}
	return Transfer{Provider: provider, Engine: r.Engine, Inbox: r.Inbox, Tenant: tenant, TransactionID: transactionID}, nil
}

// checkWallet serves contract.JobWalletCheck.
func (r Rails) checkWallet() sdk.Handler {
	type request = contract.Request[contract.PartyRequest]
	do := func(ctx context.Context, job sdk.Job[request]) sdk.Outcome[response] {
		t, err := r.transfer(job.Variables.Request.Tenant, "")
		if err != nil {
			return sdk.Done(response{Result: rejected(contract.CodeUnsupported, err.Error())})
		}
		result, _, err := CheckWallet(ctx, t.Provider, job.Variables.Request.Party)
		if err != nil && (job.Retries > 1 || sdk.IsBusy(err)) {
			return sdk.NotSent[response](err)
		}
		if err != nil {
			result = rejected(contract.CodeTimeout, "the provider was not reached")
		}
		return sdk.Done(response{Result: result})
	}
	return sdk.HandleWith(contract.JobWalletCheck, sdk.Handling[request, response]{Do: do, Calls: func(in request) string { return in.Request.Tenant }})
}

// transferring is the rail of contract.JobWalletTransfer.
func (r Rails) transferring(in contract.ProviderRequest) (rail, error) {
	t, err := r.transfer(in.Tenant, in.TransactionID)
	return rail{
		log: t.Log(),
		advance: func(ctx context.Context, job sdk.JobInfo) (progress, error) {
			answer, err := gsma.Answer{Result: contract.Result{Outcome: contract.None}}, error(nil)
			if in.Queries > 0 {
				answer = t.Query(ctx, "")
			}
			if answer.Outcome == contract.None {
				answer, err = t.Send(ctx, job.ProcessInstanceKey, gsma.TransferRequest{Type: "transfer", Payer: in.Payer, Payee: in.Payee, Amount: in.Amount, Note: in.Note})
			}
			if answer.Outcome == contract.None { // the instance has ended, or the provider reports a duplicate that it cannot find
				answer = mayArrive
			}
			return progress{Result: answer.Result, pending: answer.Accepted && answer != mayArrive, reference: CorrelationID(in.TransactionID)}, err
		},
		abandoned: func(now progress) contract.Result {
			if now.pending {
				return unknown("an operator has rejected the transfer, but it is pending at the provider")
			}
			return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.SourceOperator, Reason: "an operator rejected the transfer"}
		},
		deliver: func(ctx context.Context, result contract.Result) error {
			return r.deliver(ctx, t.Log(), contract.MessageWalletResult, result)
		},
	}, err
}

// WalletCallback handles a provider's callback. It queries the provider and does not believe what the callback claims.
func (r Rails) WalletCallback(ctx context.Context, n gsma.Notification) error {
	t, err := r.transfer(n.Tenant, n.TransactionID)
	if err != nil {
		return err
	}
	return r.deliver(ctx, t.Log(), contract.MessageWalletResult, t.Became(ctx, "").Result)
}
