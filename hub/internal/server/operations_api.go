package server

import (
	"time"

	"github.com/payhub/payhub/hub/internal/clients/api"
	"github.com/payhub/payhub/hub/internal/config/tenant"
	"github.com/payhub/payhub/hub/internal/operators/action"
	"github.com/payhub/payhub/hub/internal/operators/backoffice"
	"github.com/payhub/payhub/hub/internal/orders/safeguards"
	"github.com/payhub/payhub/hub/internal/records/apikeys"
	"github.com/payhub/payhub/hub/internal/records/deployed"
	"github.com/payhub/payhub/internal/ops"
	"github.com/payhub/payhub/internal/platform/failure"
)

// startOperationsAPI serves the operations API and the jobs of operators' actions. store and payments may be nil.
func startOperationsAPI(h *Host, store *ops.Store, payments *paymentParts) (*backoffice.API, error) {
	access := h.listeners.access
	parts := backoffice.Dependencies{
		Dependencies: action.Dependencies{
			Engine: action.Gateway{Client: h.Client}, Store: store, Log: h.log, Now: time.Now,
			FourEyes: access.FourEyes(), ApprovalTime: h.Operations.ApprovalTime,
		},
		Timeout: backoffice.DefaultTimeout, Gate: access.Gate(), MaskFields: h.Mask.Fields, StallTimeout: h.Hub.StallTimeout,
		Places: backoffice.PlaceParts{Ledgers: h.ledgers},
		Admin:  backoffice.AdminParts{Client: h.Client, PreviousStore: h.Operations.PreviousStore},
	}
	if access.Keys != nil {
		parts.Admin.FileKeys = access.Keys.FileKeys
		h.onActive(func() { access.Keys.AcceptIssuedKeys(apikeys.NewStore(h.Client, time.Now).ReadTrusted) })
	}
	if h.HasRole("engine") || h.HasRole("gateway") {
		parts.Cluster = h.clusterFacts
	}
	doctor := examiner{Host: h, store: store}
	if payments != nil {
		doctor.bindings = payments.bindings
		if err := addTenantParts(&parts, h, payments); err != nil {
			return nil, err
		}
	}
	parts.Doctor = doctor.examine
	wrapActions(h, &parts)
	a, err := backoffice.New(parts)
	if err != nil {
		return nil, failure.AtStart(err)
	}
	a.Register(h.listeners.routes)
	if access.Guard != nil {
		h.onActive(func() { access.Guard.SetApprovals(approvals(a, deployed.New(store))) })
	}
	if payments != nil {
		api.Operators(a)(payments.api) // each needs the other
	}
	if store != nil {
		watchWork(h, a.Work(), store)
	}
	h.workers.serve(workerOperators, a.Handlers())
	return a, nil
}

// addTenantParts adds what only a node with tenants has.
func addTenantParts(parts *backoffice.Dependencies, h *Host, payments *paymentParts) error {
	reconciler, err := startReconciliation(h, parts.Store, payments.inbox)
	if err != nil {
		return err
	}
	rails, _ := h.rails() // the payments have opened them
	directory, err := h.places()
	if err != nil {
		return err
	}
	systems, err := readableSystems(h)
	if err != nil {
		return err
	}
	parts.Tenants = tenant.IDs(h.Hub.Tenants)
	parts.Payments = backoffice.PaymentParts{
		Refunds: h.intake, Intake: h.intake, Drafter: payments.batches, Systems: systems,
		Returns: new(h.safeguards().Returns(payments.inbox)), Exceptions: payments.inbox, Reconciler: reconciler,
		Client: h.Client, Suspense: safeguards.AccountsOf(h.Hub.Tenants).Suspense,
	}
	parts.Places.Directory, parts.Places.Rails, parts.Places.Submissions = *directory, rails, h.submissions()
	parts.Admin.Settings, parts.Admin.Webhooks, parts.Admin.Orders = &h.generations.follower, h.clients.Webhooks, h.clients.Orders
	return nil
}
