package api

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
)

// Operator carries out the actions of operators. It records each first, and waits for its approval where one is needed.
type Operator interface {
	// Act gives the action with its result; without one it is not over.
	Act(ctx context.Context, action contract.OperatorAction) (contract.ActionRecord, error)
}

// Operators sets what operators act by; without it their endpoints are not available.
func Operators(o Operator) Option { return func(a *API) { a.operator = o } }

// Acted is the answer to what an operator did.
type Acted struct {
	Outcome  string `json:"outcome"`
	ActionID string `json:"actionId,omitempty"` // what /api/v1/actions knows it by
}

// order has an action carried out, which has one target. outcome is what it is called when it is done, field what names the target.
func (a *API) order(r *http.Request, action contract.OperatorAction, outcome, field string) reply {
	action.By = a.decides(r, action.By)
	if action.Reason == "" {
		action.Reason = r.Pattern + " was called, which accepts no reason"
	}
	record, err := a.operator.Act(r.Context(), action)
	if err != nil {
		return refuse(operatorProblem(r.Context(), err, field))
	}
	if record.Result == nil {
		return reply{status: http.StatusAccepted, body: Acted{strings.ToLower(string(record.State(false))), record.Action.ID}}
	}
	for _, item := range record.Result.Items {
		switch {
		case item.Gone:
			return refuse(operatorProblem(r.Context(), sdk.ErrNotFound, field))
		case !item.Done:
			return refuse(problem(http.StatusConflict, codeFormat, item.Detail).at(field))
		}
	}
	return ok(Acted{outcome, record.Action.ID})
}

// Incident is what an operator has mended: the body of POST /channel/job/resolve and /channel/workflow/resolve.
type Incident struct {
	Incident struct {
		Key                Number `json:"key"`
		JobKey             Number `json:"jobKey"`
		ElementInstanceKey Number `json:"elementInstanceKey"`
		NewRetries         Number `json:"newRetries"`
	} `json:"incident"`
	Variables map[string]json.RawMessage `json:"variables"`
}

// Number is a whole number as it was sent: a JSON number, or a text, because many readers of JSON lose digits of the number.
type Number string

// UnmarshalJSON takes any text, where json.Number would fail without saying in which field.
func (n *Number) UnmarshalJSON(value []byte) error {
	if value[0] == '"' {
		return json.Unmarshal(value, (*string)(n))
	}
	return json.Unmarshal(value, (*json.Number)(n))
}

// engineKey reads a key of the engine.
func engineKey(v *violations, field string, n Number) int64 {
	key, err := strconv.ParseInt(string(n), 10, 64)
	switch {
	case n == "":
		v.add(codeMissing, field, "is missing")
	case err != nil || key <= 0:
		v.add(codeFormat, field, "must be a key of the engine, a whole number")
	}
	return key
}

// operatorBody reads the body of an operator's request.
func operatorBody(r *http.Request, into any, v *violations) *Problem {
	raw, p := readBody(r)
	if p != nil {
		return p
	}
	body, p := canonical(raw)
	if p != nil {
		return p
	}
	decode(body, into, v)
	return nil
}

// resolve mends an incident: variables first, then retries, and at the end the incident. Each step may be repeated, so a
// request that failed on the way is simply sent again.
func (a *API) resolve(r *http.Request, incident Incident, job bool) reply {
	var v violations
	i := incident.Incident
	action := contract.OperatorAction{Kind: contract.ActionRetry}
	target := contract.ActionTarget{Incident: engineKey(&v, "incident.key", i.Key)}
	if len(incident.Variables) > 0 {
		action.Kind = contract.ActionResolve
		action.Variables, _ = json.Marshal(incident.Variables) // they were JSON
		action.Scope = engineKey(&v, "incident.elementInstanceKey", i.ElementInstanceKey)
	}
	if job {
		target.Job = engineKey(&v, "incident.jobKey", i.JobKey)
		retries := engineKey(&v, "incident.newRetries", i.NewRetries)
		if retries > 1000 {
			v.add(codeFormat, "incident.newRetries", "must be from 1 to 1000")
		}
		action.Retries = int32(retries)
	}
	if p := v.problem(); p != nil {
		return refuse(p)
	}
	action.Targets = []contract.ActionTarget{target}
	return a.order(r, action, "resolved", "incident.key")
}

// operatorProblem says what an error of the engine means to an operator.
func operatorProblem(ctx context.Context, err error, field string) *Problem {
	var refused interface {
		error
		Status() int
	}
	switch code := status.Code(err); {
	case errors.As(err, &refused):
		return problem(refused.Status(), codeFormat, refused.Error()).at(field)
	case code == codes.NotFound || errors.Is(err, sdk.ErrNotFound):
		return problem(http.StatusNotFound, codeIDNotFound, field+" was not found in the engine: it may be resolved, ended or cancelled").at(field)
	case code == codes.InvalidArgument || code == codes.FailedPrecondition:
		p := problem(http.StatusConflict, codeFormat, "the engine rejects this for what "+field+" names").at(field)
		p.cause = err
		return p
	}
	return engineProblem(ctx, err, "")
}
