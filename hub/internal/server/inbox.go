package server

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/payhub/payhub/flows"
	"github.com/payhub/payhub/flows/contract"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/connect/participant"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// startInbox serves the jobs and endpoints of inbound messages.
func startInbox(h *Host) (*inbox.Inbox, error) {
	n, client := h.node, h.Client
	key, err := signingkey.Open(hubKeyFile(n.Loaded))
	if err != nil {
		return nil, failure.AtStart(err)
	}
	peers, err := n.outbound().Peers(h.listeners.access.Certificates)
	if err != nil {
		return nil, failure.New("start", "hub.peers: "+err.Error(),
			`each is {name: …, url: …, publicKey: …, ca: …}, with ca only for a private CA; "payhub inbox key" prints a hub's key`)
	}
	metrics, err := inbox.NewMetrics(n.telemetry.Metrics)
	if err != nil {
		return nil, failure.AtStart(err)
	}
	serves := map[string]bool{}
	for _, t := range n.Hub.Tenants {
		serves[t.ID] = true
	}
	callbacks, err := railCallbacks(h, peers)
	if err != nil {
		return nil, err
	}
	box := inbox.New(client,
		inbox.DeliverTo(places.MessageCallback, func(ctx context.Context, m contract.Inbound) (int64, error) {
			return callbacks.Deliver(ctx, m)
		}),
		inbox.DeliverTo(places.MessagePush, func(ctx context.Context, m contract.Inbound) (int64, error) {
			return callbacks.DeliverPush(ctx, m)
		}),
		inbox.Tenants(func(tenant string) bool { return serves[tenant] }),
		inbox.Peers(key, peers...), inbox.Observe(metrics), inbox.Logger(n.log), inbox.Refunds(h.intake.RefundOf),
		participant.Heeds(client, n.Hub.Tenants),
		inbox.Action(contract.InboxCompensate, flows.LateBooking), inbox.Action(contract.InboxRefund, flows.LateReversal),
		inbox.Collections(flows.LateCollection), h.participants.TransferQueries(), wrapLateResults(),
		inbox.Changed(h.safeguards().PaymentChanged))
	callbacks.Receive, callbacks.Archive, callbacks.Report = box.Receive, h.archive, h.safeguards().Returns(box).Report
	h.startJob(periodic.WaitingReturns, h.safeguards().BookWaitingReturns(box, *callbacks))
	callbacks.Register(h.listeners.routes)
	runSubmissions(h, callbacks)
	box.Register(h.listeners.routes)
	denied := guard.RecordMessages()       // the inbox publishes with the hub's own role
	if h.Gateway.Security.Mode != "none" { // a consent or a decision starts a payment too
		denied = append(denied, contract.OperatorMessages()...)
		denied = append(denied, contract.MessagePayerConsent)
	}
	h.listeners.routes.Handle(inbox.MessagesPath, box.MessagesExcept(denied...))
	h.workers.serve("inbox", box.Handlers())
	return box, nil
}

func hubKeyFile(c *config.Loaded) string {
	return cmp.Or(c.Hub.Key, filepath.Join(c.Engine.Data, "hub.key"))
}
