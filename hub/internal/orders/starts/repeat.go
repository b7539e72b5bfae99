package starts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/journal"
)

func (s *Service) serveRepeat(ctx context.Context, job sdk.Job[input]) sdk.Outcome[Output] {
	repeat, err := s.repeat(ctx, job.Variables.Journal.Owner, job.Variables.Request)
	if err != nil {
		return cmp.Or(incidentOf(job, err), failure[Output](err))
	}
	if repeat = s.awaitIfNew(ctx, repeat); !hasOutcome(repeat) {
		return s.keepWaiting(repeat)
	}
	return sdk.Done(Output{Started: resultOf(repeat)})
}

// series is the first collection of a series, as it was read.
type series struct {
	*Service
	first *payment.Payment
	view  sdk.InstanceView
}

func (s *Service) readSeries(ctx context.Context, owner int64) (series, error) {
	if owner == 0 {
		return series{}, incident("this process instance is no payment with legs, so it has no collection to repeat")
	}
	view, err := s.Client.LookupInstance(ctx, owner)
	return series{Service: s, first: journal.Read(view), view: view}, err
}

// repeat returns the payment of a request, and starts it unless it exists.
func (s *Service) repeat(ctx context.Context, owner int64, request []byte) (*payment.Payment, error) {
	var r contract.PaymentRepeatRequest
	if err := decode(request, &r); err != nil {
		return nil, err
	}
	if err := checkName(r.Name); err != nil {
		return nil, err
	}
	x, err := s.readSeries(ctx, owner)
	if err != nil {
		return nil, err
	}
	amount, err := x.amountOf(r)
	if err != nil {
		return nil, err
	}
	terms, content := x.first.Terms, []byte(amount.String())
	id := ID(terms.Owner(), "repeat\x00"+terms.TransactionID, r.Name)
	repeat, err := x.findRepeat(ctx, id)
	if errors.Is(err, sdk.ErrNotFound) {
		if err = x.submitRepeat(ctx, id, amount, content); err == nil {
			repeat, err = x.findRepeat(ctx, id)
		}
	} else if err == nil && !slices.Contains(x.first.Flow.Repeats, id) { // A restore has lost its reservation.
		err = x.append(ctx, id)
	}
	if errors.Is(err, sdk.ErrKeyReused) || err == nil && !bytes.Equal(repeat.Terms.Key.BodyHash, intake.Hash(content)) {
		return nil, OtherTerms(r.Name)
	}
	return repeat, err
}

func (x series) amountOf(r contract.PaymentRepeatRequest) (money.Amount, error) {
	ordered := x.first.Terms.Amount
	most, err := money.Parse(ordered.Value, ordered.Currency)
	if err != nil {
		return most, err
	}
	amount, err := money.Parse(cmp.Or(string(plain(r.Amount)), ordered.Value), ordered.Currency)
	switch {
	case err != nil:
		return amount, reject(contract.CodeInvalidRequest, "request.amount: %v", err)
	case amount.Minor > most.Minor:
		return amount, reject(contract.CodeLimitExceeded, "request.amount is %s, and the first collection was for %s", amount, most)
	}
	return amount, nil
}

func (x series) findRepeat(ctx context.Context, id string) (*payment.Payment, error) {
	since := func(context.Context, string) (time.Time, error) {
		return time.UnixMilli(x.first.History.AcceptedAt), nil
	}
	return x.find(ctx, authority{tenant: x.first.Terms.Owner(), api: journal.APICollection, since: since}, id)
}

func (x series) submitRepeat(ctx context.Context, id string, amount money.Amount, content []byte) error {
	reserve := func(context.Context) error { return nil } // An earlier delivery has done that.
	if !slices.Contains(x.first.Flow.Repeats, id) {
		if err := x.admit(ctx); err != nil {
			return err
		}
		reserve = func(ctx context.Context) error { return x.append(ctx, id) }
	}
	owner, known := x.Orders.Tenants.Get(x.first.Terms.Owner())
	if !known {
		return incident("the tenant %s is not configured at this hub any more", x.first.Terms.Owner())
	}
	var variables struct {
		CustomData json.RawMessage `json:"customData"`
	}
	if err := json.Unmarshal(x.view.Variables, &variables); err != nil {
		return err
	}
	return x.Orders.SubmitRepeat(ctx, intake.CollectionRepeat{
		Tenant: owner, ID: id, Content: content, First: x.first, CustomData: variables.CustomData, Amount: amount, Reserve: reserve,
	})
}

// admit returns an error unless every attempt so far has certainly collected nothing.
func (x series) admit(ctx context.Context) error {
	if rejection := payment.AdmitRepeat(x.first); rejection != nil {
		return (*RejectedError)(rejection)
	}
	if err := restored.CheckReservation(ctx, x.Client, time.UnixMilli(x.first.History.AcceptedAt)); err != nil {
		return err
	}
	// The settlement would verify a doubtful rejection, but it does not run beside this flow.
	switch stands, err := x.Orders.Rails.RejectionsStand(ctx, x.view.Key, x.first); {
	case err != nil:
		return err
	case !stands:
		return reject(contract.CodeNotAdmitted, "the rail no longer reports the collection as failed")
	}
	for _, id := range x.first.Flow.Repeats {
		switch earlier, err := x.findRepeat(ctx, id); {
		case errors.Is(err, sdk.ErrNotFound):
			return reject(contract.CodeNotAdmitted, "the repeat %s is reserved, and has not started", id)
		case err != nil:
			return err
		case !payment.FailedForNow(earlier):
			return reject(contract.CodeNotAdmitted, "the repeat %s has not failed for lack of funds or by expiry", id)
		case !payment.IsVoid(earlier):
			return fmt.Errorf("the rejection of the repeat %s is being verified", id)
		}
	}
	return nil
}

// append reserves a repeat. It fails if the journal has grown since it was read, and the next delivery decides again.
func (x series) append(ctx context.Context, id string) error {
	_, _, err := x.Client.AppendJournal(ctx, sdk.Append{
		Instance: x.view.Key, Name: payment.EntryRepeatReserved, Variables: payment.RepeatReservation{TransactionID: id},
		Sequence: x.first.History.Length + 1,
	})
	return err
}
