package ams

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/shape"
)

// lease is for how long a job belongs to a worker that is gone.
const lease = 8 * time.Second

// unanswered is why an outcome is unknown.
const unanswered = "the account system gave no reliable response to the request or the status query"

// movement is a job that reserves or moves money. In holds the job's variables.
type movement[In any] struct {
	jobType   string
	operation contract.Operation
	// of says whose system, and under which key.
	of func(In) (tenant, key string)
	// allowed, when set, may refuse before anything is sent, and says so in the job's variables.
	allowed func(context.Context, In) (refused shape.Variables, ok bool)
	// do sends the operation.
	do func(context.Context, ams.System, In) ams.Outcome[ams.Receipt]
	// answer turns the result, which is never None, into the job's variables.
	answer func(In, contract.Result) shape.Variables
	// keep, when set, is asked for more variables when the operation was carried out.
	keep func(ams.Receipt) shape.Variables
	// giveUp, when set, is asked for more variables when the outcome is still unknown at the job's last try.
	giveUp func(context.Context, In) shape.Variables
}

// handler serves a movement. An unknown outcome is asked for before the operation is sent again; at the job's last try it is
// answered as what it is, because these flows have a way for it, and a job without retries would wait for a person.
func (m movement[In]) handler(systems jobs.Systems) sdk.Handler {
	return sdk.HandleResolving(m.jobType, m.resolver(systems), sdk.Resolving[In, shape.Variables]{
		Key: func(in In) string {
			_, key := m.of(in)
			return key
		},
		Calls: func(in In) string {
			tenant, _ := m.of(in)
			return tenant
		},
		Do: func(ctx context.Context, j sdk.Job[In]) sdk.MaybeUnknown[shape.Variables] {
			if m.allowed != nil {
				if refused, ok := m.allowed(ctx, j.Variables); !ok {
					return sdk.Done(refused)
				}
			}
			tenant, _ := m.of(j.Variables)
			sent := jobs.Ask(ctx, systems, tenant, func(ctx context.Context, system ams.System) ams.Outcome[ams.Receipt] {
				return jobs.Trust(m.do(ctx, system, j.Variables), ams.Reference(j.IdempotencyKey))
			})
			type outcome = sdk.MaybeUnknown[shape.Variables]
			return ams.Match(sent,
				func(receipt ams.Receipt) outcome {
					return sdk.Done(m.done(j.Variables, contract.Result{Outcome: contract.Done, Reference: string(receipt.Reference)}, receipt))
				},
				func(r ams.Rejection) outcome { return sdk.Done(m.answer(j.Variables, jobs.Refused(r.Code))) },
				func(cause error) outcome { return sdk.Unknown[shape.Variables](cause) },
				func(cause error) outcome {
					if jobs.Last(j.JobInfo) && !sdk.IsBusy(cause) { // an earlier delivery may have been sent
						return sdk.Unknown[shape.Variables](cause)
					}
					return sdk.NotSent[shape.Variables](cause)
				})
		},
	}, sdk.Lease(lease))
}

// done is the job's variables when the operation was carried out.
func (m movement[In]) done(in In, result contract.Result, receipt ams.Receipt) shape.Variables {
	answer := m.answer(in, result)
	if m.keep != nil {
		answer.With(m.keep(receipt))
	}
	return answer
}

// resolver asks what became of a movement.
func (m movement[In]) resolver(systems jobs.Systems) sdk.Resolver[In, shape.Variables] {
	return func(ctx context.Context, j sdk.Job[In]) sdk.MaybeUnknown[shape.Variables] {
		tenant, key := m.of(j.Variables)
		status, receipt := jobs.Became(ctx, systems, contract.StatusRequest{Tenant: tenant, Operation: m.operation, Key: key})
		switch {
		case status.Outcome == contract.Done:
			return sdk.Done(m.done(j.Variables, status, receipt))
		case status.Outcome == contract.Rejected:
			return sdk.Done(m.answer(j.Variables, status))
		case jobs.Last(j.JobInfo):
			answer := m.answer(j.Variables, contract.Result{Outcome: contract.Unknown, Reason: unanswered})
			if m.giveUp != nil {
				answer.With(m.giveUp(ctx, j.Variables))
			}
			return sdk.Done(answer)
		case status.Outcome == contract.None:
			return sdk.NotSent[shape.Variables](errors.New("the account system has no trace of the operation; it is sent again under the same key"))
		}
		return sdk.Unknown[shape.Variables](errors.New(status.Reason))
	}
}

// read serves a job that only asks. A question without an answer is asked again; at the last try the flow is told.
func read[In interface{ Institution() string }](jobType string, ask func(context.Context, sdk.JobInfo, In) ams.Outcome[shape.Variables], refused func(In, contract.Result) shape.Variables) sdk.Handler {
	do := func(ctx context.Context, j sdk.Job[In]) sdk.Outcome[shape.Variables] {
		again := func(cause error) sdk.Outcome[shape.Variables] {
			if jobs.Last(j.JobInfo) && !sdk.IsBusy(cause) {
				return sdk.Done(refused(j.Variables, contract.Result{
					Outcome: contract.Rejected, Code: contract.CodeTimeout, Source: contract.SourceTimer, Reason: "the account system did not respond in time",
				}))
			}
			return sdk.NotSent[shape.Variables](cause)
		}
		return ams.Match(ask(ctx, j.JobInfo, j.Variables),
			func(answer shape.Variables) sdk.Outcome[shape.Variables] { return sdk.Done(answer) },
			func(r ams.Rejection) sdk.Outcome[shape.Variables] {
				return sdk.Done(refused(j.Variables, jobs.Refused(r.Code)))
			}, again, again)
	}
	return sdk.HandleWith(jobType, sdk.Handling[In, shape.Variables]{Do: do, Calls: In.Institution}, sdk.Lease(lease))
}

// then goes on with the value of an outcome, and passes on any other.
func then[T, R any](outcome ams.Outcome[T], next func(T) ams.Outcome[R]) ams.Outcome[R] {
	return ams.Match(outcome, next,
		func(r ams.Rejection) ams.Outcome[R] { return ams.Rejected[R](r.Code, "%s", r.Reason) },
		ams.Unknown[R], ams.NotSent[R])
}

// beforehand turns the outcome of a question that an order depends on into one of the order: nothing was sent yet, so no answer
// to the question is NotSent.
func beforehand[T any](outcome ams.Outcome[T]) ams.Outcome[T] {
	if outcome.Kind() == ams.KindUnknown {
		return ams.NotSent[T](outcome.Err())
	}
	return outcome
}

// account is the account that an order is about: the one that an earlier job found, else the party's.
func account(ctx context.Context, system ams.System, known string, party contract.Party) ams.Outcome[ams.Account] {
	if known != "" {
		return ams.Done(ams.Account(known))
	}
	found := system.LookupParty(ctx, ams.PartyID{Type: party.Type, Identifier: party.ID, SubID: party.SubID})
	return then(beforehand(found), func(p ams.Party) ams.Outcome[ams.Account] { return ams.Done(p.Account) })
}

// failed is a failure flag with what goes with it.
func failed(flag string, result contract.Result, side shape.Side) shape.Variables {
	if result.Outcome == contract.Done {
		return shape.Variables{flag: false}
	}
	return shape.Variables{flag: true, shape.VarError: shape.Refusal(result, side), "errorCode": shape.FSPIOP(result.Code, side)}
}
