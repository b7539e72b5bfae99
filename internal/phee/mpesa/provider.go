package mpesa

import (
	"context"
	"errors"
	"fmt"

	"github.com/payhub/payhub/connectors/mpesa"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mobile"
	"github.com/payhub/payhub/internal/phee/sendings"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Provider is M-PESA for one business; *mpesa.Client is one.
type Provider interface {
	Push(ctx context.Context, r mpesa.PushRequest) (mpesa.Answer, error)
	Query(ctx context.Context, checkoutRequestID string) mpesa.Answer
	Told(transactionID, code string) bool
	Health(ctx context.Context) error
}

// Providers finds the provider of a tenant; false when it has none.
type Providers func(tenant string) (Provider, bool)

// MessageTransactionRequest is what the flows wait for; its key is transactionId.
const MessageTransactionRequest = "transaction-request"

// The names of variables of the M-PESA flows.
const (
	varCheckoutID = "mpesaTransactionId" // M-PESA's id of the push, its CheckoutRequestID
	varReceipt    = "mpesaReceiptNumber"
	varServerID   = "serverTransactionId"
	varRetries    = "mpesaTransactionStatusRetryCount"
	varTimer      = "timer" // how long the flow waits, in ISO 8601
	varErrorCode  = "errorCode"
	varErrorText  = "errorDescription"
)

// APICheckout is the namespace of M-PESA's ids of pushes in the engine's keys.
const APICheckout = mobile.APICheckout

// Connector is what the jobs of this package work with.
type Connector struct {
	Providers Providers
	Engine    sendings.Engine
	Inbox     shape.Inbox
}

var errNoProvider = errors.New("the tenant has no M-PESA (configure hub.tenants[].mpesa)")

func (c Connector) provider(tenant string) (Provider, error) {
	p, ok := c.Providers(tenant)
	if !ok {
		return nil, fmt.Errorf("%w: %s", errNoProvider, tenant)
	}
	return p, nil
}

func (c Connector) collection(p Provider, tenant, transactionID string) mobile.Collection {
	return mobile.Collection{Provider: p, Engine: c.Engine, Inbox: c.Inbox, Tenant: tenant, TransactionID: transactionID}
}

// collected is what an answer says of the payment. The customer's money comes to the business at once, so paid is held and
// booked in one; what it is for is credited by a later job.
func collected(answer mpesa.Answer) shape.Variables {
	v := shape.Variables{contract.VarHold: answer.Result}
	if answer.CheckoutRequestID != "" {
		v[varCheckoutID], v[varServerID] = answer.CheckoutRequestID, answer.CheckoutRequestID
	}
	switch answer.Outcome {
	case contract.Done:
		if answer.Receipt != "" { // payments are searchable by the references of their movements
			v[varReceipt], answer.Reference = answer.Receipt, answer.Receipt
		}
		v.With(shape.Variables{
			contract.VarBook: answer.Result, shape.VarTransactionFailed: false, shape.VarTransferState: shape.StateCommitted,
			shape.VarError: nil, varErrorCode: nil, varErrorText: nil,
		})
	case contract.Rejected:
		v.With(shape.Variables{
			shape.VarTransactionFailed: true, shape.VarTransferState: shape.StateAborted, shape.VarError: shape.Refusal(answer.Result, shape.PayerSide),
			varErrorCode: shape.FSPIOP(answer.Code, shape.PayerSide), varErrorText: answer.Reason,
		})
	}
	return v
}

// tell publishes transaction-request when an answer is final; done says that it was. The instance is found by the payment's id and
// by M-PESA's.
func (c Connector) tell(ctx context.Context, tenant, transactionID string, answer mpesa.Answer) (done bool, err error) {
	if answer.Outcome != contract.Done && answer.Outcome != contract.Rejected {
		return false, nil
	}
	in, err := shape.Message(tenant, contract.ChannelMPESA, "provider", MessageTransactionRequest, transactionID, collected(answer),
		answer.CheckoutRequestID, string(answer.Outcome))
	if err != nil {
		return false, err
	}
	if answer.CheckoutRequestID != "" {
		in.Aliases = append([]contract.Alias{{API: APICheckout, Key: answer.CheckoutRequestID}}, in.Aliases...)
	}
	in.Facts = contract.Facts{State: string(answer.Outcome), Collected: true}
	_, err = c.Inbox.Receive(ctx, in)
	return err == nil, err
}
