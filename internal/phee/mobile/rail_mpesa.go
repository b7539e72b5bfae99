package mobile

import (
	"cmp"
	"context"
	"fmt"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

func (r Rails) collection(tenant, transactionID string) (Collection, error) {
	provider, ok := r.MPESA(tenant)
	if !ok {
		return Collection{}, fmt.Errorf("tenant %q has no M-PESA settings (set mpesa in hub.tenants)", tenant)
	}
	return Collection{Provider: provider, Engine: r.Engine, Inbox: r.Inbox, Tenant: tenant, TransactionID: transactionID}, nil
}

// collecting is the rail of contract.JobCollect.
func (r Rails) collecting(in contract.ProviderRequest) (rail, error) {
	c, err := r.collection(in.Tenant, in.TransactionID)
	return rail{
		log: c.Log(),
		advance: func(ctx context.Context, job sdk.JobInfo) (progress, error) {
			var answer mpesa.Answer
			var err error
			if in.Queries > 0 {
				answer, err = c.Query(ctx, in.Reference)
			}
			if err == nil && answer.Outcome == "" && !in.Abandon {
				answer, err = c.Push(ctx, job.ProcessInstanceKey, mpesa.PushRequest{
					TransactionID: in.TransactionID, Phone: in.Payer.ID, Amount: in.Amount, Reference: in.Payee.ID, Note: in.Note,
				}, job.Log)
			}
			return progress{Result: answer.Result, pending: answer.Accepted, reference: cmp.Or(answer.CheckoutRequestID, in.Reference)}, err
		},
		// No money is released, so the decision counts even if the push is pending: a late success is still handled.
		abandoned: func(progress) contract.Result {
			return rejected(contract.CodeOther, "an operator rejected the collection")
		},
		deliver: func(ctx context.Context, result contract.Result) error {
			return r.deliver(ctx, c.Log(), contract.MessageCollected, result)
		},
	}, err
}

// MPESACallback handles a callback of M-PESA. The receipt number goes to the journal and not into the message, so that the result of a
// query is the same message.
func (r Rails) MPESACallback(ctx context.Context, n mpesa.Notification) error {
	c, err := r.collection(n.Tenant, n.TransactionID)
	if err != nil {
		return mpesa.ErrForeign
	}
	answer, known, err := c.Confirm(ctx, n)
	if err != nil || known {
		return err
	}
	return r.deliver(ctx, c.Log(), contract.MessageCollected, answer.Result)
}
