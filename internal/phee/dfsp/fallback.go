package dfsp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/phee/current"
	"github.com/payhub/payhub/internal/phee/late"
	"github.com/payhub/payhub/internal/phee/observer"
)

// Fallback implements [mojaloop.Fallback].
type Fallback struct{}

// Journal returns that of an incoming transfer.
func (Fallback) Journal(t payment.Terms) *sdk.Journal {
	return observer.Terms{
		TransactionID: t.TransactionID, PayeeTenant: t.PayeeTenant, Payer: t.Payer, Payee: t.Payee, Amount: t.Amount, Incoming: true,
	}.Journal()
}

// StopQuote rejects a quote while the rail is paused. A flow without legs cannot wait for the rail, and the quote is its last
// step before it holds money. The quote for a one-time password holds none.
func (Fallback) StopQuote(ctx context.Context, p *mojaloop.Participant, job sdk.JobInfo) (why contract.Result, stops bool) {
	why = contract.Result{
		Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.SourceScheme, Reason: "the rail mojaloop is paused",
	}
	return why, job.ProcessID != flows.MojaloopAuthorization && p.Paused != nil && p.Paused(ctx)
}

// QuotedAmount reads the amount from the payment's terms, or from its request if the fees come on top.
func (Fallback) QuotedAmount(view sdk.InstanceView) (amount contract.Amount, feesOnTop, isOpen bool) {
	var v struct {
		ChannelRequest json.RawMessage `json:"channelRequest"`
		Exchange       any             `json:"exchange"`
		HookFee        any             `json:"hookFee"` // was computed from the amount before the quote
	}
	_ = json.Unmarshal(view.Variables, &v) // a custom flow may have none of them
	p, request := observer.Of(view), mojaloop.ReadChannelRequest(v.ChannelRequest)
	amount, feesOnTop = p.Terms.Amount, request.AmountType == "RECEIVE"
	if feesOnTop { // without a journal, the terms are variables, and the first response has changed the amount
		amount = cmp.Or(request.Amount, amount)
	}
	isFixed := v.Exchange != nil || feesOnTop && (v.HookFee != nil || p.Length > 0 && !p.Terms.FeesOnTop)
	return amount, feesOnTop, !isFixed
}

// IsRepeat reports whether a callback only confirms an incoming transfer that we credited, and nothing waits for it.
// Anything that disagrees, or that cannot be checked now, goes to the inbox.
func (Fallback) IsRepeat(ctx context.Context, engine mojaloop.Lookup, tenant, id string, answer contract.SchemeAnswer) bool {
	if answer.State != fspiop.StateCommitted || answer.Condition == "" {
		return false
	}
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APISchemeTransfers, Key: id})
	var t struct {
		Body   fspiop.TransfersPost `json:"body"`
		Credit contract.Result      `json:"credit"`
		State  string               `json:"transferState"`
	}
	if err != nil || json.Unmarshal(view.Variables, &t) != nil {
		return false
	}
	if t.State != fspiop.StateCommitted || t.Credit.Outcome != contract.Done || t.Body.Condition != answer.Condition {
		return false
	}
	_, err = engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: contract.APISchemeQueries, Key: id})
	return errors.Is(err, sdk.ErrNotFound) // otherwise the exception queue may be waiting for it
}

// Notify publishes the state of a bulk's transfer as the message that its flow waits for.
func (Fallback) Notify(ctx context.Context, engine mojaloop.JobEngine, news contract.BulkNews, one contract.BulkTransferState) error {
	return engine.Publish(ctx, sdk.Message{
		Name: contract.MessageTransfers, CorrelationKey: contract.SchemeKey(news.Tenant, one.TransferID),
		TimeToLive: mojaloop.CallbackTTL * time.Second, ID: news.BulkID + " " + one.TransferID + " " + one.State,
		Variables: map[string]contract.SchemeAnswer{contract.VarAnswer: {Outcome: contract.Done, Source: news.Source, State: one.State}},
	})
}

// State includes a late success, and the release of a hold.
func (Fallback) State(ctx context.Context, engine mojaloop.Lookup, key sdk.OnceKey, v sdk.InstanceView) (contract.State, time.Time, error) {
	status, err := current.Status(ctx, engine, key.Tenant, key.Key, v)
	if status.Since.IsZero() {
		return status.State, v.EndedAt, err
	}
	return status.State, status.SettledAt, err
}

// Attempts counts a transfer that the scheme has taken back as ABORTED.
func (Fallback) Attempts(ctx context.Context, engine mojaloop.Lookup, tenant, id string) (holder int64, next sdk.OnceKey, err error) {
	last, next, err := late.LastAttempt(ctx, engine, tenant, id)
	if errors.Is(err, sdk.ErrNotFound) || err == nil && last.State == contract.Aborted {
		return 0, next, nil
	}
	return last.Instance, next, err
}
