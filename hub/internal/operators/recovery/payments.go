package recovery

import (
	"cmp"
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
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/archive"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/hub/internal/rules/velocity"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/claim"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

// ErrPaidSince fails the recovery of a payment whose restored flow has contradicted its record.
var ErrPaidSince = errors.New("it was ABORTED before the restore, and has been paid since")

// recoverPayments recovers the payments that changed after the backup, then the reservations of their refunds, and then the requests.
func (r *run) recoverPayments(ctx context.Context) error {
	var refunds, requests, started []ops.Transfer
	last := ops.Transfer{ChangedAt: r.period().From}
	for {
		page, err := r.old.TransfersChangedAfter(ctx, last.ChangedAt, last.InstanceKey, pageSize)
		if err != nil {
			return err
		}
		if len(page) == 0 {
			break
		}
		last = page[len(page)-1]
		for _, t := range page {
			if t.Request {
				requests = append(requests, t)
			}
		}
		page = slices.DeleteFunc(page, func(t ops.Transfer) bool { return t.Request })
		r.recoverAll(ctx, page)
		page = slices.DeleteFunc(page, func(t ops.Transfer) bool { return t.Payment.CheckAdjustable() != nil }) // They reserve nothing.
		for _, t := range page {
			if t.Payment.Terms.IsGranted() || len(t.Payment.Terms.Draws()) > 0 && !payment.IsVoid(t.Payment) {
				refunds = append(refunds, t)
			}
			if t.Payment.Terms.Start != nil {
				started = append(started, t)
			}
		}
		r.noteRows(page)
	}
	// Reservations come last, because their originals must be back. An original that is still missing then has expired.
	service := refund.New(r.engine, nil, archive.New(r.old, 0, time.Now), time.Now)
	for _, t := range started {
		r.countStart(ctx, t)
	}
	for _, t := range refunds {
		r.reserve(ctx, service, t)
	}
	if len(r.Failed) > 0 { // a refund's flow must not find more to refund than is left
		return ctx.Err()
	}
	for _, t := range requests {
		if err := r.recoverRequest(ctx, t); err != nil {
			r.Failed = append(r.Failed, itemOf(t, err))
		}
	}
	return ctx.Err()
}

func (r *run) recoverAll(ctx context.Context, page []ops.Transfer) {
	results, errs := make([]Result, len(page)), make([]error, len(page))
	var running sync.WaitGroup
	for i, t := range page {
		running.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, callTimeout)
			defer cancel()
			results[i], errs[i] = r.recoverer.Recover(ctx, t)
		})
	}
	running.Wait()
	for i, t := range page {
		if errs[i] != nil {
			r.Failed = append(r.Failed, itemOf(t, errs[i]))
			continue
		}
		if results[i].Unsettled != nil {
			r.Released = append(r.Released, itemOf(t, results[i].Unsettled))
		}
		switch results[i].Outcome {
		case Stopped:
			r.Recreated++
			r.Stopped = append(r.Stopped, itemOf(t, nil))
		case Recreated:
			r.Recreated++
		case Updated:
			r.Updated++
		case Unchanged:
			r.Unchanged++
		}
	}
}

func (r *run) reserve(ctx context.Context, service *refund.Service, t ops.Transfer) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	terms := t.Payment.Terms
	original := terms.ParentID()
	if original == "" {
		original = terms.Draws()[0].Of.ID
	}
	if slices.ContainsFunc(r.Failed, func(i Item) bool { return i.TransactionID == original }) {
		r.Failed = append(r.Failed, itemOf(t, errors.New("the payment that it draws on was not recovered")))
		return
	}
	appended, err := service.Restore(ctx, terms)
	// A debt can outlive the payment that it has drawn on. One from before the backup was not lost, so its retention has passed.
	if errors.Is(err, refund.ErrNoLegs) && t.StartedAt < r.period().From {
		return
	}
	if err != nil {
		r.Failed = append(r.Failed, itemOf(t, fmt.Errorf("reserve it in payment %s: %w", original, err)))
	} else if appended {
		r.Reservations++
	}
}

// countStart counts a start against its grant's limit. The payment's audit does so too, but a new start could come first.
func (r *run) countStart(ctx context.Context, t ops.Transfer) {
	original := *t.Payment
	if payment.WasStopped(&original) {
		return
	}
	if original.Restore != nil { // An earlier restore has recreated it, perhaps in a later period.
		original.History.AcceptedAt = cmp.Or(original.Restore.FirstAcceptedAt, original.History.AcceptedAt)
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if _, err := (starts.Counter{Engine: r.engine, Heads: &velocity.Heads{}}).Claim(ctx, &original); err != nil {
		r.Failed = append(r.Failed, itemOf(t, fmt.Errorf("count it against its grant: %w", err)))
	}
}

// replayer gives a payment its recorded legs and operations.
type replayer struct{ *run }

func (r replayer) Recover(ctx context.Context, t ops.Transfer) (Result, error) {
	if rejection := t.Payment.CheckAdjustable(); rejection != nil {
		return Result{}, errors.New(rejection.Reason)
	}
	outcome, err := r.replay(ctx, t)
	return Result{Outcome: outcome}, err
}

func (r replayer) replay(ctx context.Context, t ops.Transfer) (Outcome, error) {
	recorded := t.Payment
	if recorded.Unreadable != "" {
		return Unchanged, errors.New("its record is incomplete: " + recorded.Unreadable)
	}
	if recorded.Terms.Key.API == "" {
		return Unchanged, errors.New("its record has no idempotency key")
	}
	recorded.History.Original = recorded.History.Times(recorded.History.Final != "")
	result := Updated
	view, err := r.engine.Lookup(ctx, entry.KeyOf(recorded.Terms))
	if errors.Is(err, sdk.ErrNotFound) {
		if result = Recreated; payment.MarkLost(recorded) {
			result = Stopped
		}
		view.Instance, err = r.recreate(ctx, t)
	} else if err == nil {
		current := journal.Read(view)
		if rejection := current.CheckAdjustable(); rejection != nil {
			return Unchanged, errors.New("its key was used again, and " + rejection.Reason)
		}
		if isUpToDate(current, recorded) || hasRecordedEntries(view, t) {
			return Unchanged, r.bindKeys(ctx, t, view.Key)
		}
		// A record that was COMMITTED at first has overturned the success that the backup still has.
		wasOverturned := recorded.History.First == contract.Committed
		if current.History.Final == contract.Committed && payment.IsVoid(recorded) && !wasOverturned {
			if !payment.IsLateSuccess(current, recorded) {
				return Unchanged, ErrPaidSince
			}
			_, err := r.appendRecord(ctx, view.Key, recorded)
			return Updated, err
		}
	}
	if err == nil {
		err = r.bindKeys(ctx, t, view.Key)
	}
	if err != nil {
		return Unchanged, err
	}
	appended, err := r.appendRecord(ctx, view.Key, recorded)
	if err == nil && result == Updated && payment.WasStopped(recorded) {
		err = r.cancel(ctx, view)
	}
	if !appended && result == Updated {
		result = Unchanged
	}
	return result, err
}

func (r *run) appendRecord(ctx context.Context, instance int64, recorded *payment.Payment) (appended bool, err error) {
	// The name has the record's length, so that a longer record from another source still counts.
	name := fmt.Sprint(payment.SignalRecoveredOutcome, recorded.History.Length)
	_, appended, err = r.engine.AppendJournal(ctx, sdk.Append{
		Instance: instance, Name: name, Variables: payment.Signal{Recovered: recorded}, Signal: true, Unique: true,
	})
	return appended, err
}

// isUpToDate reports whether a payment has ended as it was recorded or has overtaken its record, and has all its returns.
func isUpToDate(current, recorded *payment.Payment) bool {
	lacks := func(r payment.Return) bool {
		known := payment.FindReturn(current, r)
		if known == nil {
			return true
		}
		isSettled := r.State == payment.ReturnBooked || r.MovedTo != ""
		return isSettled && known.State != r.State || len(r.Undone) > len(known.Undone) || r.IsByRail() && !known.IsByRail()
	}
	sameEnd := current.History.Final != "" && current.History.Final == recorded.History.Final
	// A late success must not use the reference of a credit again that was made and reversed.
	isForgotten := func(o *payment.Operation) bool {
		return o.State == payment.Done && current.Operation(o.Reference) == nil
	}
	if current.History.Final == contract.Aborted && slices.ContainsFunc(recorded.Operations, isForgotten) {
		return false
	}
	if current.History.Final == contract.Aborted && recorded.History.Unwanted && !current.History.Unwanted {
		return false
	}
	return (sameEnd || hasOvertaken(current, recorded)) && !slices.ContainsFunc(recorded.Returns, lacks)
}

// hasOvertaken reports whether a payment has committed since the restore, by the operations that its record shows under way. Their older
// states would open it again.
func hasOvertaken(current, recorded *payment.Payment) bool {
	if current.History.Final != contract.Committed || recorded.History.First != "" {
		return false
	}
	isNotDone := func(o *payment.Operation) bool {
		own := current.Operation(o.Reference)
		return own == nil || own.State != payment.Done
	}
	return len(recorded.Operations) > 0 && !slices.ContainsFunc(recorded.Operations, isNotDone)
}

// hasRecordedEntries reports whether the restored journal is the recorded one, or longer. The store may have been behind the archive.
func hasRecordedEntries(view sdk.InstanceView, t ops.Transfer) bool {
	length := int(t.Payment.History.Length)
	if view.Key != t.InstanceKey || len(view.Journal) < length {
		return false
	}
	isSameStart := view.Journal[0].At.UnixMilli() == t.Payment.History.AcceptedAt
	return isSameStart && view.Journal[length-1].At.UnixMilli() <= t.ChangedAt
}

// bindKeys brings back a payment's claims. It also lets a collection that has a new instance find its receipt, which a provider
// reports under the key of the old one.
func (r *run) bindKeys(ctx context.Context, t ops.Transfer, instance int64) error {
	if err := claim.Restore(ctx, r.engine, t.Payment, instance); err != nil {
		return err
	}
	terms := t.Payment.Terms
	if terms.Entrance == contract.EntranceChannel && terms.Kind != payment.KindRequest && !terms.IsRefund() {
		if err := HoldCallersKey(ctx, r.engine, r.old, entry.KeyOf(terms), terms.CorrelationID); err != nil {
			return err
		}
	}
	if terms.PayerRail == "" || terms.Received != "" || instance == t.InstanceKey {
		return nil
	}
	_, err := r.engine.BindShared(ctx, places.FormerAlias(terms.Owner(), t.InstanceKey), instance)
	return err
}

// HoldCallersKey reserves a caller's key again for a payment whose channel has chosen its id. It does nothing if the id derives from
// the key. The channel would otherwise pay a repeated request under a new id.
func HoldCallersKey(ctx context.Context, engine *sdk.Client, old *ops.Store, paid sdk.OnceKey, callersKey string) error {
	first := journal.TransactionID(paid.Tenant, paid.API, callersKey)
	if callersKey == "" || first == paid.Key {
		return nil
	}
	if use, err := archive.New(old, 0, time.Now).LatestUse(ctx, first); err != nil || use.ID != "" { // The key was reused after it expired.
		return err
	}
	err := intake.HoldKey(ctx, engine, first, paid)
	if errors.Is(err, sdk.ErrKeyReused) { // A payment has the key, which is all that a repeat needs.
		return nil
	}
	return err
}

// recreate starts a payment that the engine has lost. It keeps the caller's data, which a credit that is still to be sent may need.
func (r *run) recreate(ctx context.Context, t ops.Transfer) (sdk.Instance, error) {
	variables := StartVariables(t, t.Payment.Terms)
	filter := ops.VariableFilter{InstanceKey: t.InstanceKey, ScopeKey: t.InstanceKey, Name: "customData"}
	err := eachItem(ctx, r.old.Variables, filter, func(v ops.Variable) error {
		variables[v.Name] = v.Value
		return nil
	})
	if err != nil {
		return sdk.Instance{}, err
	}
	instance, _, err := r.engine.CreateOnce(ctx, recreation(t, variables))
	return instance, err
}

// recreation is the start of such a payment.
func recreation(t ops.Transfer, variables map[string]any) sdk.Once {
	terms := payment.RecreationTerms(t.Payment)
	terms.OriginalTimes = t.Payment.History.Original
	if terms.PayerRail != "" || terms.PayeeRail != "" {
		// The store does not keep the old token, so the executor polls for operations that had it.
		terms.CallbackToken = payment.CallbackToken(rand.Text())
	}
	return sdk.Once{
		OnceKey: entry.KeyOf(terms), BodyHash: terms.Key.BodyHash, ProcessID: flows.PaymentRecord, Variables: variables,
		Journal: journal.Open(terms), Calls: terms.Targets(),
	}
}

// StartVariables are those by which the operations store lists a recreated payment.
func StartVariables(t ops.Transfer, terms payment.Terms) map[string]any {
	d := t.Details
	return map[string]any{
		contract.VarTransactionID: terms.TransactionID, contract.VarTenant: terms.Owner(), contract.VarPayeeTenant: terms.PayeeTenant,
		contract.VarPayer: terms.Payer, contract.VarPayee: terms.Payee, contract.VarAmount: terms.Amount, contract.VarRefundOf: terms.RefundOf,
		"clientCorrelationId": terms.CorrelationID, "clientRefId": t.ClientRef, "note": d.Note, "scenario": d.Scenario,
		"initiator": d.Initiator, "initiatorType": d.InitiatorType, "batchId": d.BatchID, contract.VarBatchRow: d.BatchRow,
		"X-Registering-Institution-ID": d.Institution,
	}
}
