package server

import (
	"context"
	"errors"

	"github.com/payhub/payhub/hub/internal/clients/v1"
	"github.com/payhub/payhub/internal/payment"
	"github.com/payhub/payhub/internal/payment/public"
)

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
