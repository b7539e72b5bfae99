package instances

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/action/payments"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/ops"
)

// Destination is the request of [Kinds.Move].
type Destination struct {
	Reason   string `json:"reason"`
	Instance int64  `json:"-"`
	// Token is empty if the instance has only one.
	Token json.Number `json:"elementInstanceKey"`
	To    string      `json:"to"`
	// Settled says that the operator has looked up what became of the money of the steps that are left behind.
	Settled bool `json:"settled"`
}

// Move takes a token from the element where it stands, and starts it at another one.
func (k *Kinds) Move() action.Kind[Destination] {
	return action.Kind[Destination]{
		Rules: action.Rules{
			Name: contract.ActionMove, Needs: auth.Repair, Approval: action.UnderMakerChecker, Restore: action.Lost, Moves: action.NoMoney,
			Interruptible: true,
		},
		Plan:   k.planDestination,
		Effect: k.moveEffect,
		Run: func(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
			if t.Token != 0 {
				return k.moveInBatch(ctx, a, t)
			}
			return k.move(ctx, a, t)
		},
	}
}

// movedBy is the variable of an instance that names the last action that moved a token of it. It is set together with the move:
// an action whose answer was lost finds out by it that it is done.
const movedBy = "movedBy"

func (k *Kinds) planDestination(ctx context.Context, caller action.Caller, r Destination) (plan action.Plan, err error) {
	if r.To == "" || !action.Printable(r.To, 256) {
		return plan, action.Incomplete("pass the id of the target element", "to is missing or is not an element id")
	}
	m, err := k.planMove(ctx, r.Instance, r.Token, r.To)
	if err != nil {
		return plan, err
	}
	if open := m.open(k.doubtful(ctx, r.Instance)); len(open) > 0 {
		if !r.Settled {
			hint := "move the token to " + open[0] + " or an earlier step, which reuses the idempotency key; " +
				"or verify the outcome in the account system and set settled"
			return plan, action.Conflict(hint, "it is unknown whether %s moved money, and it is not reachable from %s",
				strings.Join(open, ", "), m.to)
		}
		if err := caller.May(auth.Money); err != nil {
			return plan, action.Forbidden("have an operator with that permission do it",
				"this skips steps that move money, which needs the permission %q: %v", auth.Money, err)
		}
	}
	return action.Plan{
		Reason: r.Reason, Targets: []contract.ActionTarget{{Instance: r.Instance}},
		Details: contract.ActionDetails{Scope: m.token, From: m.from, To: m.to, Settled: r.Settled},
	}, nil
}

func (k *Kinds) moveEffect(ctx context.Context, a contract.OperatorAction) (action.Effect, error) {
	target := a.Targets[0]
	if target.Token != 0 {
		return action.Describe("each token that is still at its element moves to the target of that element"), nil
	}
	m, err := k.planMove(ctx, target.Instance, json.Number(strconv.FormatInt(a.Scope, 10)), a.To)
	if rejection, ok := errors.AsType[*action.Error](err); ok && rejection.Code == action.CodeNotFound {
		m, err = k.planMove(ctx, target.Instance, "", a.To) // The move follows a token that has continued by itself.
	}
	if err != nil {
		return action.Effect{}, err
	}
	return m.effect(), nil
}

// planMove finds the token of an instance that is to go to an element: the one that is named, or the only one there is.
func (k *Kinds) planMove(ctx context.Context, key int64, named json.Number, to string) (m tokenMove, err error) {
	instance, err := k.Store.Instance(ctx, key)
	if err != nil {
		return m, err
	}
	if instance.State != ops.Active {
		return m, action.Conflict("tokens can be moved only in an active instance", "instance %d is %s", key, instance.State)
	}
	if instance.ProcessID == ops.ActionProcess { // else one person could be two
		return m, action.Conflict("approve or refuse the action", "instance %d is an operator action, whose tokens cannot be moved", key)
	}
	events, err := k.Store.History(ctx, key)
	if err != nil {
		return m, err
	}
	token, err := tokenOf(events, named)
	if err != nil {
		return m, err
	}
	definition, err := k.Store.Definition(ctx, instance.DefinitionKey)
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
		key, err := action.ParseKey("elementInstanceKey", named)
		if err != nil {
			return ops.Event{}, err
		}
		if i := slices.IndexFunc(there, func(t ops.Event) bool { return t.Key == key }); i >= 0 {
			return there[i], nil
		}
		return ops.Event{}, action.NotFound("check the instance's current state", "there is no token at element instance %d", key)
	}
	all := slices.Clone(there)
	there = slices.DeleteFunc(there, func(t ops.Event) bool { // a sub-process is where what lies in it is
		return slices.ContainsFunc(all, func(in ops.Event) bool { return in.ScopeKey == t.Key })
	})
	switch len(there) {
	case 0:
		return ops.Event{}, action.Conflict("retry in a moment", "the instance has no token at the moment")
	case 1:
		return there[0], nil
	}
	var names []string
	for _, t := range there {
		names = append(names, fmt.Sprintf("%d at %s", t.Key, t.ElementID))
	}
	return ops.Event{}, action.Conflict("select one with elementInstanceKey", "there are %d tokens: %s", len(names), strings.Join(names, ", "))
}

// doubtful is the job type of the operation that a payment is in doubt about, empty if there is none.
func (k *Kinds) doubtful(ctx context.Context, instance int64) string {
	s, err := payments.LookUp(ctx, k.Engine, instance)
	now := s.Payment.Status()
	if err != nil || now.State != contract.InDoubt {
		return ""
	}
	return contract.JobOf(contract.Operation(now.Step))
}

// move has the engine move the token. A repeated job finds it moved; one that went on by itself since the operator looked is looked for.
func (k *Kinds) move(ctx context.Context, a contract.OperatorAction, t contract.ActionTarget) (contract.ActionItem, error) {
	from, token := a.From, a.Scope
	for {
		refused := k.Engine.MoveToken(ctx, t.Instance, token, a.To, map[string]string{movedBy: a.ID})
		if refused == nil {
			return action.Succeeded("the token was moved from %s to %s", from, a.To), nil
		}
		if !action.IsGone(refused) && status.Code(refused) != codes.InvalidArgument {
			return contract.ActionItem{}, refused
		}
		view, err := k.Engine.LookupInstance(ctx, t.Instance)
		if err != nil && !action.IsGone(err) {
			return contract.ActionItem{}, err
		}
		var known map[string]json.RawMessage
		if err == nil && json.Unmarshal(view.Variables, &known) == nil && string(known[movedBy]) == `"`+a.ID+`"` {
			return action.Succeeded("the token was moved from %s to %s", from, a.To), nil
		}
		if err != nil || view.Ended {
			return action.Failed("the instance has ended"), nil
		}
		why := status.Convert(refused).Message()
		if !strings.Contains(why, strconv.FormatInt(token, 10)) { // the engine names the token if it is not there
			return action.Failed("the token was not moved: %s", why), nil
		}
		next, found := k.wentOn(ctx, t.Instance, token, a.To)
		if !found {
			return action.Failed("the token is no longer at %s; check the instance's current state: %s", from, why), nil
		}
		if open := next.open(k.doubtful(ctx, t.Instance)); len(open) > 0 { // what was settled, was settled for where it stood
			return action.Failed("the token advanced to %s, and it is unknown whether %s moved money; check the instance again",
				next.from, strings.Join(open, ", ")), nil
		}
		from, token = next.from, next.token
	}
}

// wentOn finds the token of an instance that has left an element instance. The store may show it a moment later.
func (k *Kinds) wentOn(ctx context.Context, instance, left int64, to string) (next tokenMove, found bool) {
	_ = action.Poll(ctx, storeDelay, func(ctx context.Context) (bool, error) {
		m, err := k.planMove(ctx, instance, "", to)
		next, found = m, err == nil && m.token != left
		return found, nil
	})
	return next, found
}
