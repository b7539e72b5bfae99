package server

import (
	"context"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/execution/places"
	"github.com/payhub/payhub/hub/internal/execution/receipts"
	"github.com/payhub/payhub/hub/internal/orders/safeguards"
	"github.com/payhub/payhub/hub/internal/rules/hooks"
	"github.com/payhub/payhub/internal/payment/journal"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/platform/retry"
)

// firstRailCheck lets the listeners serve before a rail's balance and its lost incoming payments are first read.
const firstRailCheck = 5 * time.Second

// serveRails serves the routes that rails call, and returns their paths.
func serveRails(h *Host, payments *api.API) ([]string, error) {
	all, err := h.rails()
	if err != nil {
		return nil, err
	}
	intake := places.Intake{URL: publicAddress(h), Receive: h.intake.ReceiveIncoming, Validator: newValidator(h)}
	routes := h.listeners.routes
	payments.RegisterIncoming(routes, all)
	all.Listen(routes, intake)
	all.ServeValidations(routes, intake.Validator)
	h.telemetry.WatchRails(all)
	for _, c := range all {
		if c.NeedsChecks() {
			startRailJobs(h, c, intake)
		}
	}
	return []string{api.IncomingPath, places.CallbackPath, places.EventsPath, places.ResultsPath, places.ValidationsPath}, nil
}

func startRailJobs(h *Host, c *places.Configured, intake places.Intake) {
	h.background(func(ctx context.Context) {
		retry.Sleep(ctx, firstRailCheck)
		h.telemetry.Jobs.Run(ctx, periodic.RailCheck.For(c.Place.String()), func(ctx context.Context, _ time.Time) error {
			c.ReadBalance(ctx)
			return c.Recover(ctx, intake)
		})
	})
	h.startJob(periodic.RailTopUp.For(c.Place.String()), c.AwaitTopUp)
}

// newValidator returns the check of incoming payments against the account systems of this node.
func newValidator(h *Host) places.Validator {
	return places.Validator{
		Collections: places.Collections{Engine: h.Client, Read: journal.Read},
		Internal:    safeguards.AccountsOf(h.Hub.Tenants).IsInternal,
		System: func(tenant string) (ams.System, error) {
			if !h.HasRole("connectors") {
				return nil, places.ErrNoSystems
			}
			return reachableSystem(h, tenant)
		},
		Admits: func(ctx context.Context, on *places.Configured, in rail.Incoming, system ams.System, payee ams.Party) (bool, error) {
			return h.intake.AdmitsIncoming(ctx, hooks.EvaluateAt(h.Client), on, in, h.intake.CustomerAt(ctx, on.Place.Tenant, system, payee))
		},
		TransactionID: func(ctx context.Context, on *places.Configured, in rail.Incoming) (string, error) {
			key, err := receipts.Receipt{On: on, Reference: in.ProviderReference}.Key(ctx)
			return key.Key, err
		},
	}
}
