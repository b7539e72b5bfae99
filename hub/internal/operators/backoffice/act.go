package backoffice

import (
	"encoding/json"
	"slices"

	"github.com/google/uuid"

	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// headerCorrelation is the caller's own id of a request: a repeat with it acts once.
const headerCorrelation = "X-CorrelationID"

// actionID derives the id of an action from the caller's own id, so that a repeated click is the same action. Without one it is random.
func (r *request) actionID() (string, error) {
	own := r.Header.Get(headerCorrelation)
	switch {
	case own == "":
		return uuid.NewString(), nil
	case !action.Printable(own, 128):
		return "", wrong("%s must be printable text of at most 128 bytes", headerCorrelation)
	}
	return uuid.NewSHA1(uuid.Nil, []byte(action.Namespace+"\x00"+r.actor+"\x00"+own)).String(), nil
}

// caller returns who sends a request, as package action knows it.
func (a *API) caller(r *request) action.Caller {
	return action.Caller{Name: r.actor, May: func(needs auth.Action) error {
		if Permission(needs) == r.granted {
			return nil
		}
		_, err := a.gate(r.Request, Permission(needs))
		return err
	}}
}

func (a *API) actionEndpoint(route actionRoute) func(*request) (any, error) {
	endpoint := func(r *request) (any, error) {
		decoded, err := route.decode(r)
		if err != nil {
			return nil, err
		}
		return a.perform(r, decoded)
	}
	if route.slow {
		return slowly(endpoint)
	}
	return endpoint
}

// confirmingCaller returns the caller of a request whose body has been read, with the preview that it confirms or asks for.
func (a *API) confirmingCaller(r *request) (caller action.Caller, dryRun bool, err error) {
	q, err := r.query("dryRun", "preview")
	if err != nil {
		return caller, false, err
	}
	var members map[string]json.RawMessage
	_ = json.Unmarshal(r.body, &members) // An empty body has none.
	delete(members, "reason")
	order, _ := json.Marshal(members) // They were decoded just now.
	caller = a.caller(r)
	caller.Order, caller.Previewed = append([]byte(r.URL.Path+"\x00"), order...), q.Get("preview")
	dryRun, err = q.flag("dryRun")
	return caller, dryRun, err
}

// perform submits an action, and responds with its result, or with its state after some seconds. With ?dryRun=true it only says what
// would happen.
func (a *API) perform(r *request, decoded action.Request) (any, error) {
	caller, dryRun, err := a.confirmingCaller(r)
	if err != nil {
		return nil, err
	}
	if dryRun {
		return a.actions.Preview(r.Context(), caller, decoded)
	}
	if caller.ActionID, err = r.actionID(); err != nil {
		return nil, err
	}
	// Stored actions have a hash of exactly these bytes. Any change would turn a client's repeat into a 409.
	caller.Fingerprint = slices.Concat([]byte(r.Method+" "+r.URL.Path+"\x00"), r.body)
	if err := a.actions.Submit(r.Context(), caller, decoded); err != nil {
		return nil, err
	}
	return actionResponse(a.actions.Await(r.Context(), caller.ActionID))
}

// actionResponse has the status 202 while the action has not ended.
func actionResponse(latest ops.Action, err error) (any, error) {
	if !latest.State.Final() {
		return accepted{latest}, err
	}
	return latest, err
}

// answerAction serves POST /api/v1/actions/{id}/approve and …/refuse.
func (a *API) answerAction(approve bool) func(*request) (any, error) {
	return func(r *request) (any, error) {
		id, err := r.text("id")
		if err != nil {
			return nil, err
		}
		var body struct {
			Reason   string `json:"reason"`
			LeaveOut []int  `json:"leaveOut"`
		}
		if err := r.read(&body); err != nil {
			return nil, err
		}
		caller, dryRun, err := a.confirmingCaller(r)
		answer := action.Answer{ActionID: id, Approve: approve, Reason: body.Reason, LeaveOut: body.LeaveOut}
		switch {
		case err != nil:
			return nil, err
		case !approve && (dryRun || len(body.LeaveOut) > 0):
			return nil, wrong("dryRun and leaveOut are only for an approval")
		case dryRun:
			return a.actions.PreviewAnswer(r.Context(), caller, answer)
		}
		return actionResponse(a.actions.Answer(r.Context(), caller, answer))
	}
}

// listKinds serves GET /api/v1/action-kinds.
func (a *API) listKinds(r *request) (any, error) {
	return ops.List[action.Rules]{Items: a.actions.Kinds()}, r.plain()
}
