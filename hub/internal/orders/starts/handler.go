package starts

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/execution/pace"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/entry"
	"github.com/payhub/payhub/internal/payment/journal"
)

const (
	// lease is how long a job stays with a worker that has died.
	lease = 8 * time.Second
	// quickPayment is how long a delivery waits for a payment that has just started.
	quickPayment = pace.Hold
	retryPause   = 2 * time.Second
	// unknownGrant stands for a name that the settings lack, which may be any text.
	unknownGrant = "unknown"
)

type input struct {
	Journal executor.Journal `json:"payhubJournal"`
	Request json.RawMessage  `json:"request"`
	Origin  record.JobOrigin `json:"payhubOrigin"`
	FailJob string           `json:"payhubFailJob"`
}

// Output is what a start sets in its flow.
type Output struct {
	Report  *payment.Report          `json:"payhubReport,omitempty"`
	Started *contract.StartedPayment `json:"startedPayment,omitempty"`
}

// Handlers serve [contract.JobPaymentStart] and [contract.JobPaymentRepeat].
func (s *Service) Handlers() []sdk.Handler {
	return []sdk.Handler{
		sdk.Handle(contract.JobPaymentStart, s.serve, sdk.Lease(lease)),
		sdk.Handle(contract.JobPaymentRepeat, s.serveRepeat, sdk.Lease(lease)),
	}
}

func (s *Service) serve(ctx context.Context, job sdk.Job[input]) sdk.Outcome[Output] {
	parent, isInPayment := payment.Fold(job.Variables.Journal.Entries), job.Variables.Journal.Step != 0
	report := func(attempt payment.StartAttempt) *payment.Report {
		if !isInPayment {
			return nil
		}
		if parent.Terms.Ruleset().Products {
			attempt.Process = job.ProcessID
		}
		return &payment.Report{Step: job.Variables.Journal.Step, Starts: payment.Starts{Attempts: []payment.StartAttempt{attempt}}}
	}
	// Nobody waits for the start of an agreement or a timer, and thousands of them may be due together.
	origin := job.Variables.Origin
	isPaced := !isInPayment && (origin.API == journal.APIProcess || origin.ScheduledAt != "")
	if isPaced {
		leave, wait := s.Pacer.Enter(origin.TenantID)
		if leave == nil {
			return sdk.Pending(Output{}, wait, "the start waits for its turn")
		}
		defer leave()
	}
	var started *payment.Payment
	r, err := Parse(job.Variables.Request)
	if invalid := rejectionOf(err); invalid != nil && !isInPayment { // No parent would list it.
		invalid.Malformed = true
	}
	if err == nil {
		if waits := s.awaitAdmission(ctx, job, r); waits != nil {
			return waits
		}
		started, err = s.start(ctx, Job{job.JobInfo, origin}, r, "")
	}
	if incident := incidentOf(job, err); incident != nil {
		return incident
	}
	if rejected := rejectionOf(err); rejected != nil {
		if r.Grant != "" && !isInPayment && origin.API != journal.APIProcess {
			if err := s.noteRejection(ctx, Job{job.JobInfo, origin}, r, rejected); err != nil {
				return failure[Output](err)
			}
		}
		attempt := r.rejectedAttempt(parent, rejected)
		if r.Grant != "" {
			g, _ := s.Grants.Find(parent.Terms.Owner(), job.ProcessID, r.Grant)
			attempt.Leg, attempt.Grant = g.Party(), cmp.Or(g.Name, unknownGrant)
		}
		out := Output{Report: report(attempt)}
		return sdk.RejectedWith[Output](sdk.Rejection{Code: string(rejected.Code), Message: rejected.Reason, Variables: out})
	}
	if err != nil {
		return failure[Output](err)
	}
	if r.Wait || isPaced { // A paced start keeps its slot while its payment runs.
		started = s.awaitIfNew(ctx, started)
	}
	if r.Wait && !hasOutcome(started) {
		return s.keepWaiting(started)
	}
	result := resultOf(started)
	if result.Refunded, err = s.refunded(ctx, started); err != nil {
		return failure[Output](err)
	}
	return sdk.Done(Output{Report: report(payment.AttemptOf(started)), Started: result})
}

// rejectedAttempt describes a start that has ordered nothing. Its request may be invalid in any way.
func (r Request) rejectedAttempt(parent *payment.Payment, why *RejectedError) payment.StartAttempt {
	attempt := payment.StartAttempt{Leg: payment.PayeeLeg, Failure: contract.PaymentFailure{Code: why.Code, Reason: why.Reason}}
	if checkName(r.Name) == nil {
		attempt.Name = r.Name
	}
	if parent.Leg(r.Leg) != nil {
		attempt.Leg = r.Leg
	}
	if leg := parent.Leg(attempt.Leg); leg != nil {
		attempt.Amount, attempt.MaxDebit, _ = r.amounts(leg.Amount.Currency) // Without an amount, all of the leg counts as wanted.
	}
	return attempt
}

func (s *Service) keepWaiting(started *payment.Payment) sdk.Outcome[Output] {
	pause := payment.PollBackoff(started.History.AcceptedAt, s.Orders.Now().UnixMilli())
	return sdk.Pending(Output{}, pause, "waiting for the outcome of the payment "+started.Terms.TransactionID)
}

func resultOf(started *payment.Payment) *contract.StartedPayment {
	return &contract.StartedPayment{TransactionID: started.Terms.TransactionID, PaymentOutcome: payment.OutcomeOf(started)}
}

// hasOutcome reports whether waiting can end. A rejection that only an operator has decided may never be confirmed.
func hasOutcome(p *payment.Payment) bool {
	return p.Status().State == contract.Committed || payment.IsVoid(p) || payment.HasUnconfirmedRejection(p)
}

func (s *Service) awaitIfNew(ctx context.Context, p *payment.Payment) *payment.Payment {
	if hasOutcome(p) || payment.Age(p.History.AcceptedAt, s.Orders.Now().UnixMilli()) > quickPayment {
		return p
	}
	view, err := s.Client.Await(ctx, entry.KeyOf(p.Terms), quickPayment)
	if err != nil { // The next delivery reads it again.
		return p
	}
	return journal.Read(view)
}

// rejectionOf returns the rejection that an error stands for; nil if the start may still succeed.
func rejectionOf(err error) *RejectedError {
	if invalid, ok := errors.AsType[*intake.InvalidError](err); ok {
		return &RejectedError{Code: contract.CodeInvalidRequest, Reason: invalid.Error()}
	}
	rejected, _ := errors.AsType[*RejectedError](err)
	return rejected
}

// incidentOf returns nil unless an error is that of a malformed request which staff have not ended.
func incidentOf(job sdk.Job[input], err error) sdk.Outcome[Output] {
	return executor.Malformed[Output](job.JobInfo, job.Variables.FailJob, (*payment.Rejection)(rejectionOf(err)))
}

// failure ends a delivery after an error. One that may pass costs no retry, because the payment may have started.
func failure[Out any](err error) sdk.Outcome[Out] {
	if rejected := rejectionOf(err); rejected != nil {
		return sdk.Rejected[Out](string(rejected.Code), rejected.Reason)
	}
	needsOperator := is[*IncidentError](err) || is[*hooks.BindingError](err) || is[*intake.UnsupportedError](err)
	if needsOperator || status.Code(err) == codes.InvalidArgument {
		return sdk.Fatal[Out](err)
	}
	return sdk.NotSent[Out](&sdk.Busy{After: retryPause, Cause: err})
}

func is[T error](err error) bool {
	_, ok := errors.AsType[T](err)
	return ok
}
