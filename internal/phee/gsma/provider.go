package gsma

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mobile"
	"github.com/payhub/payhub/internal/phee/sendings"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Provider is a mobile money provider; *gsma.Client is one.
type Provider interface {
	AccountStatus(ctx context.Context, party contract.Party) (gsma.AccountStatus, error)
	Transfer(ctx context.Context, r gsma.TransferRequest) (gsma.Answer, error)
	Became(ctx context.Context, correlationID, serverCorrelationID string) gsma.Answer
	Health(ctx context.Context) error
}

// Providers finds the provider of a tenant; false when it has none.
type Providers func(tenant string) (Provider, bool)

// Messages of the GSMA flows. Their key is transactionId.
const (
	MessageAccountStatus    = "accountStatus"
	MessageTransferResponse = "transferResponse"
)

// CorrelationID is the client's correlation id of a payment's transfer: the same for every attempt.
func CorrelationID(transactionID string) string { return mobile.CorrelationID(transactionID) }

// Connector is what the jobs of this package work with.
type Connector struct {
	Providers Providers
	Engine    sendings.Engine
	Inbox     shape.Inbox
}

var errNoProvider = errors.New("the tenant has no mobile money provider (configure one)")

func (c Connector) provider(tenant string) (Provider, error) {
	p, ok := c.Providers(tenant)
	if !ok {
		return nil, fmt.Errorf("%w: %s", errNoProvider, tenant)
	}
	return p, nil
}

// Became asks the provider what became of a payment's transfer. None: it has no trace of it, and nothing is on its way there.
func (c Connector) Became(ctx context.Context, tenant, transactionID string) contract.Result {
	p, err := c.provider(tenant)
	if err != nil {
		return contract.Result{Outcome: contract.Unknown, Reason: err.Error()}
	}
	return c.transfer(p, tenant, transactionID).Outcome(ctx)
}

func (c Connector) transfer(p Provider, tenant, transactionID string) mobile.Transfer {
	return mobile.Transfer{Provider: p, Engine: c.Engine, Inbox: c.Inbox, Tenant: tenant, TransactionID: transactionID}
}

// tell publishes transferResponse when an answer is final; done says that it was.
func (c Connector) tell(ctx context.Context, tenant, transactionID string, answer gsma.Answer) (done bool, err error) {
	v := shape.Variables{contract.VarCredit: answer.Result}
	switch answer.Outcome {
	case contract.Done:
		v.With(shape.Variables{shape.VarTransactionFailed: false, shape.VarTransferFailed: false, shape.VarTransferState: shape.StateCommitted, shape.VarError: nil})
	case contract.Rejected:
		v.With(shape.Variables{
			shape.VarTransactionFailed: true, shape.VarTransferFailed: true, shape.VarTransferState: shape.StateAborted,
			shape.VarError: shape.Refusal(answer.Result, shape.PayeeSide),
		})
	default:
		return false, nil
	}
	in, err := shape.Message(tenant, contract.ChannelGSMA, "provider", MessageTransferResponse, transactionID, v, string(answer.Outcome))
	if err != nil {
		return false, err
	}
	sender := c.transfer(nil, tenant, transactionID).Log().Sender() // finds the payment whichever endpoint has started it
	in.Aliases = append(in.Aliases, contract.Alias{API: sender.API, Key: sender.Key})
	in.Facts.State = string(answer.Outcome)
	_, err = c.Inbox.Receive(ctx, in)
	return true, err
}

// ErrNotOver means that a callback came about a transfer that the provider itself is not done with, or cannot be asked for.
var ErrNotOver = errors.New("the provider has not yet confirmed its callback")

// Take takes a provider's callback: the provider is asked what became of the transfer, and that is told to the flow. What the
// callback claims is not believed.
func (c Connector) Take(ctx context.Context, n gsma.Notification) error {
	p, err := c.provider(n.Tenant)
	if err != nil {
		return err
	}
	done, err := c.tell(ctx, n.Tenant, n.TransactionID, c.transfer(p, n.Tenant, n.TransactionID).Became(ctx, ""))
	if err == nil && !done {
		err = ErrNotOver
	}
	return err
}

// number is a counter of a flow, also one that the original keeps as text.
type number int

func (n *number) UnmarshalJSON(data []byte) error {
	var text json.Number
	if err := json.Unmarshal(data, &text); err != nil || text == "" {
		return nil // absent
	}
	i, err := text.Int64()
	*n = number(max(i, 0))
	return err
}
