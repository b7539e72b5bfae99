package railtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	railhttp "github.com/payhub/payhub/connectors/rail/http"
)

var pushRules = []rule{
	{
		"a pushed result names its operation",
		"push with payhub's reference, its short form, or the providerReference of your response", pushesResult,
	},
	{
		"a return is reported the same each time",
		"return returned, and never rejected, with the provider's id of the return and the amount that came back", reportsReturn,
	},
}

const (
	noQuery  skip = "the rail has no query"
	noPushes skip = "the rail is not said to push results (--pushes)"
)

func (h *Hub) takePush(w http.ResponseWriter, r *http.Request, body []byte) {
	push, err := railhttp.ReadPush(body)
	if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		err = errors.New("it has no bearer token")
	}
	if h.notePush(push, err) != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
	}
}

// Push implements rail.PushHub.
func (s standIn) Push(_ context.Context, push rail.Push) error {
	return s.notePush(push, push.Validate())
}

func (h *Hub) notePush(push rail.Push, invalid error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.invalidPush = invalid
	if invalid == nil {
		h.pushes = append(h.pushes, push)
		h.announce()
	}
	return invalid
}

// noPush explains why an operation has no push.
func (h *Hub) noPush() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.invalidPush != nil {
		return fmt.Errorf("a push was rejected: %w", h.invalidPush)
	}
	return errors.New("no push with the operation's outcome reached the hub at " + h.Address + ResultsPath + "TENANT/RAIL")
}

func (t trial) pushes() bool { return t.Pushes || t.can.NoQuery }

// lastPush returns the latest result that was pushed for an operation.
func (t trial) lastPush(op rail.Operation) (result rail.Result, found bool) {
	if t.Hub == nil {
		return result, false
	}
	t.Hub.mu.Lock()
	defer t.Hub.mu.Unlock()
	for _, push := range slices.Backward(t.Hub.pushes) {
		if push.Names(op) {
			return push.ResultFor(op), true
		}
	}
	return result, false
}

// awaitPush returns what payhub learns from the pushes of an operation, once that is none of the passing states.
func (t trial) awaitPush(ctx context.Context, op rail.Operation, passing ...rail.State) (rail.Result, error) {
	if t.Hub == nil {
		return rail.Result{}, errNoHub
	}
	for poll := (poller{hub: t.Hub}); ctx.Err() == nil; poll.wait(ctx) {
		result, found := t.lastPush(op)
		if found && result.State == rail.Unknown {
			result = t.queryRail(ctx, op)
		}
		if result.State != rail.Unknown && !slices.Contains(passing, result.State) {
			return result, nil
		}
	}
	return rail.Result{}, t.Hub.noPush()
}

// pushWait is how long the kit waits for the push about a rejection, which a provider need not send.
const pushWait = time.Second

// awaitAnyPush gives the audit a push to compare.
func (t trial) awaitAnyPush(ctx context.Context, op rail.Operation) {
	ctx, cancel := context.WithTimeout(ctx, pushWait)
	defer cancel()
	_, _ = t.awaitPush(ctx, op, rail.Pending)
}

func pushesResult(ctx context.Context, t trial) error {
	if !t.pushes() {
		return noPushes
	}
	if t.Pending.ID == "" {
		return noParty("--pending-party")
	}
	_, _, err := t.pushedResult(ctx)
	return err
}

// pushedResult sends an operation that the provider finishes later, and waits for the push that reports its success.
func (t trial) pushedResult(ctx context.Context) (rail.Operation, rail.Result, error) {
	op := t.operation(t.Pending)
	sent := t.send(ctx, op)
	op.ProviderReference = sent.ProviderReference
	if _, err := t.act(ctx, op, sent); err != nil {
		return op, sent, err
	}
	pushed, err := t.awaitPush(ctx, op, rail.Pending)
	return op, pushed, cmp.Or(err, expect("the pushed result", pushed, rail.Done))
}

func reportsReturn(ctx context.Context, t trial) error {
	if t.Returned.ID == "" {
		return noParty("--returned-party")
	}
	op := t.operation(t.Returned)
	first, err := t.settle(ctx, op, t.send(ctx, op))
	op.ProviderReference = first.ProviderReference
	if err == nil && first.State == rail.Done && t.pushes() {
		first, err = t.awaitPush(ctx, op, rail.Pending, rail.Done)
	}
	for poll := (poller{hub: t.Hub}); err == nil && first.State == rail.Done && poll.wait(ctx); {
		first = unlessInterrupted(ctx, t.query(ctx, op), first)
	}
	if err := cmp.Or(err, expect("the operation for "+t.Returned.ID, first, rail.Returned)); err != nil {
		return err
	}
	back := cmp.Or(first.Return, &rail.Return{})
	if !back.Amount.IsPositive() || back.Amount.Currency != op.Amount.Currency || back.Amount.Minor > op.Amount.Minor {
		return fmt.Errorf("an operation for %s is returned with the amount %q, which would need an operator", op.Amount, back.Amount)
	}
	again := t.query(ctx, op)
	if again.State == rail.Rejected || again.State == rail.None {
		return expect("a later query", again, rail.Returned)
	}
	if other := again.Return; other != nil && (other.ID != back.ID || other.Amount != back.Amount) {
		return fmt.Errorf("one return is reported as %q of %s and as %q of %s", back.ID, back.Amount, other.ID, other.Amount)
	}
	return nil
}
