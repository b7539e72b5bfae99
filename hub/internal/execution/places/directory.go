package places

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/setback"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/payment"
)

// Place is an account system or a rail of a tenant.
type Place struct {
	payment.Place
	Kind string
	// CreditOnly is true for an account system that takes only credits, and cannot be queried.
	CreditOnly bool
	// Host tells an approver which server this node would call. It may be empty.
	Host string
	Gate *gate.Gate
	// Identify returns what [Identity] gives for the system that this node would call.
	Identify func(ctx context.Context) (string, error)
	// Probe makes a read while the place is down.
	Probe func(ctx context.Context) gate.Response
	// Witness is nil unless the place is a built-in ledger of this node.
	Witness *setback.Witness

	// rail is nil for an account system.
	rail  *Configured
	moves moves
}

// Directory has the places of all tenants, in the order of the configuration.
type Directory struct {
	All    []*Place
	Engine *sdk.Client
	Now    func() time.Time
	// Stop tells whether the engine was set back, which stops every place. It may be nil.
	Stop *restored.Barrier
}

// Find returns nil if this node lacks the place.
func (d *Directory) Find(at payment.Place) *Place {
	i := slices.IndexFunc(d.All, func(p *Place) bool { return p.Place == at })
	if i < 0 {
		return nil
	}
	return d.All[i]
}

// Named returns the place that an operator names: a tenant's further account system, its rail, or without a name its default system.
func (d *Directory) Named(tenant, name string) payment.Place {
	if at := (payment.Place{Tenant: tenant, System: name}); d.Find(at) != nil {
		return at
	}
	return payment.Place{Tenant: tenant, Rail: name}
}

// Gate returns nil if this node lacks the place.
func (d *Directory) Gate(at payment.Place) *gate.Gate {
	if p := d.Find(at); p != nil {
		return p.Gate
	}
	return nil
}

// CheckLedger is [setback.Witness.Check] for any place. It also fails while the engine is known to have been set back.
func (d *Directory) CheckLedger(ctx context.Context, at payment.Place) (liftedAt time.Time, err error) {
	if d.Stop != nil {
		liftedAt, err = d.Stop.CheckStop(ctx)
	}
	p := d.Find(at)
	if p == nil || err != nil {
		return liftedAt, err
	}
	resumedAt, err := p.Witness.Check(ctx)
	if resumedAt.After(liftedAt) {
		liftedAt = resumedAt
	}
	return liftedAt, err
}

// Available returns an error if a new payment has no way past the places that are down. Its caller reads the text.
func (d *Directory) Available(t payment.Terms) error {
	for _, at := range slices.Compact([]payment.Place{t.PayerPlace(), t.PayeePlace()}) {
		if !at.OnRail() && d.Gate(at).Refuses(gate.Call{Effect: gate.Begin}) {
			return fmt.Errorf("the account system of %s is down", at)
		}
	}
	rails := t.Route
	if len(rails) == 0 {
		rails = []string{cmp.Or(t.PayerRail, t.PayeeRail)}
	}
	send := gate.Call{Effect: gate.Begin, OnRail: true, Kind: string(payment.Payout), Payout: t.PayerRail == ""}
	if t.PayerRail != "" {
		send.Kind = string(payment.Collect)
	}
	for _, id := range rails {
		if id == "" || !d.Gate(payment.Place{Tenant: t.Owner(), Rail: id}).Refuses(send) {
			return nil
		}
	}
	return fmt.Errorf("the rail %s is down, and the payment has no other way", rails[0])
}

// Status is the state of a place. A pause or the stop of a ledger is that of all nodes, and the rest is what this node has seen.
type Status struct {
	Tenant string `json:"tenantId"`
	// Rail is empty for an account system.
	Rail string `json:"rail,omitempty"`
	// System is the id of a further account system.
	System string `json:"system,omitempty"`
	Kind   string `json:"kind"`
	gate.Status
}

// Status returns the state of the place.
func (p *Place) Status(ctx context.Context) Status {
	s := Status{Tenant: p.Tenant, Rail: p.Rail, System: p.System, Kind: p.Kind, Status: p.Gate.Status()}
	if p.rail != nil && p.rail.KnownToBePaused(ctx) {
		s.State = gate.StatePaused
	}
	if reason := p.WhyStopped(ctx); reason != "" {
		s.State, s.LastError, s.LastErrorAt = gate.StateDown, reason, time.Time{}
	}
	return s
}

// WhyStopped returns "" unless the place is a built-in ledger that was set back, or may have been.
func (p *Place) WhyStopped(ctx context.Context) string {
	_, _ = p.Witness.Check(ctx) // It reads the log. Its error also covers the short wait after a restart, which is no stop.
	return p.Witness.Reason()
}
