package participant

import (
	"context"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/connect"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/intake"
)

// Set has the tenants of the scheme mojaloop, by id. Each function opens its participant once.
type Set map[string]func() (*mojaloop.Participant, error)

// Of opens the participants of the wanted tenants, which must be in the set.
func (s Set) Of(tenants []tenant.Tenant, wanted func(tenant.Tenant) bool) (all mojaloop.Participants, err error) {
	all = mojaloop.Participants{}
	for _, t := range tenants {
		if !wanted(t) {
			continue
		}
		if all[t.ID], err = s[t.ID](); err != nil {
			return nil, connect.TenantFailure(t.ID, err)
		}
	}
	return all, nil
}

// Rail returns a tenant's scheme as a rail.
func (s Set) Rail(c *config.Loaded, engine *sdk.Client, tenantID string) (rail.Rail, error) {
	p, err := s[tenantID]()
	if err != nil {
		return nil, err
	}
	isAlone := !c.Clustered() && c.Hub.Gateway == "" && c.HasRole("hub")
	return mojaloop.NewRail(p, engine, isAlone), nil
}

// ServeRail gives a tenant's rail the switch's messages about its payments, which may be in flight whatever the default flow is.
// on is nil if the scheme is no rail of the tenant.
func ServeRail(on *places.Configured, server *mojaloop.Server, starter *intake.Starter) {
	if on == nil {
		return
	}
	if scheme, ok := on.Rail.(*mojaloop.Rail); ok {
		scheme.Serve(server, starter)
		scheme.Paused = on.KnownToBePaused
	}
}

// ConfirmHolder returns [mojaloop.Participant.ConfirmHolder] for any tenant of the set.
func (s Set) ConfirmHolder(engine *sdk.Client) v1.ConfirmHolder {
	return func(ctx context.Context, tenantID string, found contract.Party, query int64) (contract.SchemeAnswer, error) {
		p, err := s[tenantID]()
		if err != nil {
			return contract.SchemeAnswer{}, err
		}
		return p.ConfirmHolder(ctx, engine, found, query)
	}
}

// TransferQueries lets the inbox query the switch about a transfer.
func (s Set) TransferQueries() inbox.Option {
	queries := map[string]inbox.TransferQuery{}
	for tenant, open := range s {
		queries[tenant] = func(ctx context.Context, transferID, destination string) error {
			p, err := open()
			if err != nil {
				return err
			}
			return p.SayTransferQuery(ctx, transferID, destination)
		}
	}
	return inbox.TransferQueries(queries)
}

// Heeds lets a Mojaloop message decide a payment only if its sender may, by [mojaloop.MayDecide].
func Heeds(engine *sdk.Client, tenants []tenant.Tenant) inbox.Option {
	hubIDs := map[string][]string{}
	for _, t := range tenants {
		hubIDs[t.ID] = t.Mojaloop.HubIDs
	}
	return inbox.Heeds(func(ctx context.Context, m contract.Inbound) (bool, error) {
		if m.Channel != contract.ChannelMojaloop {
			return true, nil
		}
		return mojaloop.MayDecide(ctx, engine, hubIDs[m.Tenant], m)
	})
}
