package executor

import (
	"context"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/internal/payment"
)

// callTimeout bounds a call that has no limit of its own.
const callTimeout = 10 * time.Second

// place is an account system or a rail, as one delivery sees it. Both answer in the terms of a rail.
type place interface {
	lookUp(ctx context.Context, l *payment.Leg) lookedUp
	// recheck finds the party of a leg again, and agrees on no terms.
	recheck(ctx context.Context, l *payment.Leg) lookedUp
	send(ctx context.Context, o *payment.Operation, deadline time.Time) rail.Result
	query(ctx context.Context, o *payment.Operation) rail.Result
	// traits has its defaults filled in. A place whose traits cannot be read is not idempotent.
	traits(ctx context.Context) rail.Capabilities
}

func (d *delivery) placeOf(o *payment.Operation) gated { return d.placeAt(d.payment.PlaceOf(o)) }

func (d *delivery) placeAt(at payment.Place) gated {
	return gated{adapter: d.adapterAt(at), at: at, gate: d.gateOf(at), delivery: d}
}

// adapterAt returns nil if this node's configuration lacks the place.
func (d *delivery) adapterAt(at payment.Place) place {
	if at.OnRail() && d.Rails != nil {
		if r, ok := d.Rails(at); ok {
			return contained{railPlace{d, r}, d}
		}
	}
	if system, ok := d.systemAt(at); ok {
		return contained{systemPlace{d, at, system}, d}
	}
	return nil
}

// systemAt reports false for a rail, and for an account system that this node's configuration lacks.
func (e *Executor) systemAt(at payment.Place) (ams.System, bool) {
	switch {
	case at.OnRail():
		return nil, false
	case at.System == "":
		return e.Systems(at.Tenant)
	case e.Further.At == nil:
		return nil, false
	}
	return e.Further.At(at)
}

// abilitiesAt returns the zero value unless the place is an account system of this node.
func (e *Executor) abilitiesAt(at payment.Place) ams.Capabilities {
	if system, known := e.systemAt(at); known {
		return system.Capabilities()
	}
	return ams.Capabilities{}
}

// The defaults of a place's traits.
const (
	defaultPollEvery  = 5 * time.Second
	defaultMaxPending = 24 * time.Hour
)

// contained turns the panic of an adapter into an unknown outcome. Operations run on goroutines of their own, where it would end the node.
type contained struct {
	place
	delivery *delivery
}

func (c contained) lookUp(ctx context.Context, l *payment.Leg) (answer lookedUp) {
	defer c.recover(&answer.Result)
	return c.place.lookUp(ctx, l)
}

func (c contained) recheck(ctx context.Context, l *payment.Leg) (answer lookedUp) {
	defer c.recover(&answer.Result)
	return c.place.recheck(ctx, l)
}

func (c contained) send(ctx context.Context, o *payment.Operation, deadline time.Time) (answer rail.Result) {
	defer c.recover(&answer)
	return c.place.send(ctx, o, deadline)
}

func (c contained) query(ctx context.Context, o *payment.Operation) (answer rail.Result) {
	defer c.recover(&answer)
	return c.place.query(ctx, o)
}

func (c contained) recover(answer *rail.Result) {
	if cause := recover(); cause != nil {
		*answer = rail.Result{Reason: "the adapter panicked"}
		c.delivery.warn("an adapter panicked", "panic", fmt.Sprint(cause), "stack", string(debug.Stack()))
	}
}

func (d *delivery) warn(message string, args ...any) {
	if d.Log != nil {
		d.Log.Warn(message, append([]any{"transactionId", d.payment.Terms.TransactionID}, args...)...)
	}
}
