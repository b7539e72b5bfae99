package backoffice

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/ops"
)

// movedBy is the variable of an instance that names the last action that moved a token of it. It is set together with the move:
// an action whose answer was lost finds out by it that it is done.
const movedBy = "movedBy"

// storeDelay is how far the store may be behind the engine before an action gives up on what it does not show.
const storeDelay = 3 * time.Second

// destination is the body of POST /api/v1/instances/{key}/move.
type destination struct {
	why
	Token   json.Number `json:"elementInstanceKey"` // the only one there is without
	To      string      `json:"to"`
	Settled bool        `json:"settled"`
}

// moveToken serves POST /api/v1/instances/{key}/move: a token leaves the element where it stands, and begins anew at another one.
func (a *instanceActions) moveToken(r *request) (any, error) {
	key, err := r.key("key", "an instance")
	if err != nil {
		return nil, err
	}
	var body destination
	if err := r.read(&body); err != nil {
		return nil, err
	}
	if body.To == "" || !printable(body.To, 256) {
		return nil, refuse(http.StatusBadRequest, "pass the id of the target element", "to is missing or is not an element id")
	}
	m, err := a.planMove(r.Context(), key, body.Token, body.To)
	if err != nil {
		return nil, err
	}
	if open := m.open(a.doubtful(r.Context(), key)); len(open) > 0 {
		if !body.Settled {
			return nil, refuse(http.StatusConflict, "move the token to "+open[0]+" or an earlier step, which reuses the idempotency key; or verify the outcome in the account system and set settled",
				"it is unknown whether %s moved money, and it is not reachable from %s", strings.Join(open, ", "), m.to)
		}
		if _, err := a.gate(r.Request, Money); err != nil {
			return nil, refuse(http.StatusForbidden, "have an operator with that permission do it", "this skips steps that move money, which needs the permission %q: %v", Money, err)
		}
	}
	return a.perform(r, plan{
		kind: contract.ActionMove, reason: body.Reason, effect: m.effect(), targets: []contract.ActionTarget{{Instance: key}},
		details: contract.ActionDetails{Scope: m.token, From: m.from, To: m.to, Settled: body.Settled},
	})
}

// planMove finds the token of an instance that is to go to an element: the one that is named, or the only one there is.
func (a *instanceActions) planMove(ctx context.Context, key int64, named json.Number, to string) (m tokenMove, err error) {
	instance, err := a.store.Instance(ctx, key)
	if err != nil {
		return m, err
	}
	if instance.State != ops.Active {
		return m, refuse(http.StatusConflict, "tokens can be moved only in an active instance", "instance %d is %s", key, instance.State)
	}
	if instance.ProcessID == ops.ActionProcess { // else one person could be two
		return m, refuse(http.StatusConflict, "approve or refuse the action", "instance %d is an operator action, whose tokens cannot be moved", key)
	}
	events, err := a.store.History(ctx, key)
	if err != nil {
		return m, err
	}
	token, err := tokenOf(events, named)
	if err != nil {
		return m, err
	}
	definition, err := a.store.Definition(ctx, instance.DefinitionKey)
	if err != nil {
		return m, err
	}
	m = tokenMove{graph: readGraph(definition.XML), events: events, token: token.Key, from: token.ElementID, to: to}
	return m, m.checkElement()
}

// tokenOf finds the token that is meant: an element instance that is there, by its key, or the only one.
func tokenOf(events []ops.Event, named json.Number) (ops.Event, error) {
	var there []ops.Event
	for _, e := range events {
		switch e.Kind {
		case ops.Entered:
			if e.Type != "PROCESS" {
				there = append(there, e)
			}
		case ops.Left, ops.Destroyed:
			there = slices.DeleteFunc(there, func(t ops.Event) bool { return t.Key == e.Key })
		}
	}
	if named != "" {
		key, err := keyOf("elementInstanceKey", named)
		if err != nil {
			return ops.Event{}, err
		}
		if i := slices.IndexFunc(there, func(t ops.Event) bool { return t.Key == key }); i >= 0 {
			return there[i], nil
		}
		return ops.Event{}, refuse(http.StatusNotFound, "check the instance's current state", "there is no token at element instance %d", key)
	}
	all := slices.Clone(there)
	there = slices.DeleteFunc(there, func(t ops.Event) bool { // a sub-process is where what lies in it is
		return slices.ContainsFunc(all, func(in ops.Event) bool { return in.ScopeKey == t.Key })
	})
	switch len(there) {
	case 0:
		return ops.Event{}, refuse(http.StatusConflict, "retry in a moment", "the instance has no token at the moment")
	case 1:
		return there[0], nil
	}
	var names []string
	for _, t := range there {
		names = append(names, fmt.Sprintf("%d at %s", t.Key, t.ElementID))
	}
	return ops.Event{}, refuse(http.StatusConflict, "select one with elementInstanceKey", "there are %d tokens: %s", len(names), strings.Join(names, ", "))
}

// doubtful is the job type of the operation that a payment is in doubt about, empty if there is none.
func (a *instanceActions) doubtful(ctx context.Context, instance int64) string {
	now, _, err := lookupStatus(ctx, a.engine, instance)
	if err != nil || now.State != contract.InDoubt {
		return ""
	}
	return contract.JobOf(contract.Operation(now.Step))
}

// move has the engine move the token. A repeated job finds it moved; one that went on by itself since the operator looked is looked for.
func (a *instanceActions) move(ctx context.Context, action contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	from, token := action.From, action.Scope
	for {
		refused := a.engine.MoveToken(ctx, t.Instance, token, action.To, map[string]string{movedBy: action.ID})
		if refused == nil {
			return succeeded("the token was moved from %s to %s", from, action.To), nil
		}
		if !gone(refused) && status.Code(refused) != codes.InvalidArgument {
			return contract.ActionItem{}, refused
		}
		view, err := a.engine.LookupInstance(ctx, t.Instance)
		if err != nil && !gone(err) {
			return contract.ActionItem{}, err
		}
		var known map[string]json.RawMessage
		if err == nil && json.Unmarshal(view.Variables, &known) == nil && string(known[movedBy]) == `"`+action.ID+`"` {
			return succeeded("the token was moved from %s to %s", from, action.To), nil
		}
		if err != nil || view.Ended {
			return failed("the instance has ended"), nil
		}
		why := status.Convert(refused).Message()
		if !strings.Contains(why, strconv.FormatInt(token, 10)) { // the engine names the token if it is not there
			return failed("the token was not moved: %s", why), nil
		}
		next, found := a.wentOn(ctx, t.Instance, token, action.To)
		if !found {
			return failed("the token is no longer at %s; check the instance's current state: %s", from, why), nil
		}
		if open := next.open(a.doubtful(ctx, t.Instance)); len(open) > 0 { // what was settled, was settled for where it stood
			return failed("the token advanced to %s, and it is unknown whether %s moved money; check the instance again", next.from, strings.Join(open, ", ")), nil
		}
		from, token = next.from, next.token
	}
}

// wentOn finds the token of an instance that has left an element instance. The store may show it a moment later.
func (a *instanceActions) wentOn(ctx context.Context, instance, left int64, to string) (next tokenMove, found bool) {
	_ = eventually(ctx, storeDelay, func(ctx context.Context) (bool, error) {
		m, err := a.planMove(ctx, instance, "", to)
		next, found = m, err == nil && m.token != left
		return found, nil
	})
	return next, found
}
