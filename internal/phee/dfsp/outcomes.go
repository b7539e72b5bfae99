package dfsp

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

const (
	pollInterval = 250 * time.Millisecond
	// callerReserve is left of the context's time, for the release that may follow.
	callerReserve = 3 * time.Second
)

// Outcomes finds out what became of a payment's transfer, for callers that are about to release its hold. The scheme responds by
// a callback, which the inbox keeps under contract.APIUnclaimed. It is safe for concurrent use.
type Outcomes struct {
	participants mojaloop.Participants
	engine       mojaloop.Lookup
	apis         []string
	// queried has the time of the first query after a transfer's expiry, by contract.SchemeKey, because the wait for a response may
	// outlast one call. Losing it only starts the wait again.
	queried sync.Map
}

// NewOutcomes returns Outcomes for the payments that are started under apis. The participant of a tenant is nil if this node
// cannot reach its scheme.
func NewOutcomes(participants mojaloop.Participants, engine mojaloop.Lookup, apis ...string) *Outcomes {
	return &Outcomes{participants: participants, engine: engine, apis: apis}
}

// Query returns Done if the scheme committed the transfer, and None if the payment sent none over Mojaloop. It returns Rejected if
// the scheme aborted it, or accepted a query after its expiry and gave no final response in time. Anything else is Unknown.
func (o *Outcomes) Query(ctx context.Context, tenant, transactionID string) contract.Result {
	result, err := o.query(ctx, tenant, transactionID)
	if err != nil {
		return contract.Result{Outcome: contract.Unknown, Source: contract.SourceScheme, Reason: err.Error()}
	}
	o.queried.Delete(contract.SchemeKey(tenant, transactionID))
	return result
}

func (o *Outcomes) query(ctx context.Context, tenant, id string) (contract.Result, error) {
	p, participates := o.participants[tenant]
	if !participates {
		return contract.Result{Outcome: contract.None}, nil
	}
	t, sent, err := o.transfer(ctx, tenant, id)
	if err != nil || !sent {
		return contract.Result{Outcome: contract.None}, err
	}
	if final, err := o.received(ctx, tenant, id, t); err != nil || final.Outcome != "" {
		return final, err
	}
	if p == nil {
		return contract.Result{}, errors.New("this node cannot query the scheme: check the tenant's mojaloop settings")
	}
	expiry, err := mojaloop.PointInTime(t.Expiration)
	if err != nil {
		return contract.Result{}, err
	}
	since := p.Now()
	if err := p.SayTransferQuery(ctx, id, t.Payee.FSP); err != nil {
		return contract.Result{}, fmt.Errorf("query the scheme: %w", err)
	}
	expired := since.After(expiry.Add(seconds(cmp.Or(t.Grace, mojaloop.DefaultGrace))))
	if expired {
		first, _ := o.queried.LoadOrStore(contract.SchemeKey(tenant, id), since)
		since, _ = first.(time.Time)
	}
	for until := since.Add(seconds(cmp.Or(t.Timeout, mojaloop.DefaultTransferTimeout))); ; {
		select {
		case <-ctx.Done():
			return contract.Result{}, ctx.Err()
		case <-time.After(pollInterval):
		}
		if final, err := o.received(ctx, tenant, id, t); err != nil || final.Outcome != "" {
			return final, err
		}
		timedOut := p.Now().After(until)
		if timedOut && expired {
			return aborted("the transfer has expired, and the scheme has not reported a commit"), nil
		}
		if deadline, has := ctx.Deadline(); timedOut || has && time.Until(deadline) < callerReserve {
			return contract.Result{}, errors.New("the scheme has not yet reported the transfer's outcome")
		}
	}
}

// sentTransfer is what a payment's variables say about its transfer.
type sentTransfer struct {
	Hold   contract.Result `json:"hold"`
	Credit contract.Result `json:"credit"`
	Payee  struct {
		FSP string `json:"fspId"`
	} `json:"payeeLookup"`
	Terms      contract.Terms `json:"terms"`
	Expiration string         `json:"expiration"`
	Grace      float64        `json:"graceSeconds"`
	Timeout    float64        `json:"transferTimeout"`
	Quote      string         `json:"payeeQuoteResponse"` // of Payment Hub EE's flows, whose transfer expires with its quote
}

// transfer reads a payment's transfer. sent is false if the payment never got as far as to send one.
func (o *Outcomes) transfer(ctx context.Context, tenant, id string) (t sentTransfer, sent bool, err error) {
	for _, api := range o.apis {
		view, err := o.engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: api, Key: id})
		if errors.Is(err, sdk.ErrNotFound) || errors.Is(err, sdk.ErrNotSupported) {
			continue
		}
		if err != nil {
			return t, false, err
		}
		_ = json.Unmarshal(view.Variables, &t) // a custom flow may use some of these names for something else
		if t.Quote != "" && json.Unmarshal([]byte(t.Quote), &t.Terms) == nil {
			t.Expiration = t.Terms.Expiration
		}
		return t, t.Hold.Outcome == contract.Done && t.Terms.Condition != "" && t.Expiration != "", nil
	}
	return t, false, nil
}

// received returns the final response that the payment, the check of its hold or the inbox has; the zero value if there is none.
// A commit outranks an abort.
func (o *Outcomes) received(ctx context.Context, tenant, id string, t sentTransfer) (final contract.Result, err error) {
	lookup := func(api, key string) (sdk.InstanceView, bool) {
		view, failure := o.engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: api, Key: key})
		if !errors.Is(failure, sdk.ErrNotFound) {
			err = errors.Join(err, failure)
		}
		return view, failure == nil
	}
	unclaimed := func(key string) bool {
		_, found := lookup(contract.APIUnclaimed, key)
		return found
	}
	if t.Credit.Source == contract.SourceScheme && (t.Credit.Outcome == contract.Done || t.Credit.Outcome == contract.Rejected) {
		return t.Credit, nil
	}
	var check struct {
		Scheme contract.Result `json:"scheme"`
	}
	if view, found := lookup(contract.APIHoldCheck, contract.Key(id, contract.OpHold)); found {
		err = json.Unmarshal(view.Variables, &check)
	}
	checked := func(outcome contract.Outcome) bool {
		return check.Scheme.Source == contract.SourceScheme && check.Scheme.Outcome == outcome
	}
	switch {
	case checked(contract.Done), unclaimed(contract.CommittedKey(id, t.Terms.Condition)), unclaimed(contract.CommittedKey(id, "")):
		final = contract.Result{Outcome: contract.Done, Reference: id, Source: contract.SourceScheme}
	case checked(contract.Rejected), unclaimed(contract.AbortedKey(id)):
		final = aborted("the scheme aborted the transfer")
	}
	return final, err
}

func aborted(reason string) contract.Result {
	return contract.Result{Outcome: contract.Rejected, Code: contract.CodeOther, Source: contract.SourceScheme, Reason: reason}
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }
