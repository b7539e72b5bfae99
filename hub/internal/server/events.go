package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/hub/internal/clients/feed"
	"github.com/payhub/payhub/hub/internal/clients/v1/rest"
	"github.com/payhub/payhub/hub/internal/clients/webhook"
	"github.com/payhub/payhub/hub/internal/records/restored"
	"github.com/payhub/payhub/internal/auth"
	"github.com/payhub/payhub/internal/auth/guard"
	"github.com/payhub/payhub/internal/callback"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
	"github.com/payhub/payhub/internal/platform/signingkey"
)

// startEvents serves the event feed and the webhooks. store may be nil.
func startEvents(
	h *Host, routes *rest.Server, payments feed.Payments, store *ops.Store, network callback.Network,
) (*webhook.Service, error) {
	key, err := signingkey.Open(hubKeyFile(h.Loaded))
	if err != nil {
		return nil, failure.New("start", "hub.key: "+err.Error(), "")
	}
	events := feed.Feed{Log: ops.NewEventLog(store), Payments: payments, RestoredAt: func(ctx context.Context) (time.Time, error) {
		last, err := restored.Last(ctx, h.Client)
		return last.At, err
	}}
	webhooks := webhook.New(webhook.Config{
		Engine: h.Client, Store: store, Feed: events, Tenants: routes.Tenants, Network: network, Key: key.Seed(), Now: time.Now, Log: h.log,
		Jobs: h.telemetry.Jobs, Record: h.telemetry.Record,
		Reach: func(caller, tenant string) (auth.Reach, error) {
			return guard.ReachOf(h.listeners.access.Keys, caller, tenant, time.Now())
		},
	})
	for _, route := range append(events.Routes(), webhooks.Routes()...) {
		if store == nil {
			route.Handle = needsStore
		}
		routes.Add(route)
	}
	if store != nil {
		h.background(webhooks.Run)
	}
	return webhooks, nil
}

func needsStore(*rest.Request) (rest.Response, error) {
	return rest.Response{}, rest.Errorf(rest.NotSupported, "events and webhooks need an operations store, and this node has none")
}
