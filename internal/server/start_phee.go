package server

import (
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/ams/jobs"
	adapter "github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/gsma"
	"github.com/payhub/payhub/connectors/phee"
	pheegsma "github.com/payhub/payhub/connectors/phee/gsma"
	"github.com/payhub/payhub/connectors/phee/mojaloop"
	"github.com/payhub/payhub/connectors/phee/scheme"
	"github.com/payhub/payhub/connectors/phee/shape"
	"github.com/payhub/payhub/connectors/phee/switchsim"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/sim"
	"github.com/payhub/payhub/hub/tenant"
	"github.com/payhub/payhub/internal/config"
	"github.com/payhub/payhub/internal/hooks"
	"github.com/payhub/payhub/internal/server/simulator"
	"golang.org/x/oauth2/clientcredentials"
)

// listenProvider is where dev's mobile money provider is.
const listenProvider = "provider"

// gsmaCallbacks is where providers call back: our HTTP listener, below this path.
const gsmaCallbacks = "/gsma/callbacks"

// startPhee serves the jobs of Payment Hub EE's workers, so that its flows run as they are (payhub deploy --dfsp), and takes the
// callbacks of mobile money providers. In dev there are simulators behind them: a Mojaloop switch between the tenants, a mobile
// money provider for tenants without one, and the mocks.
func (n *node) startPhee(ctx context.Context, client *sdk.Client, inbox shape.Inbox, l *ledgers, wallets pheegsma.Providers, mux *http.ServeMux) error {
	if !n.HasRole("connectors") || len(n.Hub.Tenants) == 0 {
		return nil
	}
	systems, err := n.accountSystems(client, l)
	if err != nil {
		return err
	}
	parts := phee.Parts{Systems: systems, Providers: wallets, Engine: client, Inbox: inbox, Inbound: &mojaloop.Inbound{Inbox: inbox, Engine: client}}
	for _, t := range n.Hub.Tenants {
		parts.Tenants = append(parts.Tenants, t.ID)
	}
	participants, err := n.pheeParticipants()
	switch {
	case err != nil:
		return err
	case len(participants) > 0:
		parts.Scheme = scheme.Confirming{Scheme: scheme.New(participants, client, time.Now), Log: client}
		parts.Outcome = adapter.NewOutcomes(participants, client, api.TransferAPIs()...).Query
	case n.dev:
		parts.Scheme = switchsim.New(parts.Inbound, directory(parts.Tenants, systems))
	}
	parts.Mocks = n.dev
	if parts.MPESA, err = n.mpesaBusinesses(l.faults); err != nil {
		return err
	}
	if err := n.startMobile(ctx, client, parts, mux); err != nil {
		return err
	}
	return n.serveJobs(ctx, client, "phee", phee.Handlers(parts))
}

// takesPheeFlows tells whether what a Mojaloop scheme sends to a tenant goes to Payment Hub EE's flows. Unless the tenant says, it does
// when it pays by one of those that are published.
func takesPheeFlows(t config.Tenant) bool {
	pays := t.Flows[tenant.PurposeTransfer]
	published := strings.HasPrefix(pays, "PayerFundTransfer") || strings.HasPrefix(pays, "payer-fund-transfer")
	return t.Scheme == tenant.SchemeMojaloop && (t.Mojaloop.Flows == "phee" || t.Mojaloop.Flows == "" && published)
}

// pheeParticipants are the scheme's sides of the tenants that take Payment Hub EE's flows, for what they send.
func (n *node) pheeParticipants() (adapter.Participants, error) {
	all := adapter.Participants{}
	for _, t := range n.Hub.Tenants {
		if !takesPheeFlows(t) {
			continue
		}
		p, err := n.participant(t)
		if err != nil {
			return nil, failed("start", "hub.tenants: "+t.ID+": "+err.Error(), "")
		}
		n.onStop("participant "+t.ID, func(context.Context) error {
			p.Close()
			return nil
		})
		all[t.ID] = p
	}
	return all, nil
}

// schemeServer is what the scheme's hub calls of a tenant.
func schemeServer(t config.Tenant, p *adapter.Participant, starter *hooks.Starter, box adapter.Inbox) *adapter.Server {
	if !takesPheeFlows(t) {
		return adapter.NewServer(p, starter, box)
	}
	client := starter.Client
	in := &mojaloop.Inbound{Inbox: box, Engine: client}
	return adapter.NewServer(p, scheme.NewEngine(client, in, p), scheme.NewInbox(box, client, time.Now))
}

// directory finds a party's institution by asking each tenant's account system, in their order.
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

// providers are the mobile money providers of the tenants, for connectors.
func (n *node) providers(ctx context.Context, faults *sim.Faults) (pheegsma.Providers, error) {
	simulated := ""
	if n.dev && len(n.Hub.Tenants) > 0 {
		var err error
		if simulated, err = n.simulate(listenProvider, simulator.GSMA(), faults); err != nil {
			return nil, err
		}
	}
	clients := map[string]pheegsma.Provider{}
	for _, t := range n.Hub.Tenants {
		c := gsma.Config{BaseURL: t.GSMA.URL, Tenant: t.ID, APIKey: t.GSMA.APIKey, ClientID: t.GSMA.ClientID, HTTP: limitedClient(t.ID, t.GSMA.Limits)}
		if t.GSMA.CallbackURL != "" {
			c.CallbackURL = strings.TrimSuffix(t.GSMA.CallbackURL, "/") + gsmaCallbacks
		}
		if o := t.GSMA.OAuth; o.TokenURL != "" {
			tokens := (&clientcredentials.Config{TokenURL: o.TokenURL, ClientID: o.ClientID, ClientSecret: o.ClientSecret}).TokenSource(context.WithoutCancel(ctx))
			c.Token = func(context.Context) (string, error) {
				token, err := tokens.Token()
				if err != nil {
					return "", err
				}
				return token.AccessToken, nil
			}
		}
		if c.BaseURL == "" && simulated != "" {
			c.BaseURL, c.CallbackURL = simulated, "http://"+n.listeners[listenHTTP].Addr().String()+gsmaCallbacks
		}
		if c.BaseURL == "" {
			continue
		}
		client, err := gsma.New(c)
		if err != nil {
			return nil, failed("start", "hub.tenants: "+t.ID+": gsma.url: "+err.Error(), "")
		}
		clients[t.ID] = client
	}
	return func(tenant string) (pheegsma.Provider, bool) {
		p, ok := clients[tenant]
		return p, ok
	}, nil
}

// simulate starts a simulated system with the accounts that it begins with, and gives its address.
func (n *node) simulate(listener string, s simulator.System, faults *sim.Faults) (string, error) {
	if err := n.listeners.bind(listener, "127.0.0.1:0"); err != nil {
		return "", err
	}
	system, end, err := s.Simulate(faults, s.Accounts)
	if err != nil {
		return "", failed("start", "simulated "+s.Name+": "+err.Error(), "")
	}
	n.serveHTTP(listener, system)
	n.onStop("simulated "+s.Name, func(context.Context) error {
		end()
		return nil
	})
	return "http://" + n.listeners[listener].Addr().String(), nil
}
