package scenario

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/connectors/rail"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/engine/gatewaypb"
	"github.com/payhub/payhub/engine/record"
	"github.com/payhub/payhub/hub/internal/config"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/starts"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/payment"
)

// Wiring builds the payment parts of a hub from its settings, as a node does.
type Wiring func(*config.Loaded, Mocks) (Hub, error)

// Mocks replace everything around those parts.
type Mocks struct {
	Client *sdk.Client
	Models *deployed.Models
	Now    func() time.Time
	System func(payment.Place) ams.System
	// Rail is every rail and scheme.
	Rail rail.Rail
}

// Hub is the entrance of payments, and the handlers of the hub's own jobs.
type Hub struct {
	Orders     *intake.Service
	Agreements starts.Agreements
	Handlers   []sdk.Handler
}

// runningHub is the hub of one case.
type runningHub struct {
	orders     *intake.Service // nil without settings
	agreements starts.Agreements
	handlers   map[string]sdk.Handler
	worker     *sdk.Worker

	mu  sync.Mutex
	err error // the first one that a handler has met, and that must fail the case
}

func (r *run) openHub() (err error) {
	var hub Hub
	if r.settings == nil {
		hub = r.bareHub()
	} else if hub, err = r.suite.wire(r.settings, r.mocks()); err != nil {
		return fmt.Errorf("a hub would not start with these settings: %w", err)
	}
	if hub.Orders != nil {
		if err := r.suite.checkHooks(hub.Orders.Tenants); err != nil {
			return err
		}
	}
	r.hub.orders, r.hub.agreements, r.hub.handlers = hub.Orders, hub.Agreements, map[string]sdk.Handler{}
	r.hub.worker = r.client.NewWorker(hub.Handlers, sdk.Logger(slog.New(slog.DiscardHandler)))
	for _, h := range hub.Handlers {
		r.hub.handlers[h.Type()] = h
	}
	return nil
}

func (r *run) mocks() Mocks {
	tags := map[string]string{}
	for id, p := range r.suite.processes {
		tags[id] = p.VersionTag
	}
	return Mocks{Client: r.client, Models: deployed.Only(tags), Now: r.engine.clock, System: r.systemAt, Rail: mockRail{r.places}}
}

func (h *runningHub) serves(jobType string) bool {
	_, served := h.handlers[jobType]
	return served
}

// fail keeps an error that a handler would only retry or turn into an incident. It ignores nil.
func (h *runningHub) fail(err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.err = cmp.Or(h.err, err)
}

// perform gives an activated job to its handler.
func (h *runningHub) perform(ctx context.Context, key int64, job *record.Job) error {
	h.fail(h.worker.Perform(ctx, activated(key, job)))
	return h.err
}

func activated(key int64, job *record.Job) *gatewaypb.ActivatedJob {
	return &gatewaypb.ActivatedJob{
		Key: key, Type: job.Type, Retries: job.Retries, Deadline: job.Deadline, TenantId: record.DefaultTenant,
		ProcessInstanceKey: job.ProcessInstanceKey, BpmnProcessId: job.BpmnProcessID, ProcessDefinitionKey: job.ProcessDefinitionKey,
		ProcessDefinitionVersion: job.ProcessDefinitionVersion, ElementId: job.ElementID, ElementInstanceKey: job.ElementInstanceKey,
		CustomHeaders: string(job.CustomHeaders.AppendJSON(nil)), Variables: string(job.Variables.AppendJSON(nil)),
	}
}
