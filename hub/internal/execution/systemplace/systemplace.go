// Package systemplace makes the place of an account system from its settings. Package places itself reads no settings.
package systemplace

import (
	"cmp"
	"context"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/execution/gate"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/internal/payment"
)

// Identity changes with creditOnly, so that a credit in doubt is not queried and repeated because that setting was removed.
func Identity(a tenant.AccountSystem) string {
	kind := cmp.Or(a.Kind, "ledger")
	if a.CreditOnly {
		kind += " credit-only"
	}
	return places.Identity(kind, a.URL, a.Tenant)
}

// New returns the place of an account system. find returns its client, which may be opened later.
func New(at payment.Place, a tenant.AccountSystem, queue *gate.Gate, find func() ams.System) *places.Place {
	identity := Identity(a)
	return &places.Place{
		Place: at, Kind: cmp.Or(a.Kind, "ledger"), CreditOnly: a.CreditOnly, Host: places.HostOf(a.URL), Gate: queue,
		Identify: func(context.Context) (string, error) { return identity, nil },
		Probe: func(ctx context.Context) gate.Response {
			if system := find(); system != nil && system.Health(ctx) == nil {
				return gate.Responded
			}
			return gate.Unavailable
		},
	}
}
