package executor

import (
	"context"
	"errors"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/payments/gate"
	"github.com/payhub/payhub/internal/payment"
)

// Identities name the system behind each place. An account or a reference means nothing at another system, or something else.
type Identities interface {
	// Current is the identity of the system that this node would call. It is empty if the place has none.
	Current(ctx context.Context, at payment.Place) (string, error)
	// Original is the identity for the journals of releases that recorded none.
	Original(ctx context.Context, at payment.Place) (string, error)
	// ConfirmedAt is when an operator last confirmed that the current system continues the earlier ones; zero if none has.
	ConfirmedAt(ctx context.Context, at payment.Place) (time.Time, error)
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
	_, err := g.movedAt(ctx)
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

// movedAt returns when the move of the place was confirmed; zero if it has not moved since the payment began.
func (g gated) movedAt(ctx context.Context) (time.Time, error) {
	p, identities := g.delivery.payment, g.delivery.Identities
	if identities == nil {
		return time.Time{}, nil
	}
	current, err := identities.Current(ctx, g.at)
	recorded := p.Lookups.Identities[g.at.String()]
	fromEarlierRelease := p.Lookups.At != 0 && p.Lookups.Identities == nil && !p.Terms.Ruleset().Queues
	if err == nil && fromEarlierRelease {
		recorded, err = identities.Original(ctx, g.at)
	}
	if err != nil || recorded == "" || recorded == current {
		return time.Time{}, err
	}
	confirmed, err := identities.ConfirmedAt(ctx, g.at)
	if err == nil && confirmed.UnixMilli() < p.History.AcceptedAt {
		err = errMoved
	}
	return confirmed, err
}

// distrustAbsence keeps a request from being repeated because a system that has moved does not know it. The move may have lost it.
func (g gated) distrustAbsence(ctx context.Context, o *payment.Operation, answer rail.Result) rail.Result {
	if answer.State != rail.None && answer.ResendFor == 0 {
		return answer
	}
	moved, err := g.movedAt(ctx)
	sentBefore := !moved.IsZero() && o.SentAt != 0 && o.SentAt < moved.UnixMilli()
	if err != nil || sentBefore {
		return rail.Result{Reason: "it was sent before its place moved, and the new address has no trace of it"}
	}
	return answer
}
