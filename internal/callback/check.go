package callback

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Status is a payment as its caller may see it.
type Status struct {
	State  contract.State
	Ended  bool // nothing will happen any more, whatever the state
	Answer any  // what the caller would be answered now: a struct that becomes a JSON object
	// Since is when the payment was accepted, or later, when something came that changed it after its end.
	Since time.Time
}

// Payments reads the status of a payment by the namespace and key of its idempotency key. sdk.ErrNotFound when there is
// none.
type Payments interface {
	Status(ctx context.Context, tenant, api, key string) (Status, error)
}

// doubtAfter is how long a payment must be on its way before its caller hears that it is in doubt. Every payment is for a moment,
// while the second of two ledgers is asked.
const doubtAfter = 10 * time.Second

// variables are what the check reads of its instance: the question, and what was told before.
type variables struct {
	Request  contract.CallbackQuestion `json:"request"`
	Callback contract.CallbackOrder    `json:"callback"`
	News     contract.CallbackNews     `json:"news"`
	Told     string                    `json:"told"`
}

// last is the last event that the caller was told, or is being told.
func (v variables) last() Event { return Event{cmp.Or(v.News.EventID, v.Told), v.News.Number} }

// checked is the result of a check.
type checked = contract.Answer[contract.CallbackNews]

const maxChecks = 64

// Check serves contract.JobCallbackCheck with a single read for each job. [Await] notices a change sooner.
func Check(engine Engine, payments Payments, now func() time.Time) sdk.Handler {
	return checkHandler(engine, func(ctx context.Context, q contract.CallbackQuestion, last Event) sdk.Outcome[checked] {
		status, err := payments.Status(ctx, q.Tenant, q.API, q.Key)
		return outcomeOf(q.Key, last, status, err, now())
	})
}

// checkHandler finds the last event that the caller got, and has check look for the next one.
func checkHandler(engine Engine, check func(context.Context, contract.CallbackQuestion, Event) sdk.Outcome[checked]) sdk.Handler {
	return sdk.Handle(contract.JobCallbackCheck, func(ctx context.Context, job sdk.Job[variables]) sdk.Outcome[checked] {
		q, last := job.Variables.Request, job.Variables.last()
		if round := job.Variables.Callback.Round; round > 0 && last.ID == "" {
			before, over, err := told(ctx, engine, q.Tenant, roundKey(q.Key, round-1))
			switch {
			case err != nil:
				return sdk.Retryable[checked](err, 0)
			case !over: // it will see by itself what has changed
				return sdk.Done(checked{})
			}
			last = before
		}
		return check(ctx, q, last)
	}, sdk.MaxJobs(maxChecks))
}

var errNoPayment = errors.New("the payment to call back about is not known: its idempotency key has expired, " +
	"or the instance was started by hand")

// outcomeOf turns the result of a status read into that of a check.
func outcomeOf(transactionID string, last Event, status Status, err error, now time.Time) sdk.Outcome[checked] {
	switch {
	case errors.Is(err, sdk.ErrNotFound):
		return sdk.Fatal[checked](errNoPayment)
	case err != nil:
		return sdk.Retryable[checked](err, 0)
	}
	news, err := NewsOf(transactionID, last, status, now)
	if err != nil {
		return sdk.Fatal[checked](err)
	}
	return sdk.Done(checked{Result: news})
}

// told reads what an earlier round has told last, and whether it looks at the payment no more.
func told(ctx context.Context, engine Engine, tenant, key string) (last Event, over bool, err error) {
	view, err := engine.Lookup(ctx, sdk.OnceKey{Tenant: tenant, API: API, Key: key})
	if errors.Is(err, sdk.ErrNotFound) {
		return Event{}, true, nil
	}
	if err != nil {
		return Event{}, false, err
	}
	var v variables
	err = json.Unmarshal(view.Variables, &v)
	return v.last(), view.Ended || v.News.Final, err
}

// Event names one thing that the caller of a payment is told: that it came to a state.
type Event struct {
	ID     string // the same in every delivery; empty before the first event
	Number int    // from 1: the higher one is the newer one
}

// NewsOf says what there is to tell after the last event: the end, and once that a person or a policy has to decide.
func NewsOf(transactionID string, last Event, s Status, now time.Time) (contract.CallbackNews, error) {
	final := s.State.Final() || s.Ended
	doubt := s.State == contract.InDoubt && now.Sub(s.Since) >= doubtAfter
	if !final && !doubt || last.ID == EventID(transactionID, s.State, last.Number) {
		return contract.CallbackNews{Final: final, EventID: last.ID, Number: last.Number}, nil
	}
	next := Event{EventID(transactionID, s.State, last.Number+1), last.Number + 1}
	body, err := withEvent(s.Answer, next)
	return contract.CallbackNews{Tell: true, Final: final, EventID: next.ID, Number: next.Number, Body: body}, err
}

// EventID is the id of one event of a payment: that it came to a state, as the event with this number. A UUID of version 5.
func EventID(transactionID string, state contract.State, number int) string {
	name := "callback\x00" + transactionID + "\x00" + string(state)
	if number > 1 { // a payment may come to a state again
		name += "\x00" + strconv.Itoa(number)
	}
	return uuid.NewSHA1(uuid.Nil, []byte(name)).String()
}

// withEvent is the status answer with the event beside its fields.
func withEvent(answer any, e Event) (string, error) {
	text, err := json.Marshal(answer)
	if err != nil {
		return "", err
	}
	fields := map[string]json.RawMessage{}
	if err := json.Unmarshal(text, &fields); err != nil {
		return "", err
	}
	fields["eventId"] = json.RawMessage(`"` + e.ID + `"`)
	fields["eventNumber"] = json.RawMessage(strconv.Itoa(e.Number))
	text, err = json.Marshal(fields)
	return string(text), err
}
