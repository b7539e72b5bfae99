package workers

import (
	"time"

	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/phee"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/mojaloop"
	"github.com/payhub/payhub/internal/phee/scheme"
	"github.com/payhub/payhub/internal/phee/shape"
)

// Published serves the jobs of Payment Hub EE's workers, so that its flows run unchanged (payhub deploy --dfsp). participants are the
// tenants that use these flows over Mojaloop. Dev adds the mock connector. ofTenants builds the job types that exist once for each tenant.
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
	if len(participants) > 0 {
		parts.Scheme = scheme.Confirming{Scheme: scheme.New(participants, w.Engine, time.Now), Log: w.Engine}
		parts.Outcome = dfsp.NewOutcomes(participants, w.Engine, api.TransferAPIs()...).Query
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
