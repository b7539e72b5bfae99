package server

import (
	"cmp"
	"context"
	"net/http"

	"github.com/payhub/payhub/adapters/ams"
	"github.com/payhub/payhub/adapters/mojaloop"
	"github.com/payhub/payhub/connectors/sdk"
	"github.com/payhub/payhub/hub/internal/config/netconf"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/operators/doctor"
	"github.com/payhub/payhub/hub/internal/operators/recovery"
	"github.com/payhub/payhub/hub/internal/orders/inbox"
	"github.com/payhub/payhub/hub/internal/orders/intake"
	"github.com/payhub/payhub/hub/internal/orders/request"
	"github.com/payhub/payhub/hub/internal/phee/decisions"
	"github.com/payhub/payhub/hub/internal/phee/flowend"
	"github.com/payhub/payhub/hub/internal/phee/imports"
	"github.com/payhub/payhub/hub/internal/phee/lateresults"
	"github.com/payhub/payhub/hub/internal/phee/reader"
	"github.com/payhub/payhub/hub/internal/phee/refunds"
	"github.com/payhub/payhub/hub/internal/phee/restore"
	"github.com/payhub/payhub/hub/internal/phee/retired"
	"github.com/payhub/payhub/hub/internal/phee/starter"
	pheeworkers "github.com/payhub/payhub/hub/internal/phee/workers"
	"github.com/payhub/payhub/hub/internal/server/telemetry"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/payment/admitted"
	"github.com/payhub/payhub/internal/phee/dfsp"
	"github.com/payhub/payhub/internal/phee/jobs"
	"github.com/payhub/payhub/internal/phee/observer"
	"github.com/payhub/payhub/internal/platform/periodic"
	"github.com/payhub/payhub/internal/upgrade"
)

// This file puts the code for payments without legs in place. That code is in hub/internal/phee.

// pheeWorkers is the part of a Host that serves flows without legs.
type pheeWorkers struct{ *pheeworkers.Workers }

func newPheeWorkers(h *Host) pheeWorkers {
	o := pheeworkers.Options{
		Settings: h.Loaded, Engine: h.Client, Log: h.log, Participants: h.participants, Tokens: h.darajaTokens,
		Systems: func() (jobs.Systems, error) { return h.accountSystems() },
		HTTP: func(tenant string, limits netconf.Limits) *http.Client {
			return h.outbound().LimitedClient(tenant, limits, nil)
		},
	}
	if h.dev {
		o.Simulate = func(provider string) (string, string, error) { return simulateProvider(h, provider) }
	}
	return pheeWorkers{pheeworkers.New(o)}
}

func openGSMA(h *Host, _ []tenant.Tenant) (Scheme, error) {
	c, err := h.phee.GSMA(h.Inbox)
	return Scheme(c), err
}

func openMPESA(h *Host, _ []tenant.Tenant) (Scheme, error) {
	c, err := h.phee.MPESA(h.Inbox)
	return Scheme(c), err
}

// openPhee serves the jobs of Payment Hub EE's workers.
func openPhee(h *Host, tenants []tenant.Tenant) (Scheme, error) {
	if !h.HasRole("connectors") {
		return Scheme{}, nil
	}
	participants, err := h.participants.Of(tenants, tenant.Tenant.UsesPheeFlows)
	if err != nil {
		return Scheme{}, err
	}
	shared, ofTenants, err := h.phee.Published(h.Inbox, participants)
	for _, build := range ofTenants {
		h.workers.serveOnDemand("phee", build)
	}
	return Scheme{Handlers: shared}, err
}

// The Mojaloop adapter has further jobs for flows without legs, and leaves their transfers to a fallback.
var (
	schemeHandlers = dfsp.Handlers
	schemeFallback = dfsp.Fallback{}
)

// schemeServer serves the switch's requests to a tenant.
func schemeServer(h *Host, t tenant.Tenant, p *mojaloop.Participant) *mojaloop.Server {
	if t.UsesPheeFlows() {
		return h.phee.SchemeServer(p, h.Inbox)
	}
	return mojaloop.NewServer(p, h.starter, h.Inbox)
}

// openSharedSystem opens a tenant's default account system, which the ams.* jobs call too.
func openSharedSystem(h *Host) func(tenant.Tenant) (ams.System, error) {
	notesOf := h.phee.Notes()
	return func(t tenant.Tenant) (ams.System, error) {
		system, err := h.systems().Open(t, admitted.Routed{Otherwise: notesOf(t.ID)}, h.ledgers[t.ID])
		if err != nil {
			return nil, err
		}
		return jobs.OnlyWithLegs(system), nil
	}
}

// wrapActions lets operators decide, recover and import the payments without legs.
func wrapActions(h *Host, d *backoffice.Dependencies) {
	d.Payments.WrapDecider, d.Admin.WrapRecoverer = decisions.Wrap, WrapRecoverer
	if d.Payments.Intake != nil {
		d.Payments.Importer = imports.Importer{Engine: h.Client, Keys: importedKeys(h), Store: d.Store, Log: h.log}
	}
}

// WrapRecoverer completes a recovery, also one that the command line runs by itself.
var WrapRecoverer recovery.Wrapper = restore.Wrap

// wrapLateResults lets the inbox judge the late messages of payments without legs.
func wrapLateResults() inbox.Option { return inbox.WrapLateResults(lateresults.Wrap) }

// wrapIntake lets the intake start, read and refund payments without legs.
func wrapIntake(h *Host) {
	h.starter.Launcher = &starter.Launcher{Next: h.starter, Tenants: h.intake.Tenants}
	h.intake.Reader, h.intake.Refunder = reader.Reader{Next: intake.JournalReader{}}, refunds.Numbered{Next: intake.BookRefunder{}}
	if !h.isMocked() {
		h.intake.Foreign = importedKeys(h)
	}
}

func refundChecker(h *Host) request.Checker {
	return refunds.Checker{Next: request.BookChecker{Orders: h.intake}, Orders: h.intake}
}

// describeAccountSystemJobs returns the handlers of the ams.* jobs, for their description only.
func describeAccountSystemJobs() []sdk.Handler { return jobs.Handlers(nil) }

// startReaper serves the jobs that resolve stale holds, and keeps each tenant's reaper process running.
func startReaper(ctx context.Context, h *Host) error {
	handlers, err := h.phee.ReaperHandlers(ctx, h.safeguards().PaymentChanged)
	if len(handlers) == 0 {
		return err
	}
	h.workers.serve("reaper", handlers)
	supervise, warnings := h.phee.SuperviseReapers()
	h.onWarnings(warnings)
	h.startJob(periodic.ReaperSupervision, supervise)
	return nil
}

// otherFlows lets the metrics count the payments without legs.
func otherFlows() telemetry.OtherFlows { return flowend.New() }

// sweepStalledFlows watches for payments without legs that have stalled.
func sweepStalledFlows(h *Host, store *ops.Store) {
	h.startJob(periodic.ObservedSweep, h.phee.Sweep(store))
}

// importedKeys returns the node's view of the keys that Payment Hub EE has used. It migrates the last release's imports.
func importedKeys(h *Host) *imports.Keys {
	keys, _ := keep(h.node, "imported keys", func(p process) (*imports.Keys, error) {
		keys := imports.NewKeys(cmp.Or(h.workers.polling, h.Client))
		p.background(func(ctx context.Context) { keys.Migrate(ctx, p.log) })
		return keys, nil
	})
	return keys
}

func declaredMoneyJobs(tenants *tenant.Directory) (jobTypes []string) {
	for _, t := range tenants.All() {
		for _, d := range t.Declarations() {
			if d.Step != observer.StepNone {
				jobTypes = append(jobTypes, d.Type)
			}
		}
	}
	return jobTypes
}

// requireBinding returns [intake.Starter.RequireBinding].
func requireBinding(h *Host, tenants *tenant.Directory) func(context.Context, tenant.Tenant, string) error {
	g := retired.Guard{Tenants: tenants, ChoseLegs: h.Retired[upgrade.DefaultFlows] != "", ServesJobs: hasAccountSystems(h)}
	if h.isMocked() {
		return g.RequireBinding
	}
	client := cmp.Or(h.workers.polling, h.Client)
	g.Watch, _ = keep(h.node, "retired flows", func(process) (*retired.Watch, error) {
		return retired.NewWatch(client, h.generations.store, h.archive.Keeps), nil
	})
	h.poll(retired.RefreshInterval, func(ctx context.Context) {
		if err := g.Refresh(ctx); err != nil {
			h.log.Debug("the deployed flows cannot be read", "error", err)
		}
	})
	return g.RequireBinding
}

func (x examiner) outdatedFlows(ctx context.Context) []doctor.Finding {
	return append(retired.DiagnoseProviders(x.Hub.Tenants), retired.DiagnoseFlows(ctx, x.store)...)
}
