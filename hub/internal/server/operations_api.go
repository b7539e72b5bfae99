package server

import (
	"context"

	"github.com/payhub/payhub/hub/api"
	"github.com/payhub/payhub/hub/internal/authoring/deployed"
	"github.com/payhub/payhub/hub/operations"
	"github.com/payhub/payhub/hub/ops"
)

// startOperationsAPI serves the operations API and the jobs of operators' actions. store and payments may be nil.
func startOperationsAPI(h *Host, store *ops.Store, payments *paymentParts) (*operations.API, error) {
	access := h.listeners.access
	kinds, err := access.FourEyes()
	if err != nil {
		return nil, startFailure(err)
	}
	options := []operations.Option{
		operations.Logger(h.log), operations.FourEyes(h.Operations.ApprovalTime, kinds...), operations.Actions(operator{h.Client}, nil),
		operations.Authorize(access.Gate()), operations.Ledgers(h.ledgers), operations.MaskFields(h.Mask.Fields),
		operations.Recovers(h.Client, h.Operations.PreviousStore),
	}
	if h.HasRole("engine") || h.HasRole("gateway") {
		options = append(options, operations.Engines(func(ctx context.Context) operations.Cluster { return clusterFacts(ctx, h.process) }))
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
		options = append(options, operations.Drafts(api.Batches{API: payments.api}, systems))
		options = append(options, operations.ExpiredReturns(expiredReturns(h, store, payments.inbox)))
		options = append(options, operations.Rails(all), operations.Places(directory), operations.Settings(h.generations.follower))
		options = append(options, operations.Actions(operator{h.Client}, h.intake), operations.Submissions(h.submissions()))
		options = append(options, operations.Inbox(payments.inbox), operations.Reconciles(reconciler))
		options = append(options, operations.Intake(h.intake), h.clients, operations.Tenants(tenantIDs(h.Hub.Tenants)...))
	}
	a := operations.New(store, append(options, operations.Doctor(doctor.examine))...)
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
