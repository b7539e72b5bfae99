package server

import (
	"context"

	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/internal/authoring/deployed"
	"github.com/payhub/payhub/hub/internal/backoffice"
	"github.com/payhub/payhub/hub/ops"
)

// startOperationsAPI serves the operations API and the jobs of operators' actions. store and payments may be nil.
func startOperationsAPI(h *Host, store *ops.Store, payments *paymentParts) (*backoffice.API, error) {
	access := h.listeners.access
	kinds, err := access.FourEyes()
	if err != nil {
		return nil, startFailure(err)
	}
	options := []backoffice.Option{
		backoffice.Logger(h.log), backoffice.FourEyes(h.Operations.ApprovalTime, kinds...), backoffice.Actions(operator{h.Client}, nil),
		backoffice.Authorize(access.Gate()), backoffice.Ledgers(h.ledgers), backoffice.MaskFields(h.Mask.Fields),
		backoffice.Recovers(h.Client, h.Operations.PreviousStore),
	}
	if h.HasRole("engine") || h.HasRole("gateway") {
		options = append(options, backoffice.Engines(func(ctx context.Context) backoffice.Cluster { return clusterFacts(ctx, h.process) }))
	}
	doctor := examiner{Host: h, store: store}
	if payments != nil {
		doctor.bindings = payments.bindings
		reconciler, err := startReconciliation(h, store, payments.inbox)
		if err != nil {
			return nil, err
		}
		all, _ := h.rails() // the payments have opened them
		directory, err := h.places()
		if err != nil {
			return nil, err
		}
		systems, err := readableSystems(h)
		if err != nil {
			return nil, err
		}
		options = append(options, backoffice.Drafts(api.Batches{API: payments.api}, systems))
		options = append(options, backoffice.ExpiredReturns(expiredReturns(h, store, payments.inbox)))
		options = append(options, backoffice.Rails(all), backoffice.Places(directory), backoffice.Settings(h.generations.follower))
		options = append(options, backoffice.Actions(operator{h.Client}, h.intake), backoffice.Submissions(h.submissions()))
		options = append(options, backoffice.Inbox(payments.inbox), backoffice.Reconciles(reconciler))
		options = append(options, backoffice.Intake(h.intake), h.clients, backoffice.Tenants(tenantIDs(h.Hub.Tenants)...))
	}
	a := backoffice.New(store, append(options, backoffice.Doctor(doctor.examine))...)
	a.Register(h.listeners.routes)
	if access.Guard != nil {
		h.onActive(func() { access.Guard.SetApprovals(approvals(a, deployed.New(store))) })
	}
	if payments != nil {
		api.Operators(a)(payments.api) // each needs the other
	}
	h.workers.serve(workerOperators, a.Handlers())
	return a, nil
}
