package mojaloop

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// lease is for how long a job belongs to a worker that is gone: far below the 30 s after which flows stop waiting.
const lease = 8 * time.Second

// backoff is between attempts: the other side's patience is counted in seconds.
var backoff = sdk.Backoff{Min: 300 * time.Millisecond, Max: 10 * time.Second, Factor: 2}

// Lookup reads instances by the key that they were created once with.
type Lookup interface {
	Lookup(context.Context, sdk.OnceKey) (sdk.InstanceView, error)
}

// Keys finds instances by business keys, and makes further keys lead to them.
type Keys interface {
	Lookup
	Bind(ctx context.Context, key sdk.OnceKey, processInstanceKey int64) error
}

// Creator also starts instances under such keys.
type Creator interface {
	Keys
	CreateOnce(ctx context.Context, once sdk.Once) (i sdk.Instance, created bool, err error)
}

// JobEngine is what the jobs need of the engine.
type JobEngine interface {
	Creator
	Publish(ctx context.Context, m sdk.Message) error
}

// Handlers serves the participants' job types, with further ones that [Serve] has made.
func Handlers(all Participants, engine JobEngine, further ...sdk.Handler) []sdk.Handler {
	handlers := []sdk.Handler{
		partyRequest(all, engine), partyRegister(all), partyRemove(all), partyHolder(all), partiesRegister(all),
		quoteRequest(all, engine), partyAnswer(all), quoteAnswer(all), requestAnswer(all), errorAnswer(all),
		requestSend(all, engine), requestQuery(all), bulkAnswer(all, engine), bulkQuery(all), bulkTell(all, engine),
		otpSend(all, engine), authorizationAsk(all), authorizationAnswer(all), transactionQuery(all, engine),
	}
	handlers = append(handlers, further...)
	for i, h := range handlers {
		handlers[i] = h.With(all.reads()...)
	}
	return handlers
}

// answer is what the jobs write.
type answer struct {
	Result contract.SchemeResult `json:"result"`
}

// task is one job of one participant.
type task struct {
	*Participant
	job sdk.JobInfo
}

// serve makes the handler of a job type. Everything that is sent here may be sent twice with the same effect, as the API wants it
// of ids (§9.4), so a message whose delivery is not known is simply sent again; the last attempt answers what is known then, and the
// flow goes on asking.
func serve[In any](all Participants, jobType string, tenant func(In) string,
	do func(context.Context, task, In) sdk.Outcome[answer],
) sdk.Handler {
	return serveReading(all, jobType, func(v contract.Request[In]) In { return v.Request }, tenant, do)
}

// serveReading is serve for a job that reads more variables than request.
func serveReading[Variables, In any](all Participants, jobType string, read func(Variables) In, tenant func(In) string,
	do func(context.Context, task, In) sdk.Outcome[answer],
) sdk.Handler {
	return Serve(all, jobType, func(v Variables) string { return tenant(read(v)) },
		func(ctx context.Context, p *Participant, job sdk.Job[Variables]) sdk.Outcome[answer] {
			return do(ctx, task{p, job.JobInfo}, read(job.Variables))
		})
}

// Serve makes a handler that gives each job to the participant of its tenant.
func Serve[In, Out any](all Participants, jobType string, tenant func(In) string,
	do func(context.Context, *Participant, sdk.Job[In]) sdk.Outcome[Out],
) sdk.Handler {
	how := sdk.Handling[In, Out]{Calls: tenant}
	how.Do = func(ctx context.Context, job sdk.Job[In]) sdk.Outcome[Out] {
		p, known := all[tenant(job.Variables)]
		if !known {
			return sdk.Fatal[Out](fmt.Errorf("tenant %q is not a Mojaloop participant: check hub.tenants", tenant(job.Variables)))
		}
		return do(ctx, p, job)
	}
	return sdk.HandleWith(jobType, how, sdk.Lease(lease), sdk.Urgent(), sdk.RetryBackoff(backoff), sdk.MaxJobs(128))
}

// deliver sends a message and answers the job; result is what the job answers beside what became of the message.
func (t task) deliver(ctx context.Context, m message, result contract.SchemeResult) sdk.Outcome[answer] {
	what, err := t.send(ctx, m)
	return t.said(what, err, result)
}

// said answers the job by what became of its message.
func (t task) said(what delivery, err error, result contract.SchemeResult) sdk.Outcome[answer] {
	if result, err = (Sent{what, err}).Result(t.job, result); err != nil {
		return sdk.NotSent[answer](err)
	}
	return sdk.Done(answer{Result: result})
}

// ask sends GET {resource}/{id}: what became of something that was sent? The answer comes as a callback.
func (t task) ask(ctx context.Context, resource fspiop.Resource, id, destination string) sdk.Outcome[answer] {
	return t.deliver(ctx, message{
		method: http.MethodGet, resource: resource, path: "/" + url.PathEscape(id), version: t.Version, destination: destination,
	}, contract.SchemeResult{})
}

// reply delivers an answer to whom it is for. Without a destination it is part of a bulk's answer, and only noted here.
func (t task) reply(ctx context.Context, m message, result contract.SchemeResult) sdk.Outcome[answer] {
	if m.destination == "" {
		result.Outcome = contract.Done
		return sdk.Done(answer{Result: result})
	}
	return t.deliver(ctx, m, result)
}

// refuse answers a job without sending anything.
func refuse(code string) sdk.Outcome[answer] { return sdk.Done(answer{Result: Rejection(code)}) }

// version is the one to answer in.
func (p *Participant) version(asked string) fspiop.Version {
	if v := fspiop.ParseVersion(asked); !v.IsZero() {
		return v
	}
	return p.Version
}

// PointInTime reads a time as FEEL writes it: 2026-11-22T10:00:00.123456Z, on Zeebe 2026-11-22T10:00:00.123@Etc/UTC.
func PointInTime(text string) (time.Time, error) {
	bare, zone, named := strings.Cut(text, "@")
	if !named {
		t, err := time.Parse(time.RFC3339Nano, bare)
		if err != nil {
			return t, fmt.Errorf("the flow's timeout %q is invalid: %w", text, err)
		}
		return t, nil
	}
	place, err := time.LoadLocation(zone)
	if err != nil {
		return time.Time{}, fmt.Errorf("the flow's timeout %q: %w", text, err)
	}
	t, err := time.ParseInLocation("2006-01-02T15:04:05.999999999", bare, place)
	if err != nil {
		return t, fmt.Errorf("the flow's timeout %q is invalid: %w", text, err)
	}
	return t, nil
}

// amountOf writes an amount as the scheme does: without zeros at its end.
func amountOf(a contract.Amount) fspiop.Money {
	value := a.Value
	if strings.Contains(value, ".") {
		value = strings.TrimRight(strings.TrimRight(value, "0"), ".")
	}
	return fspiop.Money{Amount: value, Currency: a.Currency}
}

// partyID is a party as the scheme names it.
func partyID(party contract.Party, fsp string) fspiop.PartyIDInfo {
	return fspiop.PartyIDInfo{PartyIDType: party.Type, PartyIdentifier: party.ID, PartySubIDOrType: party.SubID, FSPID: fsp}
}
