// Package recovery brings the payments and refunds that were made after a backup into a restored engine.
//
// Its source is an operations store from before the restore. A payment that the engine lacks is recreated under its idempotency key, with
// a flow that ends at once, so only the settlement runs. Each payment then gets its recorded legs and operations as a signal, and the
// executor queries the places before it acts. Every step is idempotent, so a run can be repeated.
package recovery

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/payments/archive"
	"github.com/payhub/payhub/hub/internal/payments/refund"
	"github.com/payhub/payhub/hub/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

const (
	// margin covers the partitions' different checkpoint times, and clock skew. A payment that the backup has is left as it is.
	margin = 10 * time.Minute
	// pageSize payments are recovered concurrently.
	pageSize    = 64
	callTimeout = 30 * time.Second
)

// Engine is what a recovery needs of the engine; *sdk.Client is one.
type Engine interface {
	refund.Engine
	AppendJournal(ctx context.Context, entry sdk.Append) (variables []byte, appended bool, err error)
}

// Report is the outcome of a run.
type Report struct {
	// Recreated payments were missing in the engine, Updated ones were behind their record, and Unchanged ones needed nothing.
	Recreated int `json:"recreated"`
	Updated   int `json:"updated"`
	Unchanged int `json:"unchanged"`
	// Reservations counts the refunds that were reserved again.
	Reservations int `json:"reservations"`
	// Released are the payments of released flows, which have no recorded legs.
	Released []Item `json:"released"`
	// Failed are the payments with legs that could not be recovered.
	Failed []Item `json:"failed"`
}

// Item is a payment that needs an operator, with its recorded state.
type Item struct {
	TransactionID string `json:"transactionId"`
	Tenant        string `json:"tenantId"`
	CorrelationID string `json:"clientCorrelationId"`
	Amount        string `json:"amount"`
	Currency      string `json:"currency"`
	State         string `json:"state"`
	Error         string `json:"error,omitempty"`
}

func itemOf(t ops.Transfer, err error) Item {
	item := Item{
		TransactionID: t.TransactionID, Tenant: payment.Terms{Tenant: t.Tenant, PayeeTenant: t.PayeeTenant}.Owner(),
		CorrelationID: t.CorrelationID, Amount: t.Amount, Currency: t.Currency, State: t.State,
	}
	if err != nil {
		item.Error = err.Error()
	}
	return item
}

// Run recovers the payments of an old store that changed after a backup was taken. The error is that of the store or of ctx.
func Run(ctx context.Context, engine Engine, old *ops.Store, backupTime time.Time) (Report, error) {
	report := Report{Released: []Item{}, Failed: []Item{}}
	var refunds []ops.Transfer
	last := ops.Transfer{ChangedAt: backupTime.Add(-margin).UnixMilli()}
	for {
		page, err := ops.TransfersChangedAfter(ctx, old, last.ChangedAt, last.InstanceKey, pageSize)
		if err != nil {
			return report, err
		}
		if len(page) == 0 {
			break
		}
		last = page[len(page)-1]
		for _, t := range page {
			switch {
			case t.Payment == nil && !t.Request && t.ChangedAt >= backupTime.UnixMilli():
				report.Released = append(report.Released, itemOf(t, nil))
			case t.Payment != nil && t.Payment.Terms.Refund != nil && !void(t.Payment):
				refunds = append(refunds, t)
			}
		}
		report.recoverAll(ctx, engine, slices.DeleteFunc(page, func(t ops.Transfer) bool { return t.Payment == nil }))
	}
	// Reservations come last, because their originals must be back. An original that is still missing then has expired.
	service := refund.New(engine, nil, archive.New(old, 0, time.Now), time.Now)
	for _, t := range refunds {
		report.reserve(ctx, service, t)
	}
	return report, ctx.Err()
}

func void(p *payment.Payment) bool { return p.History.Final == contract.Aborted && p.Closed() }

type outcome int

const (
	unchanged outcome = iota
	updated
	recreated
)

func (r *Report) recoverAll(ctx context.Context, engine Engine, page []ops.Transfer) {
	outcomes, errs := make([]outcome, len(page)), make([]error, len(page))
	var running sync.WaitGroup
	for i, t := range page {
		running.Go(func() { outcomes[i], errs[i] = recoverPayment(ctx, engine, t) })
	}
	running.Wait()
	for i, t := range page {
		switch {
		case errs[i] != nil:
			r.Failed = append(r.Failed, itemOf(t, errs[i]))
		case outcomes[i] == recreated:
			r.Recreated++
		case outcomes[i] == updated:
			r.Updated++
		default:
			r.Unchanged++
		}
	}
}

func (r *Report) reserve(ctx context.Context, service *refund.Service, t ops.Transfer) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	terms := t.Payment.Terms
	if slices.ContainsFunc(r.Failed, func(i Item) bool { return i.TransactionID == terms.RefundOf }) {
		r.Failed = append(r.Failed, itemOf(t, errors.New("the payment that it refunds was not recovered")))
		return
	}
	appended, err := service.Restore(ctx, terms)
	if err != nil {
		r.Failed = append(r.Failed, itemOf(t, fmt.Errorf("reserve it in payment %s: %w", terms.RefundOf, err)))
	} else if appended {
		r.Reservations++
	}
}

func recoverPayment(ctx context.Context, engine Engine, t ops.Transfer) (outcome, error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	recorded := t.Payment
	if recorded.Unreadable != "" {
		return unchanged, errors.New("its record is incomplete: " + recorded.Unreadable)
	}
	if recorded.Terms.Key.API == "" {
		return unchanged, errors.New("its record has no idempotency key")
	}
	result := updated
	view, err := engine.Lookup(ctx, journal.KeyOf(recorded.Terms))
	if errors.Is(err, sdk.ErrNotFound) {
		result = recreated
		view.Instance, _, err = engine.CreateOnce(ctx, recreation(t))
	} else if err == nil {
		current := journal.WithLegs(view)
		if current == nil {
			return unchanged, errors.New("its key was used again for a payment of a released flow")
		}
		if current.History.Final != "" && current.History.Final == recorded.History.Final {
			return unchanged, nil
		}
	}
	if err != nil {
		return unchanged, err
	}
	// The name has the record's length, so that a longer record from another source still counts.
	name := fmt.Sprint(payment.SignalRecovered, " ", recorded.History.Length)
	_, appended, err := engine.AppendJournal(ctx, sdk.Append{
		Instance: view.Key, Name: name, Variables: payment.Signal{Recovered: recorded}, Signal: true, Unique: true,
	})
	if !appended && result == updated {
		result = unchanged
	}
	return result, err
}

// recreation is the start of a payment that the engine has lost.
func recreation(t ops.Transfer) sdk.Once {
	terms, d := t.Payment.Terms, t.Details
	// The settlement starts before the signal arrives, and must not complete the payment without its fees and splits.
	terms.Legs = t.Payment.Legs
	if terms.PayerRail != "" || terms.PayeeRail != "" {
		// The store does not keep the old token, so the executor polls for operations that had it.
		terms.CallbackToken = payment.CallbackToken(rand.Text())
	}
	variables := map[string]any{
		contract.VarTransactionID: terms.TransactionID, contract.VarTenant: terms.Owner(), contract.VarPayeeTenant: terms.PayeeTenant,
		contract.VarPayer: terms.Payer, contract.VarPayee: terms.Payee, contract.VarAmount: terms.Amount, contract.VarRefundOf: terms.RefundOf,
		"clientCorrelationId": terms.CorrelationID, "clientRefId": t.ClientRef, "note": d.Note, "scenario": d.Scenario,
		"initiator": d.Initiator, "initiatorType": d.InitiatorType, "batchId": d.BatchID, contract.VarBatchRow: d.BatchRow,
		"X-Registering-Institution-ID": d.Institution,
	}
	return sdk.Once{
		OnceKey: journal.KeyOf(terms), BodyHash: terms.Key.BodyHash, ProcessID: flows.PaymentRecord, Variables: variables,
		Journal: journal.Open(terms), Calls: terms.Targets(),
	}
}
