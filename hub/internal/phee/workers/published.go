package workers

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/scheme"
	"github.com/payhub/payhub/internal/phee/shape"
	"github.com/payhub/payhub/internal/sim/switchsim"
)

// Published serves the jobs of Payment Hub EE's workers, so that its flows run unchanged (payhub deploy --dfsp). participants are the
// tenants that use these flows over Mojaloop. Dev adds the mock connector and, without participants, a simulated switch between the
// tenants. ofTenants builds the job types that exist once for each tenant.
func (w *Workers) Published(
	inbox shape.Inbox, participants adapter.Participants,
) (shared []sdk.Handler, ofTenants []func() []sdk.Handler, err error) {
	isDev := w.Simulate != nil
	parts := phee.Parts{
		Tenants: w.Settings.TenantIDs(), Engine: w.Engine, Inbox: inbox, Inbound: &mojaloop.Inbound{Inbox: inbox, Engine: w.Engine}, Mocks: isDev,
	}
	systems, err := w.Systems()
	if err != nil {
		return nil, nil, err
	}
	parts.Systems = systems
	if parts.Providers, err = w.Wallets(); err != nil {
		return nil, nil, err
	}
	if parts.MPESA, err = w.Businesses(); err != nil {
		return nil, nil, err
	}
	switch {
	case len(participants) > 0:
		parts.Scheme = scheme.Confirming{Scheme: scheme.New(participants, w.Engine, time.Now), Log: w.Engine}
		parts.Outcome = dfsp.NewOutcomes(participants, w.Engine, api.TransferAPIs()...).Query
	case isDev:
		parts.Scheme = switchsim.New(parts.Inbound, directory(parts.Tenants, systems))
	}
	barrier := restored.NewBarrier(w.Engine)
	for _, id := range parts.Tenants {
		ofTenants = append(ofTenants, func() []sdk.Handler { return w.AwaitRecovery(barrier, parts.OfTenant(id)) })
	}
	return parts.Shared(), ofTenants, nil
}

// SchemeServer gives the switch's requests to Payment Hub EE's flows.
func (w *Workers) SchemeServer(p *adapter.Participant, inbox shape.Inbox) *adapter.Server {
	in := &mojaloop.Inbound{Inbox: inbox, Engine: w.Engine}
	return adapter.NewServer(p, scheme.NewEngine(w.Engine, in, p), scheme.NewInbox(inbox, w.Engine, time.Now))
}

// directory finds a party's tenant by querying each account system in order.
func directory(tenants []string, systems jobs.Systems) switchsim.Directory {
	return func(ctx context.Context, party contract.Party) (string, bool) {
		for _, id := range tenants {
			if system, ok := systems(id); ok {
				found := system.LookupParty(ctx, ams.PartyID{Type: party.Type, Identifier: party.ID, SubID: party.SubID})
				if _, known := found.Value(); known {
					return id, true
				}
			}
		}
		return "", false
	}
}
