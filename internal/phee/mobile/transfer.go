package mobile

import (
	"context"
	"errors"

	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/sendings"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Wallets is a provider with the GSMA Mobile Money API; *gsma.Client is one.
type Wallets interface {
	AccountStatus(ctx context.Context, party contract.Party) (gsma.AccountStatus, error)
	Transfer(ctx context.Context, r gsma.TransferRequest) (gsma.Answer, error)
	Became(ctx context.Context, correlationID, serverCorrelationID string) gsma.Answer
	Health(ctx context.Context) error
}

// CheckWallet reports whether a party's wallet accepts transactions, with the provider's word for its status. After an error that
// is unknown.
func CheckWallet(ctx context.Context, provider Wallets, party contract.Party) (result contract.Result, status string, err error) {
	account, err := provider.AccountStatus(ctx, party)
	said := (*gsma.Error)(nil)
	switch {
	case errors.As(err, &said) && said.Category == "identification":
		return rejected(contract.CodePartyNotFound, "the provider has no such account"), account.Status, nil
	case err != nil:
		return result, "", err
	case account.Status != gsma.Available:
		return rejected(contract.CodeAccountFrozen, "the payee's account accepts no transactions"), account.Status, nil
	}
	return contract.Result{Outcome: contract.Done, Source: contract.SourceScheme}, account.Status, nil
}

func rejected(code contract.Code, reason string) contract.Result {
	return contract.Result{Outcome: contract.Rejected, Code: code, Source: contract.SourceScheme, Reason: reason}
}

func unknown(reason string) contract.Result {
	return contract.Result{Outcome: contract.Unknown, Source: contract.SourceScheme, Reason: reason}
}

// Final reports whether a provider's result can no longer change.
func Final(r contract.Result) bool {
	return r.Outcome == contract.Done || r.Outcome == contract.Rejected
}

// CorrelationID is the client correlation id of a payment's transfer: the same for every attempt.
func CorrelationID(transactionID string) string { return shape.ID(transactionID, "gsma-transfer") }

// Transfer is one payment to a wallet.
type Transfer struct {
	Provider              Wallets
	Engine                sendings.Engine
	Inbox                 Inbox // nil opens no exception for another amount
	Tenant, TransactionID string
}

// What is known of a transfer of which the provider has no trace.
var (
	// mayArrive is waited for like one that the provider has accepted.
	mayArrive       = gsma.Answer{Accepted: true, Result: unknown("the provider has no trace of the transfer, but a request without a response may still arrive")}
	rejectedEarlier = gsma.Answer{Result: rejected(contract.CodeOther, "the provider rejected the transfer")}
)

func unreadable(cause error) gsma.Answer {
	return gsma.Answer{Result: contract.Result{Outcome: contract.Unknown, Reason: "the intent record cannot be read: " + cause.Error()}}
}

// Log records the transfer's requests. The provider recognises a repeat by its correlation id, unless it rejected the first at once.
func (t Transfer) Log() sendings.Log {
	return sendings.Log{Engine: t.Engine, Channel: contract.ChannelGSMA, Tenant: t.Tenant, Payment: t.TransactionID, Repeatable: true}
}

// Send sends the transfer. A rejection is final: nothing is sent after it, and no earlier request can still be executed. After an
// error this request was not sent.
func (t Transfer) Send(ctx context.Context, instance int64, r gsma.TransferRequest) (gsma.Answer, error) {
	log := t.Log()
	number, err := log.Announce(ctx, instance)
	if errors.Is(err, sendings.ErrClosed) {
		return t.Query(ctx, ""), nil
	}
	if err != nil {
		return gsma.Answer{}, err
	}
	r.TransactionID, r.CorrelationID = t.TransactionID, CorrelationID(t.TransactionID)
	_, _ = t.Engine.Claim(ctx, t.sentKey(r.Amount), instance) // without it, the result is compared with the payment's amount
	answer, err := t.Provider.Transfer(ctx, r)
	if err != nil {
		return gsma.Answer{}, errors.Join(err, log.Void(ctx, number, instance))
	}
	if !answer.Declined {
		return t.checkAmount(ctx, answer), nil
	}
	if err := log.Refused(ctx, number, instance); err != nil {
		return unreadable(err), nil
	}
	return t.ifAllVoid(ctx, answer), nil
}

// Became returns what the provider says about the transfer. A success with another amount is an unknown outcome.
func (t Transfer) Became(ctx context.Context, serverCorrelationID string) gsma.Answer {
	return t.checkAmount(ctx, t.Provider.Became(ctx, CorrelationID(t.TransactionID), serverCorrelationID))
}

// Query returns the provider's result, or a rejection that the provider does not remember. None means that the transfer may be sent.
func (t Transfer) Query(ctx context.Context, serverCorrelationID string) gsma.Answer {
	answer := t.Became(ctx, serverCorrelationID)
	if answer.Outcome != contract.None {
		return answer
	}
	switch closed, err := t.Log().Closed(ctx); {
	case err != nil:
		return unreadable(err)
	case closed:
		return t.ifAllVoid(ctx, rejectedEarlier)
	}
	return answer
}

// Outcome is Query for a caller that will not send. None means that no request has arrived or is on its way.
func (t Transfer) Outcome(ctx context.Context) contract.Result {
	answer := t.Query(ctx, "")
	if answer.Outcome == contract.None {
		answer = t.ifAllVoid(ctx, answer)
	}
	return answer.Result
}

// ifAllVoid lets a result stand if no request can make it untrue.
func (t Transfer) ifAllVoid(ctx context.Context, answer gsma.Answer) gsma.Answer {
	switch void, err := t.Log().AllVoid(ctx); {
	case err != nil:
		return unreadable(err)
	case !void:
		return mayArrive
	}
	return answer
}
