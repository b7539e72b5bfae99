package gsma

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/phee/sendings"
	"github.com/payhub/payhub/connectors/phee/shape"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// What is known of a transfer of which the provider has no trace.
var (
	// mayArrive is waited for as one that the provider has accepted.
	mayArrive = gsma.Answer{Accepted: true, Result: contract.Result{
		Outcome: contract.Unknown, Source: shape.SourceScheme, Reason: "the provider has no trace of the transfer, but a request that it has not answered may still arrive",
	}}
	refusedBefore = gsma.Answer{Result: contract.Result{
		Outcome: contract.Rejected, Code: contract.CodeOther, Source: shape.SourceScheme, Reason: "the provider refused the transfer",
	}}
)

func unreadable(cause error) gsma.Answer {
	return gsma.Answer{Result: contract.Result{Outcome: contract.Unknown, Reason: "the engine does not say what was sent: " + cause.Error()}}
}

// sendings are those of a payment's transfer. The provider knows a repeat by its correlation id, unless it refused at once.
func (c Connector) sendings(tenant, transactionID string) sendings.Log {
	return sendings.Log{Engine: c.Engine, Channel: contract.ChannelGSMA, Tenant: tenant, Payment: transactionID, Repeatable: true}
}

// send is Provider.Transfer with a refusal that is final: nothing is sent after it, and nothing that was sent before can be taken any more.
func (c Connector) send(ctx context.Context, p Provider, j sdk.Job[transferring], r gsma.TransferRequest) (gsma.Answer, error) {
	log, instance := c.sendings(j.Variables.Tenant, r.TransactionID), j.ProcessInstanceKey
	number, err := log.Announce(ctx, instance)
	if errors.Is(err, sendings.ErrClosed) {
		return c.ask(ctx, p, j.Variables.Tenant, r.TransactionID, ""), nil
	}
	if err != nil {
		return gsma.Answer{}, err
	}
	answer, err := p.Transfer(ctx, r)
	if err != nil {
		return gsma.Answer{}, errors.Join(err, log.Void(ctx, number, instance))
	}
	if !answer.Declined {
		return answer, nil
	}
	if err := log.Refused(ctx, number, instance); err != nil {
		return unreadable(err), nil
	}
	return ifAllVoid(ctx, log, answer), nil
}

// ask is Provider.Became with the refusals that the provider does not remember. None means that the transfer may be sent.
func (c Connector) ask(ctx context.Context, p Provider, tenant, transactionID, serverCorrelationID string) gsma.Answer {
	answer := p.Became(ctx, CorrelationID(transactionID), serverCorrelationID)
	if answer.Outcome != contract.None {
		return answer
	}
	log := c.sendings(tenant, transactionID)
	switch closed, err := log.Closed(ctx); {
	case err != nil:
		return unreadable(err)
	case closed:
		return ifAllVoid(ctx, log, refusedBefore)
	}
	return answer
}

// ifAllVoid lets an answer stand when no sending can make it untrue.
func ifAllVoid(ctx context.Context, log sendings.Log, answer gsma.Answer) gsma.Answer {
	switch void, err := log.AllVoid(ctx); {
	case err != nil:
		return unreadable(err)
	case !void:
		return mayArrive
	}
	return answer
}
