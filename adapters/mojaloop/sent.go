package mojaloop

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/payhub/payhub/adapters/mojaloop/fspiop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Sent is what became of one attempt to send a message. Err is nil only if the switch has accepted it.
type Sent struct {
	what delivery
	Err  error
}

// Refused reports whether the switch has rejected the message, which then has no effect.
func (s Sent) Refused() bool { return s.what == refused }

// Undelivered reports whether the message has certainly not reached the switch.
func (s Sent) Undelivered() bool { return s.what == notSent }

// Result adds the outcome to the result of the job that has sent the message. It returns an error if the job must be retried.
func (s Sent) Result(job sdk.JobInfo, result contract.SchemeResult) (contract.SchemeResult, error) {
	switch {
	case s.what == accepted:
		result.Outcome = contract.Done
	case s.what == refused:
		no, _ := errors.AsType[errRefused](s.Err)
		why := Rejection(no.problem.Code)
		result.Result, result.SchemeCode = why.Result, why.SchemeCode
	case job.Retries > 1 || sdk.IsBusy(s.Err):
		return result, s.Err
	default: // An earlier attempt may have arrived, whatever became of this one.
		result.Result = contract.Result{Outcome: contract.Unknown, Reason: "the switch did not respond"}
	}
	return result, nil
}

// Get queries a resource. path is escaped and begins with a slash, and to may be empty. The response comes as a callback.
func (p *Participant) Get(ctx context.Context, resource fspiop.Resource, version fspiop.Version, to, path string) (s Sent) {
	s.what, s.Err = p.send(ctx, message{method: http.MethodGet, resource: resource, path: path, version: version, destination: to})
	return s
}

// ISOFields are what a request needs beside its body in ISO 20022. Both are optional.
type ISOFields struct {
	// Echo has the members of the preceding message that this one repeats.
	Echo json.RawMessage `json:"iso20022"`
	// Created must be the same for every attempt.
	Created time.Time `json:"-"`
}

// Post sends a request.
func (p *Participant) Post(ctx context.Context, resource fspiop.Resource, v fspiop.Version, to string, body any, iso ISOFields) (s Sent) {
	s.what, s.Err = p.send(ctx, message{
		method: http.MethodPost, resource: resource, version: v, destination: to, body: body, echo: iso.Echo, created: iso.Created,
	})
	return s
}

// Fulfil sends PUT /transfers/{id} with the fulfilment of the reply's packet.
func (p *Participant) Fulfil(ctx context.Context, reply contract.TransferReply, completed time.Time) (s Sent) {
	m, err := p.transferMessage(reply, fspiop.FormatDateTime(completed))
	if err != nil {
		return Sent{notSent, err}
	}
	s.what, s.Err = p.send(ctx, m)
	return s
}
