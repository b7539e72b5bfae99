package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
)

// Identities name the system behind each place. An account or a reference means nothing at another system, or something else.
type Identities interface {
	// Current is the identity of the system that this node would call. It is empty if the place has none.
	Current(ctx context.Context, at payment.Place) (string, error)
	// Original is the identity for the journals of releases that recorded none.
	Original(ctx context.Context, at payment.Place) (string, error)
	// Confirmations has, by identity, when an operator last confirmed that this system continues the earlier ones.
	Confirmations(ctx context.Context, at payment.Place) (map[string]time.Time, error)
}

// identities returns those of the places that a lookup has used, and of the rails that its payout may fall back to.
func identities(ctx context.Context, d *delivery, lookup *payment.Lookup) map[string]string {
	if d.Identities == nil {
		return nil
	}
	p := d.payment
	found := map[string]string{}
	add := func(at payment.Place) {
		// A place that has responded has passed checkIdentity, so its identity is known.
		if identity, err := d.Identities.Current(ctx, at); err == nil && identity != "" && p.Lookups.Identities[at.String()] == "" {
			found[at.String()] = identity
		}
	}
	for id := range lookup.Legs {
		add(p.Leg(id).Place)
	}
	for _, id := range p.Terms.Route {
		add(payment.Place{Tenant: p.Terms.Owner(), Rail: id})
	}
	return found
}

var errMoved = errors.New("it is configured as another system than the one that the payment began on. " +
	"Restore the setting, or run payhub place confirm-move if it is the same system")

// checkIdentity gives the slot back, and returns a wait, unless the place is the system that the payment began on.
func (g gated) checkIdentity(ctx context.Context, slot *gate.Slot) *gate.Wait {
	err := g.checkMove(ctx)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, errMoved):
		slot.Leave(gate.Withheld, err.Error())
		return &gate.Wait{Reason: err.Error()}
	}
	const reason = "its identity cannot be read"
	g.delivery.warn("the identity of a place cannot be read", "place", g.at.String(), "error", err)
	slot.Leave(gate.Unavailable, reason)
	return &gate.Wait{Reason: reason}
}

// recordedIdentity returns that of the system which the payment began on. It is empty if there is none to compare.
func (g gated) recordedIdentity(ctx context.Context) (string, error) {
	p := g.delivery.payment
	fromEarlierRelease := p.Lookups.At != 0 && p.Lookups.Identities == nil && !p.Terms.Ruleset().Queues
	if fromEarlierRelease {
		return g.delivery.Identities.Original(ctx, g.at)
	}
	return p.Lookups.Identities[g.at.String()], nil
}

// checkMove returns errMoved if the place has moved since the payment began, and no operator has confirmed that.
func (g gated) checkMove(ctx context.Context) error {
	identities := g.delivery.Identities
	if identities == nil {
		return nil
	}
	current, err := identities.Current(ctx, g.at)
	if err != nil {
		return err
	}
	recorded, err := g.recordedIdentity(ctx)
	if err != nil || recorded == "" || recorded == current {
		return err
	}
	confirmed, err := identities.Confirmations(ctx, g.at)
	if err == nil && confirmed[current].UnixMilli() < g.delivery.payment.History.AcceptedAt {
		return errMoved
	}
	return err
}

// mayUseTwoSystems reports whether a confirmation has admitted the payment to another system than the one that it began on.
func (g gated) mayUseTwoSystems(ctx context.Context) (bool, error) {
	if g.delivery.Identities == nil {
		return false, nil
	}
	recorded, err := g.recordedIdentity(ctx)
	if err != nil || recorded == "" {
		return false, err
	}
	confirmed, err := g.delivery.Identities.Confirmations(ctx, g.at)
	for identity, at := range confirmed {
		if identity != recorded && at.UnixMilli() >= g.delivery.payment.History.AcceptedAt {
			return true, nil
		}
	}
	return false, err
}

// distrustAbsence keeps a request from being repeated because one of two systems does not know it. Even a request from after the
// confirmation may be at the other one: the setting can be rolled back, and nodes can differ.
func (g gated) distrustAbsence(ctx context.Context, o *payment.Operation, answer rail.Result) rail.Result {
	absent := answer.State == rail.None || answer.ResendFor != 0
	if !absent || o.SentAt == 0 {
		return answer
	}
	switch moved, err := g.mayUseTwoSystems(ctx); {
	case err != nil:
		return rail.Result{Reason: "the moves of its place cannot be read"}
	case moved:
		return rail.Result{Reason: "its place has moved while the payment was open, and the current address has no trace of it"}
	}
	return answer
}
