package exporters

import (
	"context"
	"errors"
	"reflect"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	v1 "github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
	"github.com/payhub/payhub/internal/platform/mask"
)

// readEventTopics validates an entry of the kind kafka-events.
func readEventTopics(c *config.Loaded, entry ExporterEntry) (*eventtopics.Settings, error) {
	var s eventtopics.Settings
	if err := config.Object(entry.Rest, &s); err != nil {
		return nil, err
	}
	switch {
	case entry.Payments || entry.PaymentUpdates || !reflect.ValueOf(entry.Filter).IsZero():
		return nil, errors.New("filter, payments and paymentUpdates do not apply to this kind")
	case c.Operations.Store == "none":
		return nil, errors.New("it reads the operations store, and operations.store is none")
	case s.EventsTopic != "" && c.HasRole("engine") && !c.HasRole("hub") && !c.HasRole("connectors"):
		return nil, errors.New("eventsTopic needs the role hub or connectors on each node with the role engine")
	}
	return &s, s.Validate()
}

func eventTopicsExporter(n *node, keys *auditKeys, store *ops.Store, one configuredExporter) enginenode.Exporter {
	c := eventtopics.Config{Settings: *one.eventTopics, Store: store, Payments: currentPayments{n.generations}}
	if one.masks {
		c.Masker = func(ctx context.Context) (*mask.Masker, error) {
			key, err := keys.await(ctx)
			if err != nil {
				return nil, err
			}
			return auditMasker(n.Mask, key.Seed())
		}
	}
	return enginenode.Exporter{
		ID: one.id, Accept: eventtopics.Accept, Required: one.required, New: func() export.Exporter { return eventtopics.New(c) },
	}
}

// currentPayments shows payments as /v1 does. The engine, and with it the exporter, starts before the first generation.
type currentPayments struct{ generations *generations }

var errNoGeneration = errors.New("the node is still starting")

// Resolve has nothing to do, because the viewer is a whole tenant.
func (currentPayments) Resolve(_ context.Context, viewer public.Viewer) (public.Viewer, error) {
	return viewer, nil
}

func (c currentPayments) Show(ctx context.Context, p *payment.Payment, viewer public.Viewer) (public.Payment, error) {
	if c.generations.current.Load() == nil {
		return public.Payment{}, errNoGeneration
	}
	g, release := c.generations.acquire()
	defer release()
	return (&v1.API{Refunds: g.refunds}).Show(ctx, p, viewer)
}

func (c currentPayments) Original(ctx context.Context, p *payment.Payment) (*payment.Payment, error) {
	if c.generations.current.Load() == nil {
		return nil, errNoGeneration
	}
	g, release := c.generations.acquire()
	defer release()
	return (&v1.API{Refunds: g.refunds}).Original(ctx, p)
}
