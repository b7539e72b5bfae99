package scheme

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Reader reads instances; *sdk.Client is one.
type Reader interface {
	Binder
	Lookup(ctx context.Context, key sdk.OnceKey) (sdk.InstanceView, error)
	LookupInstance(ctx context.Context, processInstanceKey int64) (sdk.InstanceView, error)
}

// Inbox translates a participant's callbacks into the messages of Payment Hub EE's flows. What belongs to none of their instances goes to
// the hub's inbox as it came.
type Inbox struct {
	box    shape.Inbox
	engine Reader
	now    func() time.Time
}

// NewInbox makes the inbox of a participant.
func NewInbox(box shape.Inbox, engine Reader, now func() time.Time) *Inbox {
	return &Inbox{box: box, engine: engine, now: now}
}

// raw hands on what a translated message was made of.
type raw struct {
	box     shape.Inbox
	message contract.Inbound
	receipt contract.Receipt
	sent    bool
}

// Receive hands a message on with what was received.
func (r *raw) Receive(ctx context.Context, in contract.Inbound) (contract.Receipt, error) {
	in.Raw, in.Facts = r.message.Raw, r.message.Facts
	if len(r.message.Aliases) > 0 {
		in.Aliases = r.message.Aliases
	}
	var err error
	r.receipt, err = r.box.Receive(ctx, in)
	r.sent = r.sent || err == nil
	return r.receipt, err
}

// Receive takes one callback.
func (b *Inbox) Receive(ctx context.Context, m contract.Inbound) (contract.Receipt, error) {
	var content struct {
		Answer contract.SchemeCallback `json:"answer"`
	}
	if err := json.Unmarshal(m.Variables, &content); err != nil {
		return contract.Receipt{}, err
	}
	id, ofTenant := strings.CutPrefix(m.Key, contract.SchemeKey(m.Tenant, ""))
	out := &raw{box: b.box, message: m}
	in := &mojaloop.Inbound{Inbox: out}
	var err error
	switch {
	case !ofTenant:
	case m.Name == contract.MessageParties:
		err = b.party(ctx, in, m, id, content.Answer.SchemeAnswer)
	case m.Name == contract.MessageQuotes:
		err = b.quote(ctx, in, m, id, content.Answer)
	case m.Name == contract.MessageTransfers:
		err = b.transfer(ctx, in, m, id, content.Answer.SchemeAnswer)
	}
	switch {
	case err != nil:
		return contract.Receipt{}, err
	case out.sent:
		return out.receipt, nil
	}
	return b.box.Receive(ctx, m)
}

// failure is the error of an answer; nil when it is none.
func failure(a contract.SchemeAnswer) *shape.ErrorInformation {
	if a.Outcome != contract.Rejected {
		return nil
	}
	e := shape.ErrorOf(a.SchemeCode, a.Reason)
	return &e
}

// party tells every instance that asked for a party lately and is not over.
func (b *Inbox) party(ctx context.Context, in *mojaloop.Inbound, m contract.Inbound, id string, a contract.SchemeAnswer) error {
	for _, at := range []time.Time{b.now().Add(-bucket), b.now()} {
		key := waitKey(m.Tenant, id, at)
		last, err := b.engine.Lookup(ctx, key)
		if errors.Is(err, sdk.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		waiting, err := b.engine.BindShared(ctx, key, last.Key) // binds nothing new: it says who shares the key
		if err != nil {
			return err
		}
		for _, instance := range waiting {
			v, err := b.engine.LookupInstance(ctx, instance)
			if err != nil {
				return err
			}
			var known struct {
				TransactionID string          `json:"transactionId"`
				Failed        json.RawMessage `json:"partyLookupFailed"`
			}
			if json.Unmarshal(v.Variables, &known) != nil || v.Ended || len(known.Failed) > 0 {
				continue // it is over, or has its answer
			}
			found := mojaloop.PartyFound{Tenant: m.Tenant, TransactionID: known.TransactionID, From: m.Source, FSP: a.FSP, Error: failure(a)}
			if err := in.PartyFound(ctx, found); err != nil {
				return err
			}
		}
	}
	return nil
}

// quote passes terms on as they came.
func (b *Inbox) quote(ctx context.Context, in *mojaloop.Inbound, m contract.Inbound, id string, a contract.SchemeCallback) error {
	answer := mojaloop.QuoteAnswered{Tenant: m.Tenant, QuoteID: id, From: m.Source, Error: failure(a.SchemeAnswer), Debit: a.Debit}
	if answer.Error == nil {
		var err error
		if answer.Quote, err = json.Marshal(fspiop.QuotesPut{
			TransferAmount: fspiop.Money{Amount: a.TransferAmount.Value, Currency: a.TransferAmount.Currency},
			Expiration:     a.Expiration, ILPPacket: a.ILPPacket, Condition: a.Condition,
		}); err != nil {
			return err
		}
	}
	return in.QuoteAnswered(ctx, answer)
}

// transfer passes on what ends a transfer of ours: COMMITTED with the fulfilment of the quote's condition, or an error that ends it. What
// only answers a question, or proves nothing, is no answer: the flow goes on asking.
func (b *Inbox) transfer(ctx context.Context, in *mojaloop.Inbound, m contract.Inbound, id string, a contract.SchemeAnswer) error {
	payer, err := b.engine.Lookup(ctx, sdk.OnceKey{Tenant: m.Tenant, API: "transfer", Key: id})
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return nil // no payment of ours: the hub's inbox knows what to do
	case err != nil:
		return err
	}
	var known struct {
		Quote shape.Text[fspiop.QuotesPut] `json:"payeeQuoteResponse"`
	}
	_ = json.Unmarshal(payer.Variables, &known) // without a quote nothing is proven
	answer := mojaloop.TransferAnswered{Tenant: m.Tenant, TransferID: id, From: m.Source, State: a.State}
	switch e := failure(a); {
	case e != nil && a.Final:
		answer.Error = e
	case e == nil && a.State == shape.StateAborted:
	case e == nil && a.State == shape.StateCommitted && a.Condition != "" && a.Condition == known.Quote.Value.Condition:
	default:
		return nil
	}
	return in.TransferAnswered(ctx, answer)
}
