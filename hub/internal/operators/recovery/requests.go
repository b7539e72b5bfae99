package recovery

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/records/refund"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/payment/public"
)

// recoverRequest brings back a request to pay or a refund. Its transfer, if it has one, is a payment of its own.
func (r *run) recoverRequest(ctx context.Context, t ops.Transfer) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	request, err := r.old.ReadRequest(ctx, t.InstanceKey)
	if err != nil {
		return err
	}
	terms := request.Terms
	if terms.Key.API == "" {
		r.noteLost(t, "the key of this request was not recorded")
		return nil
	}
	isOverScheme := terms.PayerRail != "" && terms.Kind == payment.KindRequest
	view, err := r.engine.Lookup(ctx, entry.KeyOf(terms))
	switch {
	case err == nil && isOverScheme: // Only the scheme can respond to it.
		if t.State == string(contract.RequestAccepted) && !view.Ended {
			r.noteLost(t, lostOverScheme)
		}
		return nil
	case err == nil:
		return r.keepOutcome(ctx, t, request, view)
	case !errors.Is(err, sdk.ErrNotFound):
		return err
	case isOverScheme && (!request.Ended || t.State != string(contract.RequestRejected)):
		// Its payment is found by the key of the request's instance, which a recreation would change.
		r.noteLost(t, lostOverScheme)
		return nil
	}
	once, err := r.requestRecreation(ctx, t.InstanceKey, request)
	if err != nil {
		return err
	}
	if _, _, err = r.engine.CreateOnce(ctx, once); err != nil {
		return err
	}
	r.Recreated++
	if terms.Kind != payment.KindRefund {
		return nil
	}
	if err := refund.ClaimKey(ctx, r.engine, once.Tenant, t.CorrelationID, once.Key); !errors.Is(err, sdk.ErrKeyReused) {
		return err
	}
	return nil // It has lost its caller's key to a concurrent refund.
}

const lostOverScheme = "this request went over a scheme, and its payer may have paid it"

// noteLost lists a request that cannot be recovered, unless the backup has it.
func (r *run) noteLost(t ops.Transfer, why string) {
	if t.StartedAt >= r.since.UnixMilli() {
		r.Released = append(r.Released, itemOf(t, errors.New(why)))
	}
}

// requestRecreation is the start of a request that the engine has lost. One that had ended only shows its results. Any other runs its
// flow again, because no store may know of the transfer that it has started. That transfer then gets its old id and references.
func (r *run) requestRecreation(ctx context.Context, instance int64, request journal.Request) (sdk.Once, error) {
	old, err := r.old.Instance(ctx, instance)
	if err != nil {
		return sdk.Once{}, err
	}
	variables, err := r.variablesOf(ctx, old)
	if err != nil {
		return sdk.Once{}, err
	}
	terms := request.Terms
	once := sdk.Once{OnceKey: entry.KeyOf(terms), BodyHash: terms.Key.BodyHash, ProcessID: flows.PaymentRecord, Variables: variables}
	if request.Ended || request.Payment() == nil {
		h := &request.History
		h.Original.EventID = cmp.Or(h.Original.EventID, public.EventID(terms.TransactionID, instance, h.Length, h.ChangedAt))
		once.Journal = journal.ReopenRequest(request)
		return once, nil
	}
	once.ProcessID, once.Journal = old.ProcessID, journal.RestartRequest(request)
	for _, name := range journal.RequestResults() {
		delete(variables, name)
	}
	return once, nil
}

// consentTTL lets a response wait for a request whose payer is still being looked up.
const consentTTL = 24 * time.Hour

// keepOutcome gives a request that the backup has open the outcome that its caller has learned. One that had timed out does so again by
// itself. An accepted one finds the transfer that has been recovered.
func (r *run) keepOutcome(ctx context.Context, t ops.Transfer, recorded journal.Request, view sdk.InstanceView) error {
	accepted, rejected := t.State == string(contract.RequestAccepted), t.State == string(contract.RequestRejected)
	isRefund := recorded.Terms.Kind == payment.KindRefund
	switch {
	case view.Ended, !accepted && !rejected:
		return nil
	case isRefund && rejected:
		if _, _, err := r.engine.AppendJournal(ctx, entry.Reject(view.Key, contract.Code(t.Details.Code), t.Reason)); err != nil {
			return err
		}
		return r.cancel(ctx, view)
	case isRefund, t.Details.Code == string(contract.CodeTimeout):
		return nil
	case recorded.Withdrawn && rejected:
		by := payment.Signal{By: recorded.WithdrawnBy}
		withdrawal := sdk.Append{Instance: view.Key, Name: journal.EntryWithdrawn, Variables: by, Unique: true}
		if _, _, err := r.engine.AppendJournal(ctx, withdrawal); err != nil {
			return err
		}
	}
	r.Updated++
	return r.engine.Publish(ctx, sdk.Message{
		Name: contract.MessagePayerConsent, CorrelationKey: t.TransactionID, TimeToLive: consentTTL,
		Variables: contract.ConsentMessage{Consent: contract.Consent{Accept: accepted}},
	})
}
