// Package asks serves the task payhub.payment.ask, by which a flow waits for the response of one side of its payment.
//
// The task's job records a question in the journal, and then waits. A response completes that job, and adds its own entry in the same
// command. A boundary event cancels the job instead, so exactly one of the two counts.
package asks

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/execution/executor"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/internal/payment"
)

const (
	// lease is how long a job stays with a worker that has died.
	lease = 8 * time.Second
	// backoff is arbitrary, because a response does not wait for a delivery, and a delivery adds no entry.
	backoff = 24 * time.Hour
	maxName = 64
)

type input struct {
	Journal executor.Journal `json:"payhubJournal"`
	Request json.RawMessage  `json:"request"`
	FailJob string           `json:"payhubFailJob"`
}

type output struct {
	Report   *payment.Report          `json:"payhubReport,omitempty"`
	Response *contract.CallerResponse `json:"response,omitempty"`
}

// Handler serves [contract.JobPaymentAsk].
func Handler(client *sdk.Client) sdk.Handler {
	return sdk.Handle(contract.JobPaymentAsk, func(ctx context.Context, job sdk.Job[input]) sdk.Outcome[output] {
		journal := job.Variables.Journal
		if journal.Step == 0 {
			return sdk.Fatal[output](errors.New("this process instance is no payment with legs, so it has no caller to ask"))
		}
		q, err := parse(job.Variables.Request)
		if err != nil {
			incident := executor.Malformed[output](job.JobInfo, job.Variables.FailJob, &payment.Rejection{Reason: err.Error(), Malformed: true})
			return cmp.Or(incident, sdk.Rejected[output](string(contract.CodeInvalidRequest), err.Error()))
		}
		waitsFor := fmt.Sprintf("waiting for the %s's response to %s", q.Side, q.Name)
		if payment.IsAsking(payment.Fold(journal.Entries), job.Key) {
			return sdk.Pending(output{}, backoff, waitsFor)
		}
		q.Job = job.Key
		asked := &payment.Report{Step: journal.Step, Asking: payment.Asking{Question: q, Awaits: true}}
		return sdk.Pending(output{Report: asked}, backoff, waitsFor)
	}, sdk.Lease(lease))
}

func parse(text []byte) (payment.Question, error) {
	var r contract.PaymentAskRequest
	if err := payment.DecodeRequest(text, &r); err != nil {
		return payment.Question{}, err
	}
	q := payment.Question{
		Name: r.Name, Type: cmp.Or(payment.QuestionType(r.Type), payment.AskConfirm), Side: cmp.Or(payment.Role(r.Side), payment.RolePayer),
	}
	switch {
	case q.Name == "" || !intake.Printable(q.Name, maxName):
		return q, fmt.Errorf("request.name must be printable text of 1 to %d bytes", maxName)
	case q.Type != payment.AskConfirm && q.Type != payment.AskOTP:
		return q, fmt.Errorf("request.type is %.32q, and must be confirm or otp", q.Type)
	case q.Side != payment.RolePayer && q.Side != payment.RolePayee:
		return q, fmt.Errorf("request.side is %.32q, and must be payer or payee", q.Side)
	}
	return q, nil
}

// Respond gives a response to the flow, unless the question has closed meanwhile. The payment's journal then says which it was.
func Respond(ctx context.Context, client *sdk.Client, t payment.Terms, q payment.Question, otp, by string) error {
	shown := by
	if q.Side == payment.RolePayee && t.PayeeTenant != t.Owner() {
		shown = "" // The flow is another tenant's.
	}
	variables, err := json.Marshal(output{
		Report:   &payment.Report{Step: q.Entry, Asking: payment.Asking{Response: &payment.Response{By: by}, Actor: shown}},
		Response: &contract.CallerResponse{Name: q.Name, OTP: otp, By: shown},
	})
	if err != nil {
		return err
	}
	_, err = client.Gateway().CompleteJob(ctx, &gatewaypb.CompleteJobRequest{JobKey: q.Job, Variables: string(variables)})
	if status.Code(err) == codes.NotFound {
		return nil
	}
	return err
}
