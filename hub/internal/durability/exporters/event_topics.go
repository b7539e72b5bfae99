package exporters

import (
	"context"
	"errors"
	"reflect"

	"github.com/payhub/payhub/engine/export"
	enginenode "github.com/payhub/payhub/engine/node"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/durability/eventtopics"
	"github.com/payhub/payhub/internal/platform/mask"
)

// readEventTopics validates an entry of the kind kafka-events.
func readEventTopics(c *config.Loaded, entry Entry) (*eventtopics.Settings, error) {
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

func (n Node) eventTopicsExporter(one Configured) enginenode.Exporter {
	c := eventtopics.Config{Settings: *one.eventTopics, Store: n.Store, Payments: n.Payments}
	if one.masks {
		c.Masker = func(ctx context.Context) (*mask.Masker, error) {
			key, err := n.Keys.Await(ctx)
			if err != nil {
				return nil, err
			}
			return auditMasker(n.Settings.Mask, key.Seed())
		}
	}
	return enginenode.Exporter{
		ID: one.ID, Accept: eventtopics.Accept, Required: one.required, New: func() export.Exporter { return eventtopics.New(c) },
	}
}
