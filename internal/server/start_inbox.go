package server

import (
	"context"
	"net/http"
	"path/filepath"

	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/inbox"
)

// startInbox serves the jobs and endpoints of messages from outside. Adapters of schemes hand theirs to what it returns.
func (n *node) startInbox(ctx context.Context, client *sdk.Client, payments *api.API, mux *http.ServeMux) (*inbox.Inbox, error) {
	key, err := SigningKey(n.hubKeyFile())
	if err != nil {
		return nil, failed("start", err.Error(), "")
	}
	peers, err := n.peers()
	if err != nil {
		return nil, failed("start", "hub.peers: "+err.Error(), `each is {name: …, url: …, publicKey: …, ca: …}, the last where another authority signs its certificate; "payhub inbox key" prints a hub's key`)
	}
	metrics, err := inbox.NewMetrics(n.metrics)
	if err != nil {
		return nil, failed("start", err.Error(), "")
	}
	serves, schemeHubs := map[string]bool{}, map[string][]string{}
	for _, t := range n.Hub.Tenants {
		serves[t.ID], schemeHubs[t.ID] = true, t.Mojaloop.HubIDs
	}
	box := inbox.New(client,
		inbox.Tenants(func(tenant string) bool { return serves[tenant] }),
		inbox.Peers(key, peers...), inbox.Observe(metrics), inbox.Logger(n.log), inbox.Refunds(payments.RefundOf),
		inbox.Heeds(func(ctx context.Context, m contract.Inbound) (bool, error) {
			if m.Channel != contract.ChannelMojaloop {
				return true, nil
			}
			return mojaloop.MayDecide(ctx, client, schemeHubs[m.Tenant], m)
		}),
		inbox.Action(contract.InboxCompensate, flows.LateBooking), inbox.Action(contract.InboxRefund, flows.LateReversal),
		inbox.Collections(flows.LateCollection),
		inbox.Changed(func(ctx context.Context, payment contract.EndedPayment, change contract.Change) error {
			return paymentChanged(ctx, client, payment, change)
		}))
	box.Register(mux)
	mux.Handle(inbox.MessagesPath, box.Messages())
	return box, n.serveJobs(ctx, client, "inbox", box.Handlers())
}

// hubKeyFile is where this hub's key is.
func (n *node) hubKeyFile() string {
	if n.Hub.Key != "" {
		return n.Hub.Key
	}
	return filepath.Join(n.Engine.Data, "hub.key")
}
