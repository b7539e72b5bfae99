package backoffice

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

// paymentRecord is the response of GET /api/v1/transfers/{id}/record.
type paymentRecord struct {
	Refunds []recordedRefund `json:"refunds"`
	// Refunded is the sum of the COMMITTED refunds, and Refundable the most that a new refund may return. Each is empty if it is zero.
	Refunded   string `json:"refunded,omitempty"`
	Refundable string `json:"refundable,omitempty"`
	// PartialRefunds is true for every payment. Released clients read it.
	PartialRefunds bool               `json:"partialRefunds"`
	Callbacks      []recordedCallback `json:"callbacks"`
	Journal        []sdk.JournalEntry `json:"journal"`
	// JournalExpired is true after the engine's retention. Operations then has what the store has kept of the journal.
	JournalExpired bool                 `json:"journalExpired,omitempty"`
	Operations     []*payment.Operation `json:"operations,omitempty"`
	// Incomplete is true if callbacks or journal entries may be missing: the engine could not be read, or they are another tenant's.
	Incomplete bool `json:"incomplete,omitempty"`
}

// recordedRefund has the state of the refund's transfer, or RECEIVED before that starts.
type recordedRefund struct {
	TransactionID string         `json:"transactionId"`
	Amount        string         `json:"amount"`
	State         contract.State `json:"state"`
	Reason        string         `json:"reason,omitempty"`
	StartedAt     int64          `json:"startedAt"`

	Summary *ops.TransferSummary `json:"summary"`
	// ReturnedFees are the payment's fees that the refund gives back. Amount does not have them.
	ReturnedFees []returnedFee `json:"returnedFees,omitempty"`
}

type returnedFee struct {
	Bearer payment.Bearer `json:"bearer"`
	contract.Amount
}

// recordedCallback is one instance of callback-delivery. A status change after the payment's end starts another one.
type recordedCallback struct {
	InstanceKey int64             `json:"processInstanceKey,string"`
	URL         string            `json:"url"`
	State       string            `json:"state"`
	Attempts    []callbackAttempt `json:"attempts"`
}

type callbackAttempt struct {
	At        int64  `json:"at"`
	Delivered bool   `json:"delivered"`
	Error     string `json:"error,omitempty"`
}

const (
	// maxRefunds is the largest page of the store.
	maxRefunds = 1000
	// recordTimeout bounds the engine lookups, so that the refunds are still returned while a partition has no leader.
	recordTimeout = 3 * time.Second
	// deliverElement is the task of callback-delivery that sends the request.
	deliverElement = "deliver"
)

var errOtherTenant = errors.New("the callbacks belong to another tenant")

// showRecord serves GET /api/v1/transfers/{id}/record. It goes through showTransfer, so that both have the same access rules.
func (a *transferAPI) showRecord(r *request) (any, error) {
	shown, err := a.showTransfer(r)
	if err != nil {
		return nil, err
	}
	detail := shown.(TransferDetail)
	t := detail.Transfer
	record := paymentRecord{Refunds: []recordedRefund{}, Callbacks: []recordedCallback{}, Journal: []sdk.JournalEntry{}}
	if !t.Request {
		if record.Refunds, err = refundsOf(r.Context(), a.store, t); err != nil {
			return nil, err
		}
		record.PartialRefunds = true
		if err := a.addBalance(r.Context(), &record, t); err != nil {
			return nil, err
		}
	}
	// The engine applies no tenant scope, so it is read only if the store shows the payment's instance to this caller.
	if record.Incomplete = len(detail.Instances) == 0; record.Incomplete {
		return record, nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), recordTimeout)
	defer cancel()
	view, err := a.engine.LookupInstance(ctx, t.InstanceKey)
	if action.IsGone(err) && t.HasJournal() {
		record.JournalExpired, record.Operations = true, t.Payment.Operations
	}
	if err == nil || action.IsGone(err) {
		record.Journal = append(record.Journal, view.Journal...)
		if action.CheckTenant(ctx, "") != nil {
			hideHookResults(record.Journal)
			record.Journal = withoutOthersProducts(ctx, journal.Read(view), record.Journal)
		}
		record.Callbacks, err = a.callbacksOf(ctx, t)
	}
	if record.Incomplete = err != nil; record.Incomplete && !errors.Is(err, errOtherTenant) {
		a.log.Warn("the journal and callbacks of a payment could not be read", "error", err)
	}
	return record, nil
}

// hideHookResults removes the input of the step that applies the hooks. It has the results of both tenants' hooks, so it is neither's.
func hideHookResults(entries []sdk.JournalEntry) {
	for i := range entries {
		if entries[i].Name == string(contract.StepHooks) {
			entries[i].Variables = nil
		}
	}
}

// refundsOf lists the refunds of a payment, oldest first. It reads the store, which has them after the engine's retention too.
func refundsOf(ctx context.Context, store *ops.Store, t ops.Transfer) ([]recordedRefund, error) {
	filter := ops.TransferFilter{Requests: true, Reference: t.TransactionID}
	requests, err := store.Transfers(ctx, filter, ops.Page{Limit: maxRefunds, Ascending: true})
	if err != nil {
		return nil, err
	}
	refunds := []recordedRefund{}
	for _, request := range requests.Items {
		if request.Details.Original != t.TransactionID || request.Tenant != t.PayeeTenant { // only the payee's tenant can refund
			continue
		}
		refund := recordedRefund{
			TransactionID: request.TransactionID, Amount: cmp.Or(request.Amount, t.Amount), State: contract.Received,
			Reason: request.Reason, StartedAt: request.StartedAt, Summary: request.Details.Summary,
		}
		if request.State == string(contract.RequestRejected) {
			refund.State = contract.Aborted
		} else if request.Details.TransferID != "" {
			transfer, err := store.Transfer(ctx, request.Details.TransferID)
			if err == nil {
				refund.State, refund.Reason, refund.Summary = contract.State(transfer.State), transfer.Reason, transfer.Details.Summary
				refund.ReturnedFees = returnedFees(t.Payment, transfer.Payment)
			} else if !errors.Is(err, ops.ErrNotFound) {
				return nil, err
			}
		}
		refunds = append(refunds, refund)
	}
	return refunds, nil
}

// returnedFees lists the fees of a payment that a refund reverses.
func returnedFees(original, refund *payment.Payment) (fees []returnedFee) {
	if refund == nil || refund.Terms.Refund == nil {
		return nil
	}
	for _, l := range original.Legs {
		if minor := refund.Terms.Refund.Parts[l.ID]; l.Bearer != "" && minor > 0 {
			fees = append(fees, returnedFee{l.Bearer, payment.Wire(money.Amount{Minor: minor, Currency: l.Amount.Currency})})
		}
	}
	return fees
}

func unlessZero(amount money.Amount) string {
	if !amount.IsPositive() {
		return ""
	}
	return amount.Decimal()
}

// callbacksOf lists the callbacks that the caller of a payment or request asked for. After an error it returns those read so far.
func (a *transferAPI) callbacksOf(ctx context.Context, t ops.Transfer) ([]recordedCallback, error) {
	caller := t.Tenant
	if t.Request && t.Details.Original == "" { // a request to pay comes from the payee
		caller = t.PayeeTenant
	}
	callbacks := []recordedCallback{}
	if caller == "" { // an incoming scheme payment
		return callbacks, nil
	}
	if action.CheckTenant(ctx, caller) != nil {
		return callbacks, errOtherTenant
	}
	// The store assigns callback instances to no tenant. These are found under the caller's own key, so the check above covers them.
	unscoped, cancel := context.WithTimeout(context.Background(), recordTimeout)
	defer cancel()
	for {
		view, err := a.engine.Lookup(ctx, callback.Once("", caller, contract.CallbackOrder{TransactionID: t.TransactionID, Round: len(callbacks)}).OnceKey)
		if action.IsGone(err) {
			return callbacks, nil
		}
		if err != nil {
			return callbacks, err
		}
		history, err := a.store.History(unscoped, view.Key)
		if err != nil {
			return callbacks, err
		}
		callbacks = append(callbacks, callbackOf(view, history))
	}
}

func callbackOf(view sdk.InstanceView, history []ops.Event) recordedCallback {
	c := recordedCallback{InstanceKey: view.Key, State: "PENDING", Attempts: []callbackAttempt{}}
	var start contract.CallbackStart
	_ = json.Unmarshal(view.Variables, &start) // the URL stays empty if a custom flow has replaced the variable
	if u, err := url.Parse(start.Callback.URL); err == nil {
		u.User, u.RawQuery = nil, "" // either may hold a secret
		c.URL = u.String()
	}
	for _, e := range history {
		if e.ElementID == deliverElement && (e.Kind == ops.Left || e.Kind == ops.Failed) {
			attempt := callbackAttempt{At: e.At, Delivered: e.Kind == ops.Left}
			_ = json.Unmarshal(e.Value, &attempt.Error) // only a failure has a value
			c.Attempts = append(c.Attempts, attempt)
		}
	}
	switch {
	case view.Completed:
		c.State = "DELIVERED"
	case view.Ended:
		c.State = "CANCELLED"
	case view.Stuck:
		c.State = "FAILED"
	case len(c.Attempts) > 0 && !c.Attempts[len(c.Attempts)-1].Delivered:
		c.State = "RETRYING"
	}
	return c
}
