// Package places has what the hub adds to the tenants' account systems and rails: their directory and identities, each rail's settings,
// pause and float, and the routes on which a provider reports news and incoming payments. Package gate has their queues and health.
package places

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/flows/contract/money"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/platform/cached"
)

// Configured is a rail with the settings of its tenant. It reads the rail's capabilities once.
type Configured struct {
	Rail  rail.Rail
	Place payment.Place
	Kind  string
	// PollEvery and MaxPending replace the rail's own, unless they are zero.
	PollEvery, MaxPending time.Duration
	// LowBalance is the float below which the rail is reported as low; the zero value never is.
	LowBalance money.Amount
	// Keys authenticate the reports of incoming payments, and References maps those to accounts.
	Keys       []string
	References References
	Rows       StatementRows

	Gate   *gate.Gate
	Engine *sdk.Client
	Now    func() time.Time
	Log    *slog.Logger
	Pulls  PullCheck

	capabilities cached.Value[rail.Capabilities]
	pause        pauseCache
	balance      atomic.Pointer[Balance]
	meter        meter
	listening
}

// listening is the state of a rail that receives its provider's notifications itself.
type listening struct {
	// listener is the handler of a rail.Listener, and recovered is the time up to which its payments have been pulled.
	listener  http.Handler
	recovered time.Time
	// push takes the results of a rail.Listener. [Callbacks.Register] sets it before anything is served.
	push func(context.Context, *Configured, rail.Push) (matched bool, err error)
}

// Set has the rails of all tenants, in the order of the configuration.
type Set []*Configured

// Find returns nil if the tenant has no such rail.
func (s Set) Find(tenant, id string) *Configured {
	i := slices.IndexFunc(s, func(c *Configured) bool { return c.Place == payment.Place{Tenant: tenant, Rail: id} })
	if i < 0 {
		return nil
	}
	return s[i]
}

// Capabilities implements rail.Rail.
func (c *Configured) Capabilities(ctx context.Context) (rail.Capabilities, error) {
	can, err := c.capabilities.Get(ctx, func(ctx context.Context) (rail.Capabilities, error) {
		if c.Gate.Down() { // only its probe may call it, not each waiting payment
			return rail.Capabilities{}, errors.New("the rail is down")
		}
		return c.Rail.Capabilities(ctx)
	})
	can.PollEvery, can.MaxPending = cmp.Or(c.PollEvery, can.PollEvery), cmp.Or(c.MaxPending, can.MaxPending)
	return can, err
}

// Send implements rail.Rail. It sends nothing while the rail is paused.
func (c *Configured) Send(ctx context.Context, op rail.Operation) rail.Result {
	state, err := c.pauseState(ctx)
	if err != nil {
		return rail.Result{State: rail.NotSent, Busy: true, Reason: "it is not known whether the rail is paused"}
	}
	if pause := state.pause; pause != nil && (op.Kind == rail.Payout || !pause.PayoutsOnly) {
		return rail.Result{State: rail.NotSent, Halted: true, Reason: "the rail is paused"}
	}
	return c.observe(ctx, op, c.Rail.Send(ctx, op))
}

// Query implements rail.Rail.
func (c *Configured) Query(ctx context.Context, op rail.Operation) rail.Result {
	announceResumption(ctx, c)
	return c.observe(ctx, op, c.Rail.Query(ctx, op))
}

// Cancel implements rail.Canceller, for a rail whose capabilities say that it is one.
func (c *Configured) Cancel(ctx context.Context, op rail.Operation) error {
	canceller, cancels := c.Rail.(rail.Canceller)
	if !cancels {
		return errors.New("the rail declares cancellations and has none")
	}
	return canceller.Cancel(ctx, op)
}

// readCallback returns Unknown, which makes the executor query, unless the rail reads callbacks.
func readCallback(ctx context.Context, c *Configured, op rail.Operation, r *http.Request, body []byte) rail.Result {
	reader, reads := c.Rail.(rail.CallbackReader)
	if !reads {
		return rail.Result{}
	}
	result := reader.ReadCallback(ctx, op, r, body)
	if result.State == rail.Unknown || result.State == rail.Mismatch {
		c.Log.Warn("a rail's callback does not settle its operation", "reference", op.Reference, "code", result.Code)
	}
	return c.observe(ctx, op, result)
}

func (c *Configured) observe(ctx context.Context, op rail.Operation, result rail.Result) rail.Result {
	if result.State == rail.Done || result.State == rail.Rejected {
		c.meter.outcome(op.Reference, result.State == rail.Done)
	}
	if err := result.Action.Validate(); err != nil {
		c.Log.Error("a payer's action is not shown to the caller", "reference", op.Reference, "error", err)
		result.Action = rail.Action{}
	}
	if op.Kind != rail.Collect || result.State != rail.Pending {
		result.Action = rail.Action{}
	}
	switch {
	case !needsOperator(result):
	case op.Incoming, op.Kind == rail.Payout && result.State == rail.Pending: // a query has failed, however old its operation is
		c.halt(ctx, result.Reason, c.Now())
	case op.Kind == rail.Payout:
		c.halt(ctx, result.Reason, op.SentAt)
	}
	return result
}

// FindParty implements rail.PartyFinder. A rail without a lookup accepts every party.
func (c *Configured) FindParty(ctx context.Context, party contract.Party) (string, rail.Result) {
	finder, finds := c.Rail.(rail.PartyFinder)
	if !finds {
		return "", rail.Result{State: rail.Done}
	}
	name, result := finder.FindParty(ctx, party)
	if needsOperator(result) {
		c.halt(ctx, result.Reason, c.Now())
	}
	return name, result
}

// needsOperator reports whether a failure pauses the payouts. The gate deals with one that has a scope.
func needsOperator(r rail.Result) bool { return r.Halted && r.Scope == "" }
